//! Looks for a failure whose file has no forms, or was made on an older model: near its plan, and then in seeds of its scenario.

use stormglass_core::random::Seed;
use stormglass_plan::engine::Tracing;
use stormglass_plan::plan::Plan;

use super::drawing::{Variant, checked};
use super::evidence::{Evidence, FormName};
use super::form::Form;
use super::ground::Ground;
use super::runner::{Outcome, Runner};
use super::situation::{Fact, Facts, planned};
use super::tested::{FailedRun, Tested, needs_its_bug};
use crate::prepare::Trial;

/// How long a search goes on. A costly system gets only the fewest runs.
struct Budget {
    fewest: u64,
    most: u64,
    /// In events.
    work: u64,
}

const NEARBY: Budget = Budget { fewest: 6, most: 200, work: 500_000 };
const SEEDS: Budget = Budget { fewest: 12, most: 2_000, work: 10_000_000 };

impl Ground {
    /// The nearby form of a file with only a plan. Its minimizer may have removed written faults, and only the scenario can tell.
    pub(super) fn nearby_of_plan(&self) -> Option<Form> {
        if self.plan().bug.is_some() {
            return Some(self.with_slack(Form::of(self.plan())));
        }
        let is_safe = self.scenario.is_some() || !self.exact.is_assertion(&self.check) && !self.needs_time();
        self.nearby().filter(|_| is_safe)
    }

    pub(super) fn seed_with_its_bug(&self) -> Option<FailedRun> {
        let scenario = self.scenario.as_ref().filter(|_| self.plan().bug.is_some())?;
        (0..if self.is_costly() { SEEDS.fewest } else { SEEDS.most })
            .map_while(|seed| {
                let trial = scenario.draw(&scenario.source, Seed(seed)).ok()?;
                (trial.plan.bug == self.plan().bug).then(|| FailedRun::new(trial, FormName::Seeds, seed))
            })
            .find(|it| {
                it.case.run(Seed(0), Tracing::Off).is_ok_and(|report| report.verdict.violation().is_some())
            })
    }
}

/// The result of the nearby runs of a file with only a plan.
pub(super) fn test_nearby(ground: Option<&Ground>, is_older: bool) -> Tested {
    let (mut runs, mut counts) =
        (Vec::new(), "its plan passes, and nearby runs could accuse correct code".to_owned());
    if let Some((ground, form)) = ground.zip(ground.and_then(Ground::nearby_of_plan)) {
        match search(ground, FormName::Nearby, &NEARBY, &|number| nearby(ground, &form, number)) {
            Ok(outcomes) => runs = outcomes.into_iter().map(|it| it.facts).collect(),
            Err(failed) => return Tested::Variant(failed),
        }
        counts = format!("its plan and {} nearby runs pass", runs.len());
    }
    match ground.filter(|_| is_older).and_then(|ground| missing_situation(ground, runs)) {
        Some(why) => undecided(counts, why),
        None => {
            let stale = Some("the file has only an exact plan, which any edit can disarm".to_owned());
            Tested::Passed(Evidence { counts, stale })
        }
    }
}

/// The result of further runs for a plan with several checks. Nearby runs get only those that hold in every plan.
pub(super) fn test_whole_plan(ground: &Ground) -> Tested {
    let tested = match test_nearby(ground.for_any_plan().as_ref(), false) {
        Tested::Passed(Evidence { counts, .. }) => match missing_situation(ground, Vec::new()) {
            Some(why) => undecided(counts, why),
            None => Tested::Passed(Evidence { counts, stale: None }),
        },
        tested => tested,
    };
    with_seeds(ground, tested)
}

