//! Times without a fault in which requests were due and none succeeded. They show a system that is dead, whatever it promises.

use std::ops::Range;

use crate::judge::RECOVERS;
use crate::{FinishedRun, due_operations, served_at};
use stormglass_core::coverage::Coverage;
use stormglass_core::history::{Operation, OperationId};
use stormglass_core::id::ClientId;
use stormglass_core::sorted::SortedMap;
use stormglass_core::time::{Duration, Time};
use stormglass_core::verdict::ViolationDetails;
use stormglass_core::verdict::{Verdict, Violation};
use stormglass_plan::plan::{Plan, Timeline};

use super::held_locks::{Request, owed};
use crate::history::Outline;

/// Fewer failed requests can be bad luck.
pub(super) const FEW: usize = 3;
/// More are bad luck too, unless the chance of so many failures in a row is below this.
pub(super) const CHANCE: f64 = 1e-6;
/// A system that promises nothing gets this long to recover, or the settle phase if that is shorter.
const PATIENCE: Duration = Duration::from_secs(5);

pub(super) struct Silences<'r> {
    timeline: Timeline,
    outline: &'r Outline,
    /// In order of their due times.
    pub(super) requests: Vec<Request<'r>>,
    /// The requests that are not among those, because a correct system need not serve them.
    not_owed: Vec<Request<'r>>,
    /// When operations succeeded, in order.
    pub(super) successes: Vec<Time>,
    /// The times without a fault, in order. The last one ends with the run.
    calm: Vec<Range<Time>>,
    has_faults: bool,
    end: Time,
}

