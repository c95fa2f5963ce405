//! The checks and figures of a system that need the whole run.

use std::collections::BTreeSet;

use stormglass_availability::Measures;
use stormglass_core::cluster::Cluster;
use stormglass_core::counts::Counts;
use stormglass_core::figure::Figure;
use stormglass_core::history::OperationId;
use stormglass_core::system::System;
use stormglass_core::verdict::Verdict;
use stormglass_plan::plan::Plan;

use crate::configured::typed;
use crate::judge::{CheckInfo, Losses};
use crate::judgement::Judgement;
use crate::recovery_objective::{Recoveries, RecoveryObjective};
use crate::serving::{self, Absence};
use crate::simulation::FinishedRun;
use crate::whole_run::WholeRun;

pub(crate) type OwnFigures<S> = fn(&WholeRun<'_, S>) -> Vec<Figure>;
pub(crate) type MeasuredFigures<S> = fn(&WholeRun<'_, S>, &Measures) -> Vec<Figure>;
pub(crate) type Objective<S> = for<'a> fn(&'a WholeRun<'a, S>) -> RecoveryObjective<'a>;
type HoldsAfterLoss<S> = fn(&WholeRun<'_, S>, &str) -> bool;
type IsOwed<S> = dyn Fn(&WholeRun<'_, S>, &Absence<'_>, &<S as System>::Op) -> bool + Send + Sync;

/// A check of a whole run.
pub(crate) enum RunCheck<S: System> {
    Whole(fn(&WholeRun<'_, S>) -> Verdict),
    Partial(fn(&WholeRun<'_, S>) -> Judgement),
    Recovery(Objective<S>),
    Serving(Box<IsOwed<S>>),
}

/// Everything that a system adds to a finished run.
pub(crate) struct Evaluation<S: System> {
    pub(crate) checks: Vec<(CheckInfo, RunCheck<S>)>,
    pub(crate) figures: Option<OwnFigures<S>>,
    pub(crate) measured_figures: Option<MeasuredFigures<S>>,
    pub(crate) losses: Option<Box<Losses<S::Op, S::Ret>>>,
    pub(crate) holds_after_loss: Option<HoldsAfterLoss<S>>,
}

impl<S: System> Evaluation<S> {
    pub(crate) const fn new() -> Evaluation<S> {
        Evaluation {
            checks: Vec::new(),
            figures: None,
            measured_figures: None,
            losses: None,
            holds_after_loss: None,
        }
    }

    /// Whether a check may read the figures of monitors, in a plan that names these checks.
    pub(crate) fn reads_figures(&self, named: &[String]) -> bool {
        self.checks.iter().any(|(about, check)| match check {
            RunCheck::Whole(_) | RunCheck::Partial(_) => true,
            RunCheck::Serving(_) => named.iter().any(|name| name == about.name),
            RunCheck::Recovery(_) => false,
        })
    }

    /// Whether a check measures how long clients wait.
    pub(crate) fn judges_waits(&self) -> bool {
        self.checks.iter().any(|(_, check)| matches!(check, RunCheck::Recovery(_)))
    }

    /// Whether the system promises that a check holds after the loss of data in this run.
    pub(crate) fn holds_after_loss(&self, system: &S, plan: &Plan, run: &FinishedRun, check: &str) -> bool {
        self.holds_after_loss
            .is_some_and(|holds| holds(&whole_run(system, plan, &plan.placed_cluster(), run), check))
    }

    /// Adds the figures to a run, and the verdicts and the coverage of the checks that are `wanted`.
    pub(crate) fn add_to(
        &self,
        system: &S,
        plan: &Plan,
        run: &mut FinishedRun,
        wanted: &dyn Fn(&str) -> bool,
    ) {
        evaluate(&OfSystem(self, system), plan, run, wanted);
    }
}

/// A run while it is evaluated.
#[derive(Clone, Copy)]
struct Evaluated<'r> {
    plan: &'r Plan,
    cluster: &'r Cluster,
    run: &'r FinishedRun,
    measures: Option<&'r Measures>,
}

/// The steps of an evaluation that need the types of its system. All others are compiled only once.
trait Steps {
    /// The writes that reads show to be lost; `None` if nothing needs the measures of the run.
    fn revealed_losses(&self, plan: &Plan, run: &FinishedRun) -> Option<BTreeSet<OperationId>>;
    fn add_figures(&self, it: Evaluated<'_>, figures: &mut Vec<Figure>);
    /// The name of the check with this index, and whether it also gives figures. `None` after the last one.
    fn check(&self, index: usize) -> Option<(&'static str, bool)>;
    fn judge(&self, index: usize, it: Evaluated<'_>, figures: &[Figure]) -> Recoveries;
}

struct OfSystem<'e, S: System>(&'e Evaluation<S>, &'e S);

impl<S: System> Steps for OfSystem<'_, S> {
    fn revealed_losses(&self, plan: &Plan, run: &FinishedRun) -> Option<BTreeSet<OperationId>> {
        let history = typed::<S>(&*run.history);
        if self.0.measured_figures.is_none() && history.reported_losses().is_none() && !self.0.judges_waits()
        {
            return None;
        }
        let Some(losses) = &self.0.losses else { return Some(BTreeSet::new()) };
        Some(losses(history, plan.timeline.settle))
    }

    fn add_figures(
        &self,
        Evaluated { plan, cluster, run, measures }: Evaluated<'_>,
        figures: &mut Vec<Figure>,
    ) {
        let whole = whole_run(self.1, plan, cluster, run);
        if let Some(measure) = self.0.figures {
            append(measure(&WholeRun { figures, ..whole }), figures);
        }
        if let (Some(measure), Some(measures)) = (self.0.measured_figures, measures) {
            append(measure(&WholeRun { figures, ..whole }, measures), figures);
        }
    }

    fn check(&self, index: usize) -> Option<(&'static str, bool)> {
        let (info, check) = self.0.checks.get(index)?;
        Some((info.name, matches!(check, RunCheck::Recovery(_))))
    }

    fn judge(
        &self,
        index: usize,
        Evaluated { plan, cluster, run, measures }: Evaluated<'_>,
        figures: &[Figure],
    ) -> Recoveries {
        let (whole, (info, check)) =
            (WholeRun { figures, ..whole_run(self.1, plan, cluster, run) }, &self.0.checks[index]);
        let judgement = match check {
            RunCheck::Recovery(objective) => return objective(&whole).judge(info.name, plan, run, measures),
            RunCheck::Whole(judge) => Judgement::of_history(judge(&whole), whole.history),
            RunCheck::Partial(judge) => judge(&whole),
            RunCheck::Serving(is_owed) => {
                let within = self.1.recovers_within(plan.cluster.nodes().len(), 0);
                serving::judge(plan, cluster, run, within, &|absence, id| {
                    is_owed(&whole, absence, &whole.history.operation(id).op)
                })
            }
        };
        Recoveries { judgement, figures: Vec::new(), counts: Counts::default(), excuse: None }
    }
}

fn append(more: Vec<Figure>, figures: &mut Vec<Figure>) {
    figures.extend(more);
}

fn evaluate(steps: &dyn Steps, plan: &Plan, run: &mut FinishedRun, wanted: &dyn Fn(&str) -> bool) {
    let measures = steps
        .revealed_losses(plan, run)
        .and_then(|lost| run.measures(plan, &run.history.outline(), lost).ok());
    let (mut figures, mut verdicts, mut later) = (std::mem::take(&mut run.figures), Vec::new(), Vec::new());
    let mut counts = Counts::default();
    if let Some(measures) = &measures {
        correct_losses(&mut figures, measures);
    }
    let it = Evaluated { plan, cluster: &plan.placed_cluster(), run, measures: measures.as_ref() };
    steps.add_figures(it, &mut figures);
    let checks = (0..).map_while(|index| Some((index, steps.check(index)?)));
    for (index, (name, _)) in checks.filter(|&(_, (name, has_figures))| has_figures || wanted(name)) {
        let Recoveries { judgement, figures: more, counts: counted, excuse } =
            steps.judge(index, it, &figures);
        later.extend(more);
        counts.add(&counted);
        if wanted(name) {
            judgement.coverage.add_to(name, &mut counts);
            verdicts.extend(excuse.into_iter().chain([judgement.verdict]));
        }
    }
    figures.append(&mut later);
    let always = [crate::service_counts::SERVICE_MEMBERS, crate::service_counts::SERVICE_JOBS];
    run.counts.add(&counts);
    run.counts.cases.retain(|(check, cases)| always.contains(&cases.of) || wanted(check));
    run.figures = figures;
    run.verdicts.append(&mut verdicts);
}

/// A run without its figures.
fn whole_run<'r, S: System>(
    system: &'r S,
    plan: &'r Plan,
    cluster: &'r Cluster,
    run: &'r FinishedRun,
) -> WholeRun<'r, S> {
    WholeRun {
        system,
        plan,
        cluster,
        history: typed::<S>(&*run.history),
        injected_faults: &run.injected_faults,
        downs: &run.downs,
        figures: &[],
        ended: run.stats.ended,
    }
}

/// Gives the figures of losses that monitors report their measured values. Monitors also see writes that no client saw acknowledged.
fn correct_losses(figures: &mut [Figure], measures: &Measures) {
    for measured in measures.loss_figures() {
        let own = figures.iter_mut().filter(|figure| figure.name == measured.name);
        if let Some(worst) = own.max_by(|one, other| one.value.total_cmp(&other.value))
            && worst.value.total_cmp(&measured.value).is_ne()
        {
            (worst.value, worst.about) = (measured.value, measured.about);
        }
    }
}
