//! Minimizes a failure of a real system. Candidates are run and judged by the violated check only.
//!
//! A panic is minimized like any other violation. A run that is not deterministic cannot be minimized.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use stormglass_core::history::OperationId;
use stormglass_core::id::{Address, ClientId, NodeId};
use stormglass_core::time::Time;
use stormglass_core::verdict::Violation;
use stormglass_plan::kind::Kind;
use stormglass_plan::plan::{Plan, PlannedOperation};
use stormglass_plan::problem::Problem;
use stormglass_plan::scenario::Expect;
use stormglass_subject::{ClientHistory, FinishedRun};

use crate::blame::{Blame, BlameSearch, Forks, Moment};
use crate::case::Case;
use crate::cause::OutageCause;
use crate::fresh_thread;
use crate::panics::Panic;
use crate::prepared::{Outline, PlanSource, PreparedCase};
use crate::report::Report;
use crate::shrink::costly::{self, Observed};
use crate::shrink::effort::RUN_COST;
use crate::shrink::{Attempt, Change, EndReason, Finding, Options, Signature, Size, Trial, shrink};
use crate::single_check::SingleCheckRun;
use crate::sweep::audited;

/// How many forks of a run decide whether a failure was inevitable.
const FORKS: u64 = 64;
/// The check that a panic violates. No judge or monitor has this name.
pub(crate) const PANIC: &str = "panic";

/// A minimized failure.
pub struct Minimized {
    /// The size of the plan before and after.
    pub change: Change,
    /// The violation, which is the same as before.
    pub signature: Signature,
    /// The kinds of the remaining faults.
    pub kinds: BTreeSet<Kind>,
    /// How many candidates were run.
    pub runs: u64,
    /// Why the search ended.
    pub ended: EndReason,
    /// When the failure became inevitable; `None` on engines other than the kernel, whose runs cannot be copied, and for
    /// systems whose runs are costly.
    pub moment: Option<Moment>,
    /// The minimized plan, as a file that can be replayed and kept.
    pub file: String,
    /// The traced run of the minimized plan.
    pub report: Report,
}

impl PreparedCase {
    /// Minimizes a plan of this system that violates the check of this name.
    pub(crate) fn minimized(
        &self,
        plan: &Arc<Plan>,
        check: &str,
        options: &Options<'_>,
    ) -> Result<Option<Minimized>, Problem> {
        let checks = Some(vec![check.to_owned()]);
        let check_case =
            PreparedCase { checks: checks.clone(), source: PlanSource::Plan(plan.clone()), ..self.clone() };
        let CheckResult { finding: Some(original), cause, work, observed } =
            check_case.run_check(plan, check)
        else {
            return Ok(None);
        };
        let before = Size::of(plan);
        let expect = match plan.bug {
            Some(_) => Expect::ViolatedBy(vec![check.to_owned()]),
            None => Expect::Ok,
        };
        // A system of a user may have a check with this name.
        let named = self.subject.checks().iter().any(|info| info.name == check);
        let counted = if check == PANIC && !named { Some(Vec::new()) } else { checks };
        let engine = self.engine.as_ref().map(|engine| engine.name.to_owned());
        let start = Plan { checks: counted.clone(), expect: Some(expect), engine, ..(**plan).clone() };
        let correct_version = self
            .correct_version
            .as_ref()
            .map(|system| PreparedCase { system: system.clone(), ..check_case.clone() });
        let (correct_version, settings) = (correct_version.as_ref(), &*plan.settings());
        let first = Attempt { finding: Some(original.clone()), work };
        let original = &original.signature;
        let trial =
            ShrinkTrial { check_case: &check_case, correct_version, settings, original, cause: &cause };
        let smallest = match self.system.is_costly() {
            true => costly::shrink(&|plan| trial.observe(plan), start, (first, observed), options),
            false => shrink(&trial, start, options),
        };
        let Some(smallest) = smallest else { return Ok(None) };
        let (change, kinds) = (
            Change { before, after: Size::of(&smallest.plan) },
            smallest.plan.faults.iter().map(|fault| fault.inject.kind()).collect(),
        );
        let seed = smallest.plan.seed;
        let system = self.subject.configure(&smallest.plan.params, smallest.plan.bug.as_deref())?;
        let source = PlanSource::Plan(Arc::new(smallest.plan));
        let case = PreparedCase { system, source, checks: counted, ..self.clone() };
        let report = audited(&case, seed)?;
        let forks = Forks { min: FORKS, effort: options.effort, jobs: options.jobs, stop: options.stop };
        Ok(Some(Minimized {
            change,
            signature: smallest.finding.signature,
            kinds,
            runs: smallest.runs,
            ended: smallest.ended,
            file: case.file(seed)?,
            moment: (self.engine.is_none() && !self.system.is_costly())
                .then(|| case.decisive_moment(&report, check, &forks).unwrap_or(Moment::NeverInevitable)),
            report,
        }))
    }

