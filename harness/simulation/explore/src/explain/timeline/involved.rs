//! The operations, the faults and the outage that a violation involves.

use stormglass_core::history::{OperationId, Outcome};
use stormglass_core::id::Address;
use stormglass_core::numbered::sort_by_key;
use stormglass_core::sorted::SortedSet;
use stormglass_core::time::{Duration, Time};
use stormglass_core::trace::Details;
use stormglass_core::trace::Kind;
use stormglass_core::verdict::Violation;
use stormglass_plan::engine::InjectedFault;
use stormglass_subject::judge::{AVAILABILITY, RECOVERS};

use super::TracedRun;

/// A fault may have caused the violation if it ended at most this long before it.
pub(super) const AFTERMATH: Duration = Duration::from_millis(500);
/// At most this many faults are needed with their ends.
pub(super) const FAULTS: usize = 4;
/// A run with at most this many operations shows them all.
const FEW_OPERATIONS: usize = 8;
/// A larger run shows at most this many writes that did not succeed.
const UNSUCCESSFUL: usize = 4;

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

/// The conflicting and the `named` operations, and those that wrote the values that they returned.
pub(super) fn operations(
    violation: &Violation,
    run: &TracedRun<'_>,
    named: &SortedSet<OperationId>,
) -> Vec<OperationId> {
    let conflicting: SortedSet<OperationId> = violation.operations.iter().copied().collect();
    let mut sources: SortedSet<OperationId> =
        conflicting.iter().flat_map(|&id| run.history.sources(id)).collect();
    sources.extend(named.iter().chain(&conflicting).copied());
    sources.iter().copied().collect()
}

/// The operations that can be the cause although no verdict names them: all of a small run, or else the writes to the violated key that failed or
/// got no answer. Of those, the ones since the first conflicting operation come first.
pub(super) fn suspects(violation: &Violation, run: &TracedRun<'_>, violated_at: Time) -> Vec<OperationId> {
    let all = run.outline.operations();
    let earlier = (0..all.len()).rev().map(OperationId).filter(|id| all[id.0].invoked.at <= violated_at);
    if all.len() <= FEW_OPERATIONS {
        // The round of a plain test has neither arguments nor a result. Its messages tell what it has done.
        return earlier.filter(|id| all[id.0].op != "round" || !violation.operations.is_empty()).collect();
    }
    let keys: SortedSet<u64> = violation.operations.iter().filter_map(|&id| run.history.key_of(id)).collect();
    let since = violation.operations.iter().map(|id| all[id.0].invoked.at).min();
    let is_old = |id: &OperationId| all[id.0].completed.is_some_and(|end| Some(end.at) < since);
    let has_failed = |id: &OperationId| matches!(all[id.0].outcome, Outcome::Fail(_));
    let may_matter = |id: &OperationId| !is_old(id) || !has_failed(id);
    let mut writes = Vec::from_iter(earlier.filter(|id| {
        all[id.0].outcome.ok().is_none()
            && !["read", "get"].contains(&all[id.0].op)
            && !violation.operations.contains(id)
            && may_matter(id)
            && run.history.key_of(*id).is_some_and(|key| keys.contains(&key))
    }));
    sort_by_key(&mut writes, |id| (is_old(id), has_failed(id)));
    writes.truncate(UNSUCCESSFUL);
    writes
}

/// The node that alone has sent something to the client of a successful operation, if the client names no server itself.
pub(super) fn unnamed_server(id: OperationId, run: &TracedRun<'_>) -> Option<Address> {
    let operation = run.outline.operation(id);
    let end = operation.outcome.ok().and(operation.completed).filter(|_| operation.server.is_none())?.at;
    let later = &run.events[run.events.partition_point(|it| it.at < operation.invoked.at)..];
    let during = later.iter().take_while(|it| it.at <= end);
    let mut senders = during
        .filter(|it| {
            it.kind == Kind::Deliver
                && it.details == Details::Notable
                && it.address == Some(operation.client.into())
        })
        .filter_map(|it| it.peer);
    senders.next().filter(|&first| senders.all(|other| other == first))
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
