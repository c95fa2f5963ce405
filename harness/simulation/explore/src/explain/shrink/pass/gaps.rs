//! Shortens the time in which nothing is planned. Everything later moves forward.

use stormglass_core::sorted::SortedSet;
use stormglass_core::time::{Duration, Time};
use stormglass_plan::plan::{Plan, Timeline};

use crate::explain::shrink::search::Search;

/// The number of attempts to shorten a gap: by all of it, a half, a quarter, and so on.
const PARTS: u64 = 5;
/// Shorter gaps stay.
const MIN_GAP: Duration = Duration::from_millis(20);

/// Shortens the gaps between planned events, the longest first.
pub(super) fn shorten(search: &mut Search<'_>) {
    // The measured availability depends on the length of the run.
    if search.finding.signature.check == "availability" {
        return;
    }
    let mut tried = SortedSet::new();
    while !search.is_over() {
        let Some((from, to)) = longest_gap(&search.best, &tried) else { return };
        let gap = to.since(from);
        let best = search.best.clone();
        // Any system fails to recover if it gets no time.
        let settling = from < best.timeline.settle && to > best.timeline.heal;
        if settling && search.finding.signature.check == "recovers" {
            tried.insert(gap);
            continue;
        }
        let parts = (0..PARTS).map(|halvings| gap / (1 << halvings)).filter(|&part| part >= MIN_GAP);
        let candidates = parts.map(|part| earlier(&best, from, part));
        if search.first(candidates).is_none() {
            tried.insert(gap);
        }
    }
}

/// The longest gap between two planned events that has not been tried without success.
fn longest_gap(plan: &Plan, tried: &SortedSet<Duration>) -> Option<(Time, Time)> {
    let Timeline { warm_up, chaos, heal, settle, end } = plan.timeline;
    let mut times: SortedSet<Time> = SortedSet::from([Time::ZERO, warm_up, chaos, heal, settle, end]);
    times.extend(plan.operations.iter().map(|operation| operation.at));
    times.extend(plan.faults.iter().flat_map(|fault| [fault.at, fault.until]));
    let times: Vec<Time> = times.into_iter().collect();
    let gaps = times.windows(2).map(|pair| (pair[0], pair[1]));
    let untried = gaps.filter(|(from, to)| {
        let gap = to.since(*from);
        gap >= MIN_GAP && !tried.contains(&gap)
    });
    untried.max_by_key(|(from, to)| to.since(*from))
}

/// The same plan, but everything after `from` happens earlier by `by`, though not before `from`.
pub(in crate::explain::shrink) fn earlier(plan: &Plan, from: Time, by: Duration) -> Plan {
    let moved = |at: Time| {
        if at <= from { at } else { (Time::ZERO + at.since(Time::ZERO).saturating_sub(by)).max(from) }
    };
    let mut plan = plan.clone();
    let Timeline { warm_up, chaos, heal, settle, end } = plan.timeline;
    let [warm_up, chaos, heal, settle, end] = [warm_up, chaos, heal, settle, end].map(moved);
    plan.timeline = Timeline { warm_up, chaos, heal, settle, end };
    plan.boot.iter_mut().for_each(|boot| boot.until = moved(boot.until));
    for operation in &mut plan.operations {
        operation.at = moved(operation.at);
    }
    for fault in &mut plan.faults {
        (fault.at, fault.until) = (moved(fault.at), moved(fault.until));
    }
    plan
}
