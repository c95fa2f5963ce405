//! Whether each kind of operation, and each client, is served again after the faults. The successes of the others must not hide one that is dead.

use stormglass_core::counts::Counts;
use stormglass_core::evidence::{EACH_CLIENT, Finding, Topic};
use stormglass_core::history::{OperationId, Outcome};
use stormglass_core::id::ClientId;
use stormglass_core::sorted::SortedMap;
use stormglass_core::time::{Duration, Time};
use stormglass_core::verdict::ViolationDetails;
use stormglass_core::verdict::{Verdict, Violation};
use stormglass_plan::plan::Plan;

use super::silence::{CHANCE, FEW, Silences};
use crate::history::Outline;
use crate::incidents::steps;
use crate::judge::RECOVERS;
use crate::{AnySystem, ConfiguredSystem, FinishedRun, served_at};

/// The check that judges the kinds of operations of programs. For other systems, `recovers` does.
pub const EVERY_KIND: &str = "every-kind-recovers";

/// The requests of a run by kind and by client.
pub struct Streams {
    kinds: SortedMap<&'static str, Stream>,
    clients: SortedMap<ClientId, Stream>,
    pairs: SortedMap<(ClientId, &'static str), Stream>,
    /// The check of the kinds.
    check: &'static str,
    /// Whether enough nodes are left for the system to recover.
    is_owed: bool,
    /// The number of requests that were sent after the promised time, if there is one.
    promised: Option<usize>,
    end: Time,
}

#[derive(Default)]
struct Stream {
    /// The requests after the last fault or step: those that were due, succeeded and failed.
    due: usize,
    served: usize,
    failed: usize,
    /// How many of the `served` ones were refused. That can be right, but does not show that such an operation works.
    refused: usize,
    /// The successes of the whole run, and the failures between them that no fault explains.
    successes: usize,
    usual_failures: usize,
    /// The failures after the last fault that no success follows.
    last_failures: Vec<OperationId>,
    /// How many of these were sent after the time to recover. A request that has waited until the end counts too.
    late: usize,
}

impl Streams {
    #[must_use]
    pub fn of(
        subject: &AnySystem,
        system: &dyn ConfiguredSystem,
        plan: &Plan,
        run: &FinishedRun,
        outline: &Outline,
    ) -> Streams {
        let (silences, end) = (Silences::of(plan, run, outline), run.end(plan));
        let last_step = steps(run).map(|step| step.span.end).max();
        let calm = silences.calm_since().max(last_step.unwrap_or(Time::ZERO));
        let patience = if calm > Time::ZERO { silences.patience() } else { Duration::ZERO };
        let (nodes, promised) = (plan.cluster.nodes().len(), run.recovery.as_ref().map(|it| it.by));
        let recovered =
            promised.unwrap_or(Time::ZERO).max(calm + system.recovers_within(nodes, 0).unwrap_or(patience));
        let longest_wait = silences.longest_answer(plan.timeline.warm_up).unwrap_or(patience) * 2;
        let (mut kinds, mut clients) = (SortedMap::<_, Stream>::new(), SortedMap::<_, Stream>::new());
        let mut pairs = SortedMap::<_, Stream>::new();
        for &(planned, sent) in &silences.requests {
            for stream in [
                kinds.entry(planned.op.kind()).or_default(),
                clients.entry(planned.client).or_default(),
                pairs.entry((planned.client, planned.op.kind())).or_default(),
            ] {
                stream.due += usize::from(planned.at >= calm);
                let Some((id, operation)) = sent.map(|id| (id, outline.operation(id))) else { continue };
                let sent = operation.invoked.at;
                match (served_at(operation), operation.completed) {
                    (Some(at), _) => {
                        stream.succeed(at >= calm);
                        stream.refused += usize::from(at >= calm && (subject.is_refused)(&*run.history, id));
                    }
                    (None, Some(_)) if sent >= calm => stream.fail(id, sent >= recovered),
                    (None, Some(failed)) => {
                        stream.usual_failures +=
                            usize::from(stream.successes > 0 && silences.is_settled(&(sent..failed.at)));
                    }
                    (None, None) => {
                        stream.late += usize::from(sent >= recovered && end.since(sent) > longest_wait);
                    }
                }
            }
        }
        for stream in kinds.values_mut().chain(clients.values_mut()).chain(pairs.values_mut()) {
            stream.forget_common_outage(&silences.successes, outline);
        }
        Streams {
            kinds,
            clients,
            pairs,
            check: if system.facts().has_operating_system { EVERY_KIND } else { RECOVERS.name },
            is_owed: run
                .recovery
                .as_ref()
                .is_none_or(|it| system.recovers_within(nodes, it.stopped.len()).is_some()),
            promised: promised.map(|by| {
                outline.operations().iter().filter(|it| it.invoked.at >= by && it.completed.is_some()).count()
            }),
            end,
        }
    }