/// The result after seeds of the scenario, if no run has failed so far.
pub(super) fn with_seeds(ground: &Ground, tested: Tested) -> Tested {
    let (Evidence { counts, stale }, has_doubt) = match tested {
        Tested::Passed(evidence) => (evidence, false),
        Tested::Undecided { evidence, .. } => (evidence, true),
        Tested::Exact | Tested::Variant(_) => return tested,
    };
    let Some(form) = ground.seeds() else {
        return undecided(counts, "no seeds could run without its scenario".to_owned());
    };
    let draw = |number| ground.draw(&form, Variant { number, boot: 0 }).ok();
    let seeds = match search(ground, FormName::Seeds, &SEEDS, &draw) {
        Ok(seeds) => seeds,
        Err(mut failed) => {
            let own =
                Vec::from_iter(ground.differing_settings().iter().map(|key| format!("`{key}`"))).join(", ");
            failed.name.extend((!own.is_empty()).then(|| format!(" with the plan's own copy of {own}")));
            return Tested::Variant(failed);
        }
    };
    let counts = format!("{counts}; {} seeds of its scenario show no violation", seeds.len());
    let exact = Runner::new(ground, 1).run(&ground.exact);
    let never_succeeds =
        |kind: &&&str| seeds.iter().chain([&exact]).all(|it| it.operations.get(*kind) != Some(&true));
    if let Some(kind) = exact.operations.keys().find(never_succeeds) {
        return undecided(counts, format!("no `{kind}` succeeded in its plan or in these seeds"));
    }
    let is_in_no_seed = |fact: &Fact| {
        !matches!(fact, Fact::FaultAtPoint(_)) && seeds.iter().all(|it| !it.facts.contains(fact))
    };
    let missing = planned(ground.plan(), ground.others.is_empty(), exact.has_cases)
        .iter()
        .find(|fact| is_in_no_seed(fact))
        .cloned();
    match (has_doubt, missing) {
        // Seeds that reach the situation become a form of the renewed file.
        (true, missing) => {
            Tested::Undecided { evidence: Evidence { counts, stale }, can_be_renewed: missing.is_none() }
        }
        (false, Some(fact)) => undecided(counts, format!("in all of these seeds, {fact}")),
        // With these seeds, it no longer relies on its exact plan.
        (false, None) => Tested::Passed(Evidence { counts, stale: None }),
    }
}

/// A plan with its own copy of a setting shows nothing about the present one. So if no run has failed, seeds also run with that.
pub(super) fn with_present_settings(ground: &Ground, tested: Tested) -> Tested {
    let has_failed = matches!(tested, Tested::Exact | Tested::Variant(_));
    let Some((ground, form)) =
        ground.without_differing_settings().zip(ground.seeds()).filter(|_| !has_failed)
    else {
        return tested;
    };
    let draw = |number| ground.draw(&form, Variant { number, boot: 0 }).ok();
    search(&ground, FormName::Seeds, &SEEDS, &draw).map_or_else(Tested::Variant, |_| tested)
}

const fn undecided(counts: String, why: String) -> Tested {
    Tested::Undecided { evidence: Evidence { counts, stale: Some(why) }, can_be_renewed: false }
}

/// The outcome of each run, or the first run that fails. `draw` returns `None` for a plan that is invalid.
fn search(
    ground: &Ground,
    name: FormName,
    budget: &Budget,
    draw: &dyn Fn(u64) -> Option<Trial>,
) -> Result<Vec<Outcome>, FailedRun> {
    let (mut runner, mut runs, mut work) = (Runner::new(ground, 1), Vec::new(), 0);
    for number in 0..if ground.is_costly() { budget.fewest } else { budget.most } {
        if number >= budget.fewest && work >= budget.work {
            break;
        }
        let Some(trial) = draw(number) else { continue };
        let outcome = runner.run(&trial);
        if outcome.symptom.is_some() && needs_its_bug(&trial, &mut runner) {
            return Err(FailedRun::new(trial, name, number));
        }
        work += outcome.work;
        runs.push(Outcome { faults: Vec::new(), reached: Vec::new(), ..outcome });
    }
    Ok(runs)
}

fn nearby(ground: &Ground, form: &Form, number: u64) -> Option<Trial> {
    if number == 0 {
        return ground.unvaried(form).ok();
    }
    let trial = ground.draw(form, Variant { number, boot: number / 3 }).ok()?;
    if number % 4 != 1 {
        return Some(trial);
    }
    // Some edits leave the draws alone, so some runs keep the seed.
    checked(&trial, Plan { seed: ground.plan().seed, ..Plan::clone(&trial.plan) }).ok()
}

/// What the exact run and the nearby ones lack, unless one of them has the whole situation of the plan.
fn missing_situation(ground: &Ground, mut runs: Vec<Facts>) -> Option<String> {
    let exact = Runner::new(ground, 1).run(&ground.exact);
    let situation = planned(ground.plan(), ground.others.is_empty(), exact.has_cases);
    runs.push(exact.facts);
    if runs.iter().any(|facts| situation.iter().all(|fact| facts.contains(fact))) {
        return None;
    }
    let lacking = situation.iter().map(|fact| (runs.iter().filter(|it| !it.contains(fact)).count(), fact));
    lacking.max().map(|(count, fact)| format!("in {count} of {} runs of its plan, {fact}", runs.len()))
}
