//! Runs the candidates of the minimizer on a real system, and judges them by the violated check only.

use std::sync::Arc;

use stormglass_core::history::OperationId;
use stormglass_core::id::{Address, ClientId, NodeId};
use stormglass_core::sorted::SortedMap;
use stormglass_core::time::Time;
use stormglass_core::verdict::Violation;
use stormglass_plan::plan::{Plan, PlannedOperation};
use stormglass_subject::history::Outline;
use stormglass_subject::{ClientHistory, FinishedRun};

use super::cause::OutageCause;
use super::shrink::costly::Observed;

use super::shrink::premise::Premise;
use super::shrink::{Attempt, Finding, Signature};
use crate::identity::Identity;
use crate::names::PANIC;
use crate::prepare::{Trial, check_plan};
use crate::run::fresh_thread;
use crate::run::panics::Panic;
use crate::trying::{RUN_COST, Runner, Start, Tried, Try};

/// Runs candidates, and accepts those that violate the same check in the same way.
pub(super) struct Candidates<'c> {
    pub(super) trial: &'c Trial,
    /// The same without its planted bug, if it has one.
    pub(super) correct_version: Option<Trial>,
    pub(super) original: &'c Identity,
    pub(super) premise: &'c Premise,
    pub(super) cause: OutageCause,
    pub(super) start: Start,
}

/// The result of one run for one check.
pub(super) struct CheckResult {
    pub(super) finding: Option<Finding>,
    pub(super) identity: Option<Identity>,
    /// When the run violated the check or panicked, if that is known.
    pub(super) failed: Option<Time>,
    /// The cause of the outage, if the violation is one.
    pub(super) cause: OutageCause,
    /// The cost in simulated events.
    pub(super) work: u64,
    /// Only for costly systems.
    pub(super) observed: Option<Observed>,
}

impl Candidates<'_> {
    /// A plan that also violates the check without the planted bug shows something else, so it is not accepted. Neither is one whose
    /// settings are invalid, which goes beyond the promise, or which lacks the workload that the measure needs.
    pub(super) fn run(&self, plan: &Arc<Plan>, runner: &mut Runner) -> (Attempt, Option<Observed>) {
        let check = self.original.check();
        let has_workload = !self.cause.needs_workload
            || plan.cluster == self.trial.plan.cluster && plan.operations == self.trial.plan.operations;
        let Some(Ok(trial)) = has_workload.then(|| self.trial.with_plan(plan.clone())) else {
            return (Attempt { finding: None, work: RUN_COST }, None);
        };
        let leaves_promise = !trial.unpromised().is_empty() && self.trial.unpromised().is_empty();
        if leaves_promise || check_plan(&trial.setup.subject, &*trial.system, &trial.plan).is_err() {
            return (Attempt { finding: None, work: 0 }, None);
        }
        let CheckResult { finding, identity, failed, cause, mut work, observed } =
            resume_check(&trial, check, self.start, runner);
        let mut finding = finding
            .filter(|_| identity.is_some_and(|found| self.is_alike(&found)) && cause.preserves(&self.cause))
            .filter(|_| self.premise.held_at(plan, failed));
        if let (Some(_), Some(correct)) = (&finding, &self.correct_version) {
            let mut plan = Plan::clone(plan);
            plan.bug = None;
            let correct = correct.with_plan(Arc::new(plan)).map(|correct| run_check(&correct, check));
            work += correct.as_ref().map_or(RUN_COST, |correct| correct.work);
            finding = finding.filter(|_| !correct.is_ok_and(|correct| correct.finding.is_some()));
        }
        (Attempt { finding, work }, observed)
    }

    /// A message may leave out a small number. A costly search has too few runs to wait for one with the same wording.
    fn is_alike(&self, found: &Identity) -> bool {
        found == self.original || self.trial.system.facts().is_costly && found.resembles(self.original)
    }
}

/// Runs the plan, and returns its violation of the check of this name, or its panic if `check` is [`PANIC`].
pub(super) fn run_check(trial: &Trial, check: &str) -> CheckResult {
    resume_check(trial, check, Start::Beginning, &mut Runner::default())
}

