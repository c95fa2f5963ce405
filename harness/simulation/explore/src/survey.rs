//! Runs the experiments of a [`Survey`], and makes each of them a seed like any other.

use std::sync::Arc;

use stormglass_core::random::Seed;
use stormglass_core::time::Time;
use stormglass_plan::engine::Tracing;
use stormglass_plan::plan::Plan;
use stormglass_plan::problem::Problem;

use crate::explain::audit::run_catching_panics;
pub use crate::prepare::lab::{Conducted, Lab, Survey};
use crate::prepare::search::Round;
use crate::prepare::survey::{index_of, seed_of};
use crate::prepare::{Case, Look, PlanSource, Trial, Watch};
use crate::report::Report;
use crate::resilience::{Experiment, Resilience};
use crate::sweep::has_failed;
use crate::sweep::running::{Running, Work};

/// Whether the case has a survey.
#[must_use]
pub fn has_survey(case: &Case) -> bool {
    case.surveyed.is_some()
}

/// Whether this is the seed of an experiment.
#[must_use]
pub fn is_experiment(seed: Seed) -> bool {
    index_of(seed).is_some()
}

/// Begins the runs without faults. Their one result is the report before the first experiment.
#[must_use]
pub fn start_survey(case: &Case) -> Running<Resilience> {
    let run = |case: &Case, _| {
        let begun = case.surveyed.as_ref().and_then(|it| it.survey.begin(&Bench(case, 0)));
        begun.ok_or_else(|| {
            Problem::new("", "the run without faults has ended too early for a resilience report")
                .help("`--seeds 1` shows why")
        })
    };
    Work {
        numbers: 0..1,
        jobs: 1,
        is_grouped: false,
        needed_until: u64::MAX,
        run: Box::new(run),
        has_failed: |_| false,
    }
    .start(case)
}

/// Begins the experiments that [`start_survey`] has planned.
#[must_use]
pub fn start_experiments(case: &Case, planned: usize, jobs: usize) -> Running<(Experiment, Report)> {
    let run = |case: &Case, index: u64| {
        let (index, seed) = (index as usize, seed_of(index as usize));
        let surveyed = case.surveyed.as_ref().ok_or_else(|| missing(seed))?;
        let Conducted { plan, report, experiment } =
            surveyed.survey.conduct(&Bench(case, index), index).ok_or_else(|| missing(seed))?;
        surveyed.plan(index).get_or_init(|| Some(Arc::new(plan)));
        Ok((Experiment { seed, ..experiment }, Report { seed, ..report }))
    };
    let numbers = 0..planned as u64;
    Work {
        numbers,
        jobs,
        is_grouped: false,
        needed_until: u64::MAX,
        run: Box::new(run),
        has_failed: |it| has_failed(&it.1),
    }
    .start(case)
}

fn missing(seed: Seed) -> Problem {
    Problem::new("", format!("the resilience report has no experiment with the seed {seed}"))
        .help("use the options of the command that has printed this seed")
}

impl Case {
    /// The trial of an experiment; `None` if the seed is of another kind.
    pub(crate) fn trial_of_experiment(&self, seed: Seed) -> Option<Result<Trial, Problem>> {
        let (surveyed, index) = self.surveyed.as_ref().zip(index_of(seed))?;
        let conduct = || {
            self.on_own_thread(|| surveyed.survey.conduct(&Bench(self, index), index))
                .map(|it| Arc::new(it.plan))
        };
        let plan = surveyed.plan(index).get_or_init(conduct).clone();
        let trial = plan.and_then(|plan| self.trial_of_plan(plan, seed));
        Some(trial.ok_or_else(|| missing(seed)))
    }

    fn calm_trial(&self) -> Option<Trial> {
        let PlanSource::Scenario(scenario) = &self.source else { return None };
        Round::without_tries(self, scenario, 0).ok().map(|(round, _)| round.calm)
    }

    fn trial_of_plan(&self, plan: Arc<Plan>, seed: Seed) -> Option<Trial> {
        let calm = self.surveyed.as_ref()?.calm.get_or_init(|| self.calm_trial()).as_ref()?;
        let mut trial = Trial { setup: self.setup.clone(), ..calm.with_times(plan) };
        (trial.setup.tried, trial.setup.promises) = (Some(seed), Arc::default());
        Some(trial)
    }
}

/// Runs the plans of the experiment with this index.
struct Bench<'p>(&'p Case, usize);

impl Lab for Bench<'_> {
    fn calm_plan(&self) -> Option<Plan> {
        let calm = self.0.surveyed.as_ref()?.calm.get_or_init(|| self.0.calm_trial()).as_ref()?;
        Some(Plan::clone(&calm.plan))
    }

    fn run(&self, plan: &Plan, shared: Time, look: Look) -> Report {
        let mut trial =
            self.0.trial_of_plan(Arc::new(plan.clone()), seed_of(self.1)).expect("there is a calm plan");
        trial.watch = Some(Arc::new(Watch { pause: Some(shared), look: Some(look), ..Watch::default() }));
        run_catching_panics(&trial, Tracing::Off).expect("a trial has its plan")
    }
}
