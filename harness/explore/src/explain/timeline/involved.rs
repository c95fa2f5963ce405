//! The operations, the faults and the outage that a violation involves.

use stormglass_core::history::OperationId;
use stormglass_core::sorted::SortedSet;
use stormglass_core::time::{Duration, Time};
use stormglass_core::verdict::Violation;
use stormglass_plan::engine::InjectedFault;
use stormglass_subject::judge::{AVAILABILITY, RECOVERS};

use super::TracedRun;

/// A fault may have caused the violation if it ended at most this long before it.
pub(super) const AFTERMATH: Duration = Duration::from_millis(500);
/// At most this many faults are needed with their ends.
pub(super) const FAULTS: usize = 4;
/// A run with at most this many operations can show them all.
const FEW_OPERATIONS: usize = 8;

/// From the last successful operation before an outage to the next one; `None` if the violation is not an outage.
pub(super) fn outage(violation: &Violation, run: &TracedRun<'_>) -> Option<(Time, Time)> {
    let is_outage = match &violation.check {
        check if check == RECOVERS.name => true,
        check => check == AVAILABILITY.name && violation.operations.is_empty(),
    };
    let at = violation.at.filter(|_| is_outage)?;
    let served = run.outline.operations().iter().filter(|operation| operation.outcome.ok().is_some());
    let served = served.filter_map(|operation| Some(operation.completed?.at));
    let end = run.events.last().map_or(at, |record| record.at);
    let from = served.clone().filter(|&served| served <= at).max().unwrap_or(Time::ZERO);
    Some((from, served.filter(|&served| served > at).min().unwrap_or(end)))
}

/// The conflicting and the `named` operations, and those that wrote the values that they returned. A single operation explains nothing, such as a
/// read of a value from another key, so a small run then shows all operations.
pub(super) fn operations(
    violation: &Violation,
    run: &TracedRun<'_>,
    named: &SortedSet<OperationId>,
) -> Vec<OperationId> {
    let conflicting: SortedSet<OperationId> = violation.operations.iter().copied().collect();
    let mut sources: SortedSet<OperationId> =
        conflicting.iter().flat_map(|&id| run.history.sources(id)).collect();
    let all = run.outline.operations().len();
    let lacks_one = conflicting.len() > 1 && all == conflicting.len() + 1;
    if (conflicting.len() == 1 && sources.is_empty() || lacks_one) && all <= FEW_OPERATIONS {
        sources.extend((0..all).map(OperationId));
    }
    sources.extend(named.iter().chain(&conflicting).copied());
    sources.iter().copied().collect()
}

/// The last few faults that were active during a conflicting operation or shortly before the violation; else the last one.
pub(super) fn relevant_faults<'r>(
    violation: &Violation,
    run: &TracedRun<'r>,
    violated_at: Time,
) -> Vec<&'r InjectedFault> {
    let operation = |&id: &OperationId| {
        let operation = run.outline.operation(id);
        (operation.invoked.at, operation.completed.map_or(violated_at, |moment| moment.at))
    };
    let mut spans: Vec<(Time, Time)> = violation.operations.iter().map(operation).collect();
    spans.push((Time::ZERO + violated_at.since(Time::ZERO).saturating_sub(AFTERMATH), violated_at));
    let overlaps = |injected: &&InjectedFault| {
        spans.iter().any(|&(from, to)| injected.at <= to && injected.until.is_none_or(|until| until >= from))
    };
    let earlier = || {
        run.injected_faults.iter().filter(|injected| injected.at <= violated_at && !injected.on.is_empty())
    };
    let mut injected_faults: Vec<&InjectedFault> = earlier().filter(overlaps).collect();
    // The consequences of a fault can come long after it.
    injected_faults.extend(earlier().next_back().filter(|_| injected_faults.is_empty()));
    injected_faults.drain(..injected_faults.len().saturating_sub(FAULTS));
    injected_faults
}
