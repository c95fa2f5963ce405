//! The checks and figures of a system that need the whole run.

use stormglass_availability::Measures;
use stormglass_core::cluster::Cluster;
use stormglass_core::figure::{Figure, Key};
use stormglass_core::history::History;
use stormglass_core::system::System;
use stormglass_core::verdict::Verdict;
use stormglass_plan::plan::Plan;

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

    /// Whether a check may read the figures of monitors.
    pub(crate) fn reads_figures(&self) -> bool {
        self.checks.iter().any(|(_, check)| matches!(check, RunCheck::Whole(_) | RunCheck::Partial(_)))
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
        let history = typed::<S>(run);
        let needs_measures =
            self.measured_figures.is_some() || history.reported_losses().is_some() || self.judges_waits();
        let measures = needs_measures.then(|| {
            let revealed = self.losses.as_ref().map(|losses| losses(history, plan.timeline.settle));
            run.measures(plan, &run.history.outline(), revealed.unwrap_or_default()).ok()
        });
        let measures = measures.flatten();
        let (mut figures, mut verdicts) = (std::mem::take(&mut run.figures), Vec::new());
        if let Some(measures) = &measures {
            correct_losses(&mut figures, measures);
        }
        let cluster = plan.placed_cluster();
        let whole = whole_run(system, plan, &cluster, run);
        if let Some(measure) = self.figures {
            let mut more = measure(&WholeRun { figures: &figures, ..whole });
            figures.append(&mut more);
        }
        if let Some((measure, measures)) = self.measured_figures.zip(measures.as_ref()) {
            let mut more = measure(&WholeRun { figures: &figures, ..whole }, measures);
            figures.append(&mut more);
        }
        let mut later = Vec::new();
        for (info, check) in &self.checks {
            let whole = WholeRun { figures: &figures, ..whole };
            let judgement = match check {
                RunCheck::Recovery(objective) => {
                    let Recoveries { judgement, figures: mut more, excuse } =
                        objective(&whole).judge(info.name, plan, run, measures.as_ref());
                    if wanted(info.name) {
                        verdicts.extend(excuse);
                    } else {
                        more.iter_mut().for_each(|figure| figure.at_most = None);
                    }
                    later.append(&mut more);
                    judgement
                }
                _ if !wanted(info.name) => continue,
                RunCheck::Whole(judge) => Judgement::of_history(judge(&whole), whole.history),
                RunCheck::Partial(judge) => judge(&whole),
                RunCheck::Serving(is_owed) => {
                    let within = system.recovers_within(plan.cluster.nodes().len(), 0);
                    serving::judge(plan, whole.cluster, run, within, &|absence, id| {
                        is_owed(&whole, absence, &whole.history.operation(id).op)
                    })
                }
            };
            if wanted(info.name) {
                judgement.coverage.add_to(info.name, &mut later);
                verdicts.push(judgement.verdict);
            }
        }
        figures.append(&mut later);
        figures.retain(|figure| !matches!(figure.key(), Key::Cases { check, .. } if !wanted(check)));
        run.figures = figures;
        run.verdicts.append(&mut verdicts);
    }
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
        history: typed::<S>(run),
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

/// The typed history of a run of this system.
fn typed<S: System>(run: &FinishedRun) -> &History<S::Op, S::Ret> {
    run.history.as_any().downcast_ref().expect("a system only judges histories of its own runs")
}
