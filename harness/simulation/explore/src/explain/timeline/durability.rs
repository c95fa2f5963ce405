//! What losses of power have taken, and what their nodes had answered while that was not durable.

use std::cmp::Reverse;

use stormglass_core::history::OperationId;
use stormglass_core::numbered::sort_by_key;
use stormglass_core::sorted::SortedMap;
use stormglass_core::time::Duration;
use stormglass_core::trace::{Kind, LostChange, Note, Record, SyncState};
use stormglass_core::verdict::Violation;

use super::item::{Importance, Item, Subject};
use super::lost_files::{Bearing, bearing};
use super::{TracedRun, wording};
use crate::identity::accused;

/// The number of losses of one crash, and of all.
const OF_EACH: usize = 2;
const SHOWN: usize = 4;
/// They are chosen from this many, the last ones.
const SEARCHED: usize = 1_000;

/// `records` end at the violation. Files that it names come first, then losses that follow an answer to one of the `shown` operations, those
/// of the accused nodes, and the latest ones.
pub(super) fn items(
    records: &[Record],
    parents: &[Option<usize>],
    run: &TracedRun<'_>,
    violation: &Violation,
    shown: &[OperationId],
) -> Vec<Item> {
    let changes = records.iter().enumerate().filter_map(|(index, record)| match record.note() {
        Some(Note::LostChange(change)) => Some((index, record, change)),
        _ => None,
    });
    let (mut losses, accused) = (Vec::new(), accused(violation));
    for (index, record, change) in changes.rev().take(SEARCHED) {
        let bearing = bearing(change, violation, shown, run);
        if bearing == Bearing::None {
            continue;
        }
        let meanwhile = parents[index].map_or(&[][..], |write| &records[write..index]);
        let (relevance, answer) = answer(meanwhile, record, change, run, shown).unwrap_or_default();
        let is_accused = accused.iter().any(|&node| record.address == Some(node.into()));
        let has_sync = change.sync != SyncState::NotRequested;
        let rank = (Reverse((bearing, relevance, is_accused)), Reverse((has_sync, record.at)), index);
        let (node, text) = (Subject::host(record.address), format!("{change}{answer}"));
        losses.push((rank, Item::needed(Importance::Turn, record.at, node, text)));
    }
    sort_by_key(&mut losses, |(rank, _)| *rank);
    let mut items: Vec<Item> = Vec::new();
    let mut best = SortedMap::new();
    for ((_, Reverse((has_sync, _)), _), loss) in losses {
        // Beside a sync that was pending or has failed, other losses explain little.
        let (count, has_best_sync) = best.entry((loss.at, loss.subject.clone())).or_insert((0, has_sync));
        *count += 1;
        items
            .extend((*count <= OF_EACH && *has_best_sync == has_sync && items.len() < SHOWN).then_some(loss));
    }
    items
}

/// What the node has sent since the step that made the lost change, and how much that explains.
fn answer(
    meanwhile: &[Record],
    loss: &Record,
    change: &LostChange,
    run: &TracedRun<'_>,
    shown: &[OperationId],
) -> Option<(u8, String)> {
    let sent = || meanwhile.iter().filter(|it| it.kind == Kind::Send && it.address == loss.address);
    let answered = |&id: &OperationId| {
        let operation = run.outline.operation(id);
        let span = operation.invoked.at..operation.outcome.ok().and(operation.completed)?.at;
        let last = sent().rfind(|it| it.peer == Some(operation.client.into()) && span.contains(&it.at))?;
        let may_have_it = change.made?.1 + Duration::from_millis(1) >= span.start;
        let relevance = if may_have_it { 3 } else { change.is_name.then_some(2)? };
        Some((
            relevance,
            format!("; at {} it answered {} of {}", last.at, run.history.op(id), operation.client),
        ))
    };
    let to_writer = || {
        let writer = meanwhile
            .first()
            .filter(|step| step.kind == Kind::Deliver)?
            .peer
            .filter(|it| it.node().is_some())?;
        let reply = sent().find(|it| it.peer == Some(writer)).filter(|it| wording::is_readable(&it.text))?;
        Some(format!("; at {} it sent {} {}", reply.at, run.names.name(writer), wording::brief(&reply.text)))
    };
    shown
        .iter()
        .filter_map(answered)
        .min_by_key(|(relevance, _)| Reverse(*relevance))
        .or_else(|| to_writer().map(|text| (1, text)))
}
