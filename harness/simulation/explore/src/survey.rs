//! Runs the experiments of a [`Survey`], and makes each of them a seed like any other.

use std::collections::BTreeSet;
use std::ops::Range;
use std::sync::Arc;

use stormglass_core::random::Seed;
use stormglass_core::time::Time;
use stormglass_plan::engine::Tracing;
use stormglass_plan::plan::Plan;
use stormglass_plan::problem::Problem;

use crate::explain::audit::run_catching_panics;
use crate::prepare::controls::Scrutiny;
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

/// The seeds of the experiments with these indexes.
#[must_use]
pub fn seeds_of(indexes: Range<usize>) -> Range<u64> {
    seed_of(indexes.start).0..seed_of(indexes.end).0
}

/// Begins the runs without faults. Their one result is the report before the first experiment.
#[must_use]
pub fn start_survey(case: &Case) -> Running<Resilience> {
    let run = |case: &Case, _| begin(case);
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

fn begin(case: &Case) -> Result<Resilience, Problem> {
    let begun = case.surveyed.as_ref().and_then(|it| it.survey.begin(&Bench(case, 0, Scrutiny::Patient)));
    begun.ok_or_else(too_early)
}

fn too_early() -> Problem {
    Problem::new("", "the run without faults has ended too early for a resilience report")
        .help("`--seeds 1` shows why")
}

/// The indexes of the experiments with this name, and of those whose names continue it after a slash.
///
/// # Errors
/// If there is none.
pub fn select(all: &[String], name: &str) -> Result<Vec<usize>, Problem> {
    let fits =
        |&index: &usize| all[index].strip_prefix(name).is_some_and(|it| it.is_empty() || it.starts_with('/'));
    Some(Vec::from_iter((0..all.len()).filter(fits)))
        .filter(|it| !it.is_empty())
        .ok_or_else(|| unknown(all, name))
}

/// The seed of the experiment with this name. The runs without faults are made for that.
///
/// # Errors
/// If there is none.
pub fn seed_named(case: &Case, name: &str) -> Result<Seed, Problem> {
    let all = names(case)?;
    all.iter().position(|it| it == name).map(seed_of).ok_or_else(|| unknown(&all, name))
}

pub(crate) fn names(case: &Case) -> Result<Vec<String>, Problem> {
    let survey = &case.surveyed.as_ref().ok_or_else(no_survey)?.survey;
    case.on_own_thread(|| survey.names(&Bench(case, 0, Scrutiny::Patient))).ok_or_else(too_early)
}

/// The name of the experiment with this seed, if it is one.
#[must_use]
pub fn name_of(case: &Case, seed: Seed) -> Option<String> {
    index_of(seed).and_then(|index| names(case).ok()?.into_iter().nth(index))
}

/// The trial that counts for an experiment, and its report after all controls.
pub(crate) fn conduct_thoroughly(case: &Case, index: usize) -> Option<(Trial, Report)> {
    let survey = &case.surveyed.as_ref()?.survey;
    let Conducted { plan, report, .. } =
        case.on_own_thread(|| survey.conduct(&Bench(case, index, Scrutiny::Thorough), index))?;
    Some((case.trial_of_plan(Arc::new(plan), seed_of(index))?, report))
}

/// The error for the name of an experiment, if the scenario has none.
#[must_use]
pub fn no_survey() -> Problem {
    Problem::new("", "only a resilience report has experiments, and this scenario has none")
        .help("use `--seed`")
}

/// It lists the names that begin most alike, or else their first parts.
fn unknown(all: &[String], name: &str) -> Problem {
    let shared =
        |other: &str| name.split('/').zip(other.split('/')).take_while(|(one, other)| one == other).count();
    let most = all.iter().map(|it| shared(it)).max().unwrap_or_default();
    let mut nearest = Vec::from_iter(all.iter().map(String::as_str).filter(|it| shared(it) == most));
    if most == 0 {
        nearest = Vec::from_iter(BTreeSet::from_iter(all.iter().filter_map(|it| it.split('/').next())));
    }
    Problem::unknown("", "experiment", name, &nearest)
}

/// Runs an experiment again, with the controls that its [provisional](Experiment::is_provisional) violation has lacked.
#[must_use]
pub fn start_confirming(case: &Case, experiment: &Experiment) -> Running<(Experiment, Report)> {
    start(case, Vec::from_iter(index_of(experiment.seed)), 1, Scrutiny::Thorough)
}

/// Begins these of the experiments that [`start_survey`] has planned.
#[must_use]
pub fn start_experiments(case: &Case, indexes: Vec<usize>, jobs: usize) -> Running<(Experiment, Report)> {
    start(case, indexes, jobs, Scrutiny::Patient)
}

fn start(case: &Case, indexes: Vec<usize>, jobs: usize, scrutiny: Scrutiny) -> Running<(Experiment, Report)> {
    let numbers = 0..indexes.len() as u64;
    let run = move |case: &Case, number: u64| {
        let index = indexes[number as usize];
        let seed = seed_of(index);
        let surveyed = case.surveyed.as_ref().ok_or_else(|| missing(seed))?;
        let Conducted { plan, report, experiment } =
            surveyed.survey.conduct(&Bench(case, index, scrutiny), index).ok_or_else(|| missing(seed))?;
        surveyed.plan(index).get_or_init(|| Some(Arc::new(plan)));
        Ok((Experiment { seed, ..experiment }, Report { seed, ..report }))
    };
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
            self.on_own_thread(|| surveyed.survey.conduct(&Bench(self, index, Scrutiny::Patient), index))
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
struct Bench<'p>(&'p Case, usize, Scrutiny);

impl Lab for Bench<'_> {
    fn calm_plan(&self) -> Option<Plan> {
        let calm = self.0.surveyed.as_ref()?.calm.get_or_init(|| self.0.calm_trial()).as_ref()?;
        Some(Plan::clone(&calm.plan))
    }

    fn run(&self, plan: &Plan, shared: Time, look: Look) -> Report {
        let mut trial =
            self.0.trial_of_plan(Arc::new(plan.clone()), seed_of(self.1)).expect("there is a calm plan");
        trial.setup.scrutiny = self.2;
        trial.watch = Some(Arc::new(Watch { pause: Some(shared), look: Some(look), ..Watch::default() }));
        run_catching_panics(&trial, Tracing::Off).expect("a trial has its plan")
    }
}
