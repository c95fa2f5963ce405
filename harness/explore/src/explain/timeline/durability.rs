//! What losses of power have taken, and what their nodes had answered while that was not durable.

use std::cmp::Reverse;

use stormglass_core::history::OperationId;
use stormglass_core::numbered::sort_by_key;
use stormglass_core::sorted::SortedMap;
use stormglass_core::time::{Duration, Time};
use stormglass_core::trace::{Kind, LOSS, Record};

use super::item::{Importance, Item};
use super::{TracedRun, wording};

/// The number of losses of one crash, and of all.
const OF_EACH: usize = 2;
const SHOWN: usize = 4;

/// `records` end at the violation. Losses that follow an answer to one of the `shown` operations come first, and then the latest ones.
pub(super) fn items(
    records: &[Record],
    parents: &[Option<usize>],
    run: &TracedRun<'_>,
    shown: &[OperationId],
) -> Vec<Item> {
    let is_loss = |record: &Record| record.kind == Kind::Log && record.text.starts_with(LOSS);
    let mut losses = Vec::new();
    for (index, record) in records.iter().enumerate().filter(|(_, it)| is_loss(it)).rev().take(100) {
        let meanwhile = parents[index].map_or(&[][..], |write| &records[write..index]);
        let (relevance, answer) = answer(meanwhile, record, run, shown).unwrap_or_default();
        let is_log = record.text.contains(" /var/log/");
        let has_sync = !record.text.ends_with("had stored that");
        let rank = (is_log, Reverse((relevance, has_sync, record.at)), index);
        let text = format!("{}{answer}", &record.text[LOSS.len()..]);
        losses.extend(
            record.address.map(|node| (rank, Item::needed(Importance::Turn, record.at, &node, text))),
        );
    }
    sort_by_key(&mut losses, |(rank, _)| *rank);
    let mut items: Vec<Item> = Vec::new();
    let mut best = SortedMap::new();
    for ((_, Reverse((_, has_sync, _)), _), loss) in losses {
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
    run: &TracedRun<'_>,
    shown: &[OperationId],
) -> Option<(u8, String)> {
    let sent = || meanwhile.iter().filter(|it| it.kind == Kind::Send && it.address == loss.address);
    // The text has the time of the last lost change, in milliseconds.
    let last_change =
        loss.text.rsplit_once("; ").and_then(|(what, _)| what.rsplit(' ').next()?.parse::<Duration>().ok());
    let answered = |&id: &OperationId| {
        let operation = run.outline.operation(id);
        let span = operation.invoked.at..operation.outcome.ok().and(operation.completed)?.at;
        let last = sent().rfind(|it| it.peer == Some(operation.client.into()) && span.contains(&it.at))?;
        let may_have_it = Time::ZERO + last_change? + Duration::from_millis(1) >= span.start;
        let relevance = if may_have_it { 3 } else { loss.text.contains(", made at").then_some(2)? };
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
        Some(format!("; at {} it sent {writer} {}", reply.at, wording::brief(&reply.text)))
    };
    shown
        .iter()
        .filter_map(answered)
        .min_by_key(|(relevance, _)| Reverse(*relevance))
        .or_else(|| to_writer().map(|text| (1, text)))
}