    /// The verdicts on the kinds and on the clients.
    pub fn verdicts(&self, outline: &Outline) -> [Verdict; 2] {
        let is_suspect = |stream: &Stream| self.is_owed && stream.is_dead();
        // `vacuity` reports a kind that has never worked, and so a system that has never served any client.
        let kinds =
            self.kinds.iter().filter(|(_, it)| is_suspect(it) && it.successes > 0).map(|(kind, it)| {
                self.verdict(
                    it,
                    self.check,
                    [&format!("the kind {kind}"), &format!("no {kind} succeeds")],
                    outline,
                )
            });
        let has_worked = self.clients.values().any(|it| it.successes > 0);
        let clients =
            self.clients.iter().filter(|(_, it)| is_suspect(it) && has_worked).map(|(client, it)| {
                self.verdict(
                    it,
                    RECOVERS.name,
                    [&client.to_string(), "a client is never served again"],
                    outline,
                )
            });
        let pairs = self.lost_pairs().filter(|(_, it)| is_suspect(it) && it.successes > 0).map(
            |((client, kind), it)| {
                self.verdict(
                    it,
                    RECOVERS.name,
                    [&format!("the kind {kind} by {client}"), "a client has lost one kind of operation"],
                    outline,
                )
            },
        );
        [kinds.fold(Verdict::Ok, Verdict::and), clients.chain(pairs).fold(Verdict::Ok, Verdict::and)]
    }