/// The same from a copy, if there is one. It counts as a whole run.
pub(super) fn resume_check(trial: &Trial, check: &str, start: Start, runner: &mut Runner) -> CheckResult {
    runner.run(Try::new(trial, check, start), |run| result(trial, check, run))
}

fn result(
    trial: &Trial,
    check: &str,
    Tried { judged, work, skipped, answers, preemptions, panicked }: Tried,
) -> CheckResult {
    let plan = &*judged.as_ref().map_or(&trial.plan, |judged| &judged.plan).clone();
    let observed = judged.as_ref().ok().filter(|_| trial.system.facts().is_costly).map(|judged| {
        let ids = planned(plan, &*judged.run.history, &judged.outline);
        Observed::new(plan, judged, &ids, (&answers, preemptions), judged.violation(check))
    });
    let (found, cause) = match judged {
        Ok(judged) => match judged.violation(check) {
            Some(violation) => (
                Some((finding(plan, &judged.run, &judged.outline, violation), Identity::of(violation))),
                OutageCause::of(plan, &judged, violation),
            ),
            None => (None, OutageCause::default()),
        },
        Err(Panic { text, location }) => {
            let violation = Violation::new(PANIC, text);
            let finding = Finding {
                signature: Signature::of(&violation),
                at: None,
                conflicting: Vec::new(),
                invoked: Vec::new(),
                injected_faults: Vec::new(),
            };
            let identity = Identity::of_panic(&violation.summary, location);
            ((check == PANIC).then_some((finding, identity)), OutageCause::default())
        }
    };
    let work = work + skipped + trial.setup.subject.extra_cost + fresh_thread::cost(&*trial.system);
    let (finding, identity) = found.unzip();
    let failed = finding.as_ref().and_then(|it| it.at).or(panicked);
    CheckResult { finding, identity, failed, cause, work, observed }
}

/// What minimization needs to know about a run and its violation.
fn finding(plan: &Plan, run: &FinishedRun, outline: &Outline, violation: &Violation) -> Finding {
    let operations = violation.operations.iter().map(|&id| outline.operation(id));
    let completed = operations.filter_map(|operation| operation.completed).map(|moment| moment.at);
    let at: Option<Time> = completed.chain(violation.at).max();
    let node = |&index: &usize| match plan.cluster.address_at(index) {
        Address::Node(node) => Some(node),
        Address::Client(_) => None,
    };
    let injected_faults = run.injected_faults.iter().map(|injected| {
        let on: Vec<NodeId> = injected.on.iter().filter_map(node).collect();
        (injected.fault, on)
    });
    let planned = planned(plan, &*run.history, outline);
    let ids = outline.operations().iter().zip(&planned);
    Finding {
        signature: Signature::of(violation),
        at,
        conflicting: violation.operations.iter().filter_map(|id| planned[id.0]).collect(),
        invoked: ids.filter_map(|(operation, id)| Some(((*id)?, operation.invoked.at))).collect(),
        injected_faults: injected_faults.collect(),
    }
}

/// The id in the plan of each operation in the history. Clients invoke operations in the plan's order but may skip
/// some, so each operation is matched with the next equal one of its client.
fn planned(plan: &Plan, history: &dyn ClientHistory, outline: &Outline) -> Vec<Option<u64>> {
    let mut next: SortedMap<ClientId, usize> = SortedMap::new();
    let ids = outline.operations().iter().enumerate().map(|(index, operation)| {
        let from = next.entry(operation.client).or_default();
        let mut rest = plan.operations.iter().enumerate().skip(*from);
        let same = |planned: &PlannedOperation| {
            planned.client == operation.client
                && history.matches(OperationId(index), &planned.op)
                && planned.at <= operation.invoked.at
        };
        let (index, planned) = rest.find(|(_, planned)| same(planned))?;
        *from = index + 1;
        Some(planned.id)
    });
    ids.collect()
}