    /// When the failure of this run became inevitable.
    fn decisive_moment(&self, report: &Report, check: &str, forks: &Forks<'_>) -> Option<Moment> {
        let plan = self.plan_of(report.seed).ok()?;
        let found = self.run_check(&plan, check).finding?;
        Some(BlameSearch::new(self, &plan, check, found.at, forks).moment())
    }

    /// Finds out when the violation of this check became inevitable, and which faults it needs.
    pub(crate) fn blamed(&self, plan: &Arc<Plan>, check: &str, forks: &Forks<'_>) -> Option<Blame> {
        let check_case = PreparedCase { checks: Some(vec![check.to_owned()]), ..self.clone() };
        let found = check_case.run_check(plan, check).finding?;
        Some(BlameSearch::new(&check_case, plan, check, found.at, forks).blame())
    }

    /// Runs the plan, and returns its violation of the check of this name, or its panic if `check` is [`PANIC`].
    fn run_check(&self, plan: &Arc<Plan>, check: &str) -> CheckResult {
        fresh_thread::run(&*self.system, || self.run_check_here(plan, check))
    }

    fn run_check_here(&self, plan: &Arc<Plan>, check: &str) -> CheckResult {
        let SingleCheckRun { judged, work, answers } = self.run_single_check(plan, check);
        let observed = judged.as_ref().ok().filter(|_| self.system.is_costly()).map(|judged| {
            let ids = planned(plan, &*judged.run.history, &judged.outline);
            Observed::new(plan, judged, &ids, &answers, judged.violation(check))
        });
        let (finding, cause) = match judged {
            Ok(judged) => match judged.violation(check) {
                Some(violation) => (
                    Some(finding(plan, &judged.run, &judged.outline, violation)),
                    OutageCause::of(plan, &judged, violation),
                ),
                None => (None, OutageCause::default()),
            },
            Err(Panic { text, .. }) => {
                let finding = (check == PANIC).then(|| Finding {
                    signature: Signature::of(&Violation::new(PANIC, text)),
                    at: None,
                    conflicting: Vec::new(),
                    invoked: Vec::new(),
                    injected_faults: Vec::new(),
                });
                (finding, OutageCause::default())
            }
        };
        let work = work + self.subject.extra_cost() + fresh_thread::cost(&*self.system);
        CheckResult { finding, cause, work, observed }
    }
}

/// The result of one run for one check.
struct CheckResult {
    finding: Option<Finding>,
    /// The cause of the outage, if the violation is one.
    cause: OutageCause,
    /// The cost in simulated events.
    work: u64,
    /// Only for costly systems.
    observed: Option<Observed>,
}

/// Runs candidates, and accepts those that violate the same check in the same way.
struct ShrinkTrial<'h> {
    check_case: &'h PreparedCase,
    /// The system without its planted bug, if it has one.
    correct_version: Option<&'h PreparedCase>,
    /// The settings of both.
    settings: &'h toml::Table,
    original: &'h Signature,
    cause: &'h OutageCause,
}

impl Trial for ShrinkTrial<'_> {
    fn attempt(&self, plan: &Arc<Plan>) -> Attempt {
        self.observe(plan).0
    }
}

impl ShrinkTrial<'_> {
    /// A plan that also violates the check without the planted bug shows something else, so it is not accepted.
    fn observe(&self, plan: &Arc<Plan>) -> (Attempt, Option<Observed>) {
        if self.check_case.system.check_cluster(plan).is_err() {
            return (Attempt { finding: None, work: 0 }, None);
        }
        let CheckResult { finding, cause, mut work, observed } =
            self.run_check(self.check_case, plan, plan.bug.as_deref());
        let mut finding =
            finding.filter(|found| found.signature == *self.original && cause.preserves(self.cause));
        if let (Some(_), Some(correct_version)) = (&finding, self.correct_version) {
            let correct = self.run_check(correct_version, plan, None);
            work += correct.work;
            finding = finding.filter(|_| correct.finding.is_none());
        }
        (Attempt { finding, work }, observed)
    }

    /// Configures the system anew if the plan has other settings. If these are invalid, the plan shows no violation.
    fn run_check(&self, by: &PreparedCase, plan: &Arc<Plan>, bug: Option<&str>) -> CheckResult {
        if *plan.settings() == *self.settings {
            return by.run_check(plan, &self.original.check);
        }
        match by.subject.configure(&plan.params, bug) {
            Ok(system) => PreparedCase { system, ..by.clone() }.run_check(plan, &self.original.check),
            Err(_) => {
                CheckResult { finding: None, cause: OutageCause::default(), work: RUN_COST, observed: None }
            }
        }
    }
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
    let mut next: BTreeMap<ClientId, usize> = BTreeMap::new();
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
