//! Finds the lost messages that explain a violation. They cause nothing, so no chain of causes leads to them.

use stormglass_core::time::Time;
use stormglass_core::trace::{Kind, Record};
use stormglass_core::verdict::Violation;

use super::item::{Item, Subject};
use super::{TracedRun, wording};

/// If more messages than this are lost, no single loss explains the violation.
const FEW: usize = 3;

/// The few losses of a run without faults, or else those that followed from an operation which never completed.
pub(super) fn decisive(
    violation: &Violation,
    run: &TracedRun<'_>,
    parents: &[Option<usize>],
    until: Time,
) -> Vec<Item> {
    let records = run.events;
    let begins_blocked = |record: &Record| {
        let mut operations = violation.operations.iter().map(|&id| run.outline.operation(id));
        record.kind == Kind::Invoke
            && operations.any(|operation| {
                operation.completed.is_none()
                    && (operation.invoked.at, Some(operation.client.into())) == (record.at, record.address)
            })
    };
    let mut follows_blocked = Vec::with_capacity(records.len());
    for (record, parent) in records.iter().zip(parents) {
        follows_blocked.push(begins_blocked(record) || parent.is_some_and(|parent| follows_blocked[parent]));
    }
    let losses = (0..records.len()).filter(|&index| {
        let (kind, at) = (records[index].kind, records[index].at);
        kind == Kind::Drop && at <= until && (run.injected_faults.is_empty() || follows_blocked[index])
    });
    if losses.clone().count() > FEW {
        return Vec::new();
    }
    losses.filter_map(|index| item(&records[parents[index]?], &records[index])).collect()
}

pub(super) fn item(send: &Record, loss: &Record) -> Option<Item> {
    let subject = Subject::Message { from: send.address?, to: vec![send.peer?], is_lost: true };
    let text = format!("{}, {}", wording::brief(&send.text), loss.describe_drop());
    Some(Item { needed: true, ..Item::new(loss.at, subject, text) })
}