impl<'r> Silences<'r> {
    pub(super) fn of(plan: &'r Plan, run: &FinishedRun, outline: &'r Outline) -> Silences<'r> {
        let end = run.end(plan);
        let mut successes: Vec<Time> = outline.operations().iter().filter_map(served_at).collect();
        successes.sort_unstable();
        let (mut calm, mut since, mut has_faults) = (Vec::new(), Time::ZERO, false);
        for fault in
            run.injected_faults.iter().filter(|fault| !fault.on.is_empty() || fault.effect.dropped > 0)
        {
            calm.extend((since < fault.at).then_some(since..fault.at));
            (since, has_faults) = (since.max(fault.until.unwrap_or(end)).max(fault.last_sync.min(end)), true);
        }
        calm.push(since..end);
        let [requests, not_owed] = owed(due_operations(plan, outline, end), outline);
        Silences { timeline: plan.timeline, outline, requests, not_owed, successes, calm, has_faults, end }
    }

    /// The requests after the last fault. One is judged if it shows that the system is back, or was due after `promised`.
    pub(super) fn coverage(&self, promised: Time) -> Coverage {
        let not_owed = self.not_owed.iter().filter(|(planned, _)| planned.at >= self.calm_since());
        let mut coverage = Coverage::new("requests", 0, not_owed.count() as u64);
        let last = self.successes.last().copied().unwrap_or(Time::ZERO);
        for (planned, _) in self.due_in(self.calm_since()..Time::MAX) {
            coverage.count(planned.at >= promised || planned.at < last);
        }
        coverage
    }

    /// A violation if the system had time to recover, and then failed every request until the end.
    pub(super) fn until_the_end(&self) -> Verdict {
        self.dead_after(self.recovered())
    }

    /// When a system that promises no time must have recovered.
    pub(super) fn recovered(&self) -> Time {
        self.calm_since() + if self.has_faults { self.patience() } else { Duration::ZERO }
    }

    /// The time to recover of a system that promises none.
    pub(super) fn patience(&self) -> Duration {
        let Timeline { heal, settle, end, .. } = self.timeline;
        if heal < settle && settle < end { PATIENCE.min(settle.since(heal)) } else { PATIENCE }
    }

    /// Whether no fault was active in this time, or in the time to recover before it.
    pub(super) fn is_settled(&self, span: &Range<Time>) -> bool {
        self.is_calm(&(Time::ZERO + span.start.since(Time::ZERO).saturating_sub(self.patience())..span.end))
    }

    fn dead_after(&self, recovered: Time) -> Verdict {
        let Some(&last) = self.successes.last() else { return Verdict::Ok };
        let from = last.max(self.calm_since());
        // If no request has succeeded since the faults, the slow answers of the start-up do not extend the wait.
        let usual = self.longest_answer(self.timeline.warm_up).filter(|_| last < self.calm_since());
        let longest_wait = usual.or_else(|| self.longest_answer(Time::ZERO)).unwrap_or_default() * 2;
        let failed = self.failed_in(from..self.end, longest_wait);
        let is_late = failed.last().is_some_and(|(planned, _)| planned.at >= recovered);
        if !is_late || !self.is_no_bad_luck(failed.len(), last) {
            return Verdict::Ok;
        }
        let mut violation = ViolationDetails::of_rule("no request succeeds until the end of the run", &[])
            .attach(self.violation(&failed, self.end, "to the end of the run"));
        violation.evidence.push(format!("the last operation succeeded at {last}"));
        violation.into()
    }

    /// As [`Silences::until_the_end`], for a system that promises a time. The promise excuses nothing if no fault began, and nothing after
    /// that time if the system has served nobody since the faults.
    pub(super) fn never_back(&self, promised: Time) -> Verdict {
        match self.successes.last() {
            _ if !self.has_faults => self.until_the_end(),
            Some(&last) if last < self.calm_since() => self.dead_after(promised),
            _ => Verdict::Ok,
        }
    }

    /// A violation if no request succeeded for longer than the promised time, although no fault was active. The first start is no recovery.
    pub(super) fn longer_than(&self, within: Duration, longest_wait: Duration) -> Verdict {
        let ends = self.successes.iter().copied().chain([self.end]);
        let silences = [Time::ZERO].into_iter().chain(self.successes.iter().copied()).zip(ends);
        let silences = silences.skip(usize::from(!self.successes.is_empty()));
        for (from, until) in silences.filter(|&(from, until)| until.since(from) > within) {
            for calm in &self.calm {
                // No requests are planned between these two phases.
                for phase in [Time::ZERO..self.timeline.chaos, self.timeline.settle..self.end] {
                    let until = until.min(calm.end).min(phase.end);
                    let Some((first, _)) = self.due_in(from.max(calm.start)..until).first() else { continue };
                    let late = self.failed_in((first.at + within).max(phase.start)..until, longest_wait);
                    if late.len() >= FEW {
                        let failed = self.due_in(first.at..until);
                        let ending = format!("to {until}, longer than the promised {within}");
                        let details =
                            ViolationDetails::of_rule("no request succeeds for longer than promised", &[]);
                        return details.attach(self.violation(failed, until, &ending)).into();
                    }
                }
            }
        }
        Verdict::Ok
    }

    /// A violation if an operation from before the promised time never completed, and kept its client from sending a request that was due after it.
    pub(super) fn blocked_client(&self, promised: Time, longest_wait: Duration) -> Verdict {
        let is_stuck = |it: &Operation<_, _>| it.completed.is_none() && it.invoked.at < promised;
        let mut open: SortedMap<ClientId, OperationId> = SortedMap::new();
        for &(planned, sent) in &self.requests {
            match (sent, open.get(&planned.client)) {
                (Some(id), _) if is_stuck(self.outline.operation(id)) => _ = open.insert(planned.client, id),
                (None, Some(&id)) if planned.at >= promised && self.end.since(planned.at) >= longest_wait => {
                    let (client, invoked) = (planned.client, self.outline.operation(id).invoked.at);
                    let summary = format!(
                        "all faults ended at {}, but {client} still waits for the operation that it invoked at {invoked}, and sends no other",
                        self.calm_since()
                    );
                    let at = Some(planned.at + longest_wait);
                    let violation =
                        Violation { at, operations: vec![id], ..Violation::new(RECOVERS.name, summary) };
                    return ViolationDetails::of_rule("a client waits for ever", &[])
                        .attach(violation)
                        .into();
                }
                _ => {}
            }
        }
        Verdict::Ok
    }

    pub(super) fn calm_since(&self) -> Time {
        self.calm.last().map_or(Time::ZERO, |calm| calm.start)
    }

    fn due_in(&self, span: Range<Time>) -> &[Request<'r>] {
        let before = |at: Time| self.requests.partition_point(|(planned, _)| planned.at < at);
        &self.requests[before(span.start.min(span.end))..before(span.end)]
    }

    /// The requests of a time without successes that failed in it, or waited for this long.
    fn failed_in(&self, span: Range<Time>, longest_wait: Duration) -> Vec<Request<'r>> {
        let failed = |&(planned, sent): &Request<'_>| {
            let completed = sent
                .map(|id| self.outline.operation(id))
                .filter(|it| it.outcome.ok().is_none())
                .and_then(|it| it.completed);
            completed.is_some_and(|completed| completed.at <= span.end)
                || span.end.since(planned.at) >= longest_wait
        };
        self.due_in(span.clone()).iter().copied().filter(failed).collect()
    }

    /// The longest time that a successful operation took from `since` on, while no fault was active.
    pub(super) fn longest_answer(&self, since: Time) -> Option<Duration> {
        let all = self.outline.operations().iter().filter_map(|it| Some(it.invoked.at..served_at(it)?));
        let calm = all.filter(|span| span.start >= since && self.is_calm(span));
        calm.map(|span| span.end.since(span.start)).max()
    }

    fn is_calm(&self, span: &Range<Time>) -> bool {
        let next = self.calm.get(self.calm.partition_point(|calm| calm.end < span.end));
        next.is_some_and(|calm| calm.start <= span.start)
    }

    /// Whether this many failures in a row cannot be explained by the share of operations that failed before without a fault.
    fn is_no_bad_luck(&self, failures: usize, before: Time) -> bool {
        let share = self.usual_failures(before);
        failures >= FEW && (0..failures).fold(1.0, |chance, _| chance * share) < CHANCE
    }

    /// Whether this many failures among the operations that were `tried` fit the share that failed before without a fault, or the `least`
    /// share: they are within four standard deviations of it.
    pub(super) fn is_usual(&self, failures: usize, tried: usize, before: Time, least: f64) -> bool {
        let first_calm = self.calm.first().map_or(before, |calm| calm.end.min(before));
        let expected = self.usual_failures(first_calm).max(least) * tried as f64;
        let excess = failures as f64 - expected;
        failures < tried && (excess <= 0.0 || excess * excess <= 16.0 * expected)
    }

    /// The share of operations that failed without a fault, from the first success until this time.
    fn usual_failures(&self, before: Time) -> f64 {
        let started = self.successes.first().copied().unwrap_or(Time::ZERO);
        let (mut failed, mut all) = (0_u32, 0_u32);
        for operation in
            self.outline.operations().iter().filter(|it| (started..before).contains(&it.invoked.at))
        {
            if operation
                .completed
                .is_some_and(|end| end.at <= before && self.is_calm(&(operation.invoked.at..end.at)))
            {
                (failed, all) = (failed + u32::from(operation.outcome.ok().is_none()), all + 1);
            }
        }
        f64::from(failed) / f64::from(all.max(1))
    }

    fn violation(&self, failed: &[Request<'_>], until: Time, ending: &str) -> Violation {
        let (from, count) = (failed[0].0.at, failed.len());
        let unsent = failed.iter().filter(|(_, sent)| sent.is_none()).count();
        let summary =
            format!("no fault was active, but none of {count} requests succeeded from {from} {ending}");
        let blocking =
            self.outline.operations().iter().position(|it| it.completed.is_none() && it.invoked.at < until);
        let sent = blocking.map(OperationId).into_iter().chain(failed.iter().filter_map(|&(_, sent)| sent));
        let mut operations: Vec<OperationId> = sent.take(FEW).collect();
        operations.sort_unstable();
        operations.dedup();
        let evidence = (unsent > 0)
            .then(|| format!("{unsent} of them were never sent, because their clients were waiting"));
        Violation {
            at: Some(until),
            operations,
            evidence: evidence.into_iter().collect(),
            ..Violation::new(RECOVERS.name, summary)
        }
    }
}