    /// The kinds that fail until the end, but only for some clients. It includes clients that did not try again after the time to recover.
    fn lost_pairs(&self) -> impl Iterator<Item = (&(ClientId, &'static str), &Stream)> {
        self.pairs.iter().filter(|((_, kind), it)| {
            // There are many such streams, so each needs more failures.
            it.last_failures.len() >= 2 * FEW
                && (it.served == 0 || it.is_dead())
                && !self.kinds[kind].is_dead()
        })
    }

    fn verdict(&self, stream: &Stream, check: &str, [name, rule]: [&str; 2], outline: &Outline) -> Verdict {
        let count = stream.last_failures.len().max(stream.late);
        let summary =
            format!("no fault was active, but none of the last {count} operations of {name} succeeded");
        let Some(operations) = stream.last_failures.last_chunk::<FEW>() else {
            return Verdict::unknown(
                check,
                format!("{summary}; a longer `phases.finish` shows whether that lasts"),
            );
        };
        let mut violation = Violation {
            at: Some(self.end),
            operations: operations.to_vec(),
            ..Violation::new(check, summary)
        };
        violation.operations.sort_unstable();
        if let Outcome::Fail(why) | Outcome::Info(why) = &outline.operation(operations[FEW - 1]).outcome {
            violation.evidence.push(format!("the last error: {why}"));
        }
        ViolationDetails::of_rule(rule, &[]).attach(violation).into()
    }

    /// Adds the evidence. A workload that is not `steady` may use some kinds only at its start. `failure` is set, with the seed, if a check of recovery has failed.
    pub fn add_evidence(
        &self,
        is_enabled: &dyn Fn(&str) -> bool,
        is_steady: bool,
        failure: Option<(Finding, u64)>,
        counts: &mut Counts,
    ) {
        const NOT_OWED: &str = "runs with too few nodes left";
        for (kind, stream) in self.kinds.iter().filter(|_| is_enabled(self.check)) {
            let name = format!("{kind} after the faults");
            let mut claim = Topic::Recovery.claim(&name, counts);
            match (stream.served - stream.refused, stream.due) {
                _ if !self.is_owed => claim.exempt(1, NOT_OWED),
                (served, 1..)
                    if let Some((finding, seed)) = failure
                        && (served == 0 || stream.is_dead()) =>
                {
                    claim.add(finding, seed, "")
                }
                _ if stream.is_dead() => claim.lacking(1, "runs in which it failed until the end"),
                (0, 0) if is_steady => claim.lacking(1, "runs in which none was due"),
                (0, 0) => claim.exempt(1, "runs in which none was due"),
                (0, _) if stream.refused > 0 => claim.lacking(1, "runs in which it was only refused"),
                (0, _) if !is_steady && stream.failed == 0 => {
                    claim.exempt(1, "runs in which none was answered")
                }
                (0, _) => claim.lacking(1, "runs in which none succeeded"),
                (served, _) => claim
                    .judged(served, "successes")
                    .exempt(stream.refused, "refusals")
                    .exempt(stream.failed, "failures that no promise forbids"),
            };
        }
        if !is_enabled(RECOVERS.name) {
            return;
        }
        let asking = self.clients.values().filter(|it| it.due > 0);
        let mut claim = Topic::Recovery.claim(EACH_CLIENT, counts);
        match asking
            .map(|it| it.served > 0 && !it.is_dead())
            .min()
            .map(|all| all && self.lost_pairs().next().is_none())
        {
            None => {}
            Some(_) if !self.is_owed => _ = claim.exempt(1, NOT_OWED),
            Some(false) if let Some((finding, seed)) = failure => _ = claim.add(finding, seed, ""),
            Some(are_served) => {
                _ = claim.judged_or(
                    are_served.into(),
                    "runs",
                    "runs in which one was not served, or not with each kind",
                );
            }
        }
        let mut claim = Topic::Objective.claim("recovers-within", counts);
        match self.promised {
            None => {}
            Some(_) if !self.is_owed => _ = claim.exempt(1, NOT_OWED),
            Some(_) if let Some((finding, seed)) = failure => _ = claim.add(finding, seed, ""),
            Some(0) => {
                _ = claim
                    .exempt(1, "runs without an answer after that time, which `phases.settle` should reach");
            }
            Some(requests) => _ = claim.judged(requests, "requests"),
        }
    }
}

impl Stream {
    fn succeed(&mut self, is_after_faults: bool) {
        self.usual_failures += if self.successes > 0 { self.late } else { 0 };
        self.successes += 1;
        self.served += usize::from(is_after_faults);
        self.last_failures.clear();
        self.late = 0;
    }

    fn fail(&mut self, id: OperationId, is_late: bool) {
        self.last_failures.push(id);
        self.failed += 1;
        self.late += usize::from(is_late);
    }

    /// If all requests failed with its last ones, and others succeeded later, then it was only not tried again.
    fn forget_common_outage(&mut self, successes: &[Time], outline: &Outline) {
        let [first, .., last] = self.last_failures[..] else { return };
        let next = successes.get(successes.partition_point(|&at| at <= outline.operation(first).invoked.at));
        let (first, last) = (outline.operation(first), outline.operation(last));
        if next.zip(last.completed).is_some_and(|(&next, failed)| {
            next > failed.at && next.since(failed.at) > failed.at.since(first.invoked.at)
        }) {
            self.late = 0;
        }
    }

    /// Whether it ends with more failures than bad luck explains.
    fn is_dead(&self) -> bool {
        let count = self.last_failures.len().max(self.late);
        // The probability that the last operations are all failures, if the failures were spread at random.
        let chance: f64 = (1..=count)
            .map(|it| (self.usual_failures + it) as f64 / (self.successes + self.usual_failures + it) as f64)
            .product();
        let is_never_back = self.served == 0 && self.usual_failures == 0 && count > 1;
        self.late > 0 && !self.last_failures.is_empty() && (is_never_back || count >= FEW && chance < CHANCE)
    }
}
