//! Shipping of records. The receiver owns the cursor: it reports what it has committed.
//!
//! Each shipment starts at the confirmed cursor, so a lost or overtaken message leaves no gap. The receiver skips what it has.

use super::Step;
use super::link::Link;
use crate::command::add_copies;
use crate::state::TRIMMER;
use crate::transfer::Base;
use crate::{
    CrossRegionBug, Lineage, Mode, RecordId, Region, RegionCommand, Shipment, StoreMessage, conditions,
};

/// No client is served while a new primary fetches records, so it gets at least this many at once.
const FETCHED: u32 = 1_024;

pub(super) fn ship_to_all(links: &mut [Link], step: &mut Step<'_>) {
    for region in step.regions.others(step.state.region) {
        ship(&mut links[region], step);
    }
}

/// Sends the unconfirmed records. A region that is silent or has not reported its cursor gets only the request for it.
fn ship(link: &mut Link, step: &mut Step<'_>) {
    let ready = step.state.is_active() && link.live_leader(step).is_some();
    let Some((lineage, _)) = link.report.as_ref().filter(|_| ready) else {
        send_records(link, 0, 0, step);
        return;
    };
    link.cursor = link.cursor.max(step.state.own_stream().lineage.common(lineage));
    link.sent = send_records(link, link.cursor, step.setup.settings.batch, step);
    if link.sent < step.state.own_stream().len() {
        step.reached.push(conditions::BEYOND_ONE_BATCH);
    }
    if step.has(CrossRegionBug::CursorOnSend) {
        link.cursor = link.sent;
    }
}

/// Sends at most `limit` records after a position. Returns the position of the last one.
fn send_records(link: &Link, after: u64, limit: u32, step: &mut Step<'_>) -> u64 {
    let stream = step.state.own_stream();
    // Either the cursor is old, or the region has lost its disks.
    let is_trimmed = limit > 0 && after < stream.trimmed;
    let base = (is_trimmed && step.setup.settings.mode != Mode::ActiveActive).then(|| Base::of(step.state));
    let after = if is_trimmed { stream.trimmed } else { after };
    let last = stream.len().min(after + u64::from(limit));
    let records = stream.after(after).take(limit as usize).collect();
    let shipment =
        Shipment { appointment: step.state.appointment, after: stream.lineage.at(after), records, base };
    link.send(StoreMessage::Ship(Box::new(shipment)), step);
    last
}

/// Proposes to drop the records that all regions have, if they are many. No later epoch can rewind them.
pub(super) fn trim(links: &[Link], step: &mut Step<'_>) {
    let (stream, many) =
        (step.state.own_stream(), u64::from(step.setup.settings.raft.snapshot_after.div_ceil(8)));
    let confirmed = step
        .regions
        .others(step.state.region)
        .map(|region| links[region].cursor)
        .fold(stream.len(), u64::min);
    if many > 0 && step.state.is_active() && confirmed > stream.trimmed + many {
        step.reached.push(conditions::TRIMS);
        step.commands.push(RegionCommand::Request { client: TRIMMER, sequence: confirmed, version: 0 });
        step.commands.push(RegionCommand::Read { key: confirmed });
    }
}

pub(super) fn send_cursor(link: &Link, step: &mut Step<'_>) {
    let lineage = step.state.streams[step.state.stream_of(link.region)].lineage.clone();
    link.send(StoreMessage::Cursor(step.state.appointment, lineage), step);
}

pub(super) fn on_cursor(link: &mut Link, lineage: Lineage, step: &mut Step<'_>) {
    let stream = step.state.own_stream();
    let confirmed = match step.has(CrossRegionBug::CursorWithoutEpoch) {
        true => lineage.last().position.min(stream.len()),
        false => stream.lineage.common(&lineage),
    };
    link.report = Some((lineage, step.now()));
    if step.state.is_active() {
        if confirmed < link.cursor {
            step.reached.push(conditions::OLD_CURSOR);
        }
        // A region that reports no records may have lost its disks.
        if confirmed == 0 && link.cursor > 0 {
            (link.cursor, link.sent) = (0, 0);
        }
        link.cursor = link.cursor.max(confirmed);
        if link.sent <= link.cursor && link.cursor < stream.len() {
            ship(link, step);
        }
    }
}

pub(super) fn on_fetch(link: &Link, lineage: &Lineage, step: &mut Step<'_>) {
    let limit = step.setup.settings.batch.max(FETCHED);
    send_records(link, step.state.own_stream().lineage.common(lineage), limit, step);
}

/// Proposes the new records of a shipment. The cursor is sent when they are committed, or at once if there are none.
pub(super) fn on_shipment(link: &mut Link, shipment: &Shipment, step: &mut Step<'_>) {
    let known = link.copied.saturating_sub(shipment.after.position) as usize;
    let has = link.copied.max(step.state.streams[step.state.stream_of(link.region)].len());
    let leaves_gap = shipment.after.position > has && shipment.base.is_none();
    if known >= shipment.records.len() || leaves_gap {
        return send_cursor(link, step);
    }
    link.copied = shipment.after.position + shipment.records.len() as u64;
    propose_copies(link.region, shipment, known, step);
}

/// Proposes the records of a shipment, except the first `skip`.
pub(super) fn propose_copies(from: Region, shipment: &Shipment, skip: usize, step: &mut Step<'_>) {
    let (skipped, records) = shipment.records.split_at(skip);
    let after = skipped.iter().fold(shipment.after, RecordId::next);
    if let Some(base) = &shipment.base
        && skip == 0
        && !step.state.own_stream().lineage.contains(after)
    {
        step.reached.push(conditions::TRANSFERS);
        base.add_pieces(shipment.appointment.epoch, &mut step.commands);
    }
    step.commands.push(match step.setup.settings.mode {
        Mode::ActiveActive => RegionCommand::Merge { origin: from as u64, after: after.position },
        _ => RegionCommand::Follow {
            epoch: shipment.appointment.epoch,
            after: after.position,
            previous: after.epoch,
        },
    });
    add_copies(records, &mut step.commands);
}
