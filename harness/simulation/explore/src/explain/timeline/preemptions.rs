//! Selects the preemptions that a timeline shows: the last ones before the violation, and first those during its operations.

use stormglass_core::history::OperationId;
use stormglass_core::numbered::sort_by_key;
use stormglass_core::trace::Record;
use stormglass_core::verdict::Violation;

use super::item::{Item, Subject};
use super::{TracedRun, gather, kind_of};

const LINES: usize = 3;
/// Of the other operations that were open at the first of them, this many are shown. One of them is that of the thread.
const OPEN: usize = 2;

/// Adds a line for each of a few different places.
pub(super) fn add_to(timeline: &mut Vec<Item>, all: &[&Record], violation: &Violation, run: &TracedRun<'_>) {
    let Some(until) = timeline.last().map(|line| line.at) else { return };
    let mut conflicting: Vec<_> = violation.operations.iter().map(|&id| run.outline.operation(id)).collect();
    sort_by_key(&mut conflicting, |it| it.invoked.at);
    // The last operation usually only reveals the harm that was done during an earlier one.
    let rank = |record: &Record| {
        let during = conflicting
            .iter()
            .position(|it| it.invoked.at <= record.at && it.completed.is_none_or(|end| record.at <= end.at));
        during.map_or(2, |index| u8::from(index + 1 == conflicting.len()))
    };
    let mut candidates: Vec<&Record> =
        all.iter().copied().filter(|record| record.at <= until).rev().collect();
    sort_by_key(&mut candidates, |record| rank(record));
    if let Some(first) = candidates.first() {
        let is_open = |id: &OperationId| {
            let it = run.outline.operation(*id);
            !violation.operations.contains(id)
                && it.invoked.at <= first.at
                && it.completed.is_some_and(|end| (first.at..=until).contains(&end.at))
        };
        for id in (0..run.outline.operations().len()).rev().map(OperationId).filter(is_open).take(OPEN) {
            let ((at, text), subject) = (gather::operation(id, run), Subject::Operation(id));
            if timeline.iter().all(|shown| shown.subject != subject) {
                timeline.push(Item::new(at, subject, text));
            }
        }
    }
    let mut kinds = Vec::new();
    for record in candidates {
        let (Some(host), kind) = (record.address, kind_of(record)) else { continue };
        if kinds.len() < LINES && !kinds.contains(&kind) {
            kinds.push(kind);
            timeline.push(Item::new(record.at, Subject::Hosts(vec![host]), &record.text));
        }
    }
    sort_by_key(timeline, |line| line.at);
}
