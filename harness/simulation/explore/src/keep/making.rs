//! Makes the forms of a failure, and renews those of a file.

use std::num::NonZeroU32;

use stormglass_core::random::Seed;
use stormglass_plan::engine::Digest;
use stormglass_plan::problem::Problem;
use stormglass_plan::trigger::NodeChoice;

use super::drawing::checked;
use super::evidence::{self, FormName, Measured};
use super::file::{KeptFile, Origin, Tests};
use super::form::Form;
use super::ground::{Freedom, Ground};
use super::mutation::Mutator;
use super::runner::{Outcome, Runner};
use super::tested::FailedRun;
use super::testing::Kept;
use super::tuning::{BOOTS, Sample, Tuner, measured};
use super::{rewriting, settings, storms};
use crate::explain::shrink::Effort;
use crate::prepare::controls::Scrutiny;

/// The most work for tuning a form and for measuring it, in seeds of the scenario. For a costly system, in runs of the exact plan.
const fn budget(form: FormName, is_costly: bool) -> (u64, u64) {
    match (form, is_costly) {
        (FormName::Points, false) => (200, 100),
        (FormName::Storm, false) => (1500, 300),
        (FormName::Seeds, _) => (0, 200),
        (FormName::Nearby, false) => (0, 20),
        (FormName::Points, true) => (36, 14),
        (FormName::Storm, true) => (24, 18),
        (FormName::Nearby, true) => (0, 6),
    }
}

/// Tuned forms fit the present sizes and speeds of the system. So tests also run at least this many seeds of its scenario, unless it is costly.
const WIDE_RUNS: u32 = 24;
/// A minimized plan with this many operations may need them to reach a threshold. If an edit raises that, only its storm still fails.
const MANY_OPERATIONS: usize = 6;
/// The work of a seed is the mean of this many.
const SEEDS: u64 = 12;
/// Renewing makes a form slower by these factors, per mille, until its situation occurs again.
const SLOWER: [u64; 8] = [1000, 1500, 2500, 4000, 7000, 12_000, 30_000, 500];

/// How the forms of a failure are made.
pub struct Tuning<'t> {
    /// The text of the exact plan.
    pub plan: &'t str,
    /// The digest of its run, if it fails.
    pub digest: Option<Digest>,
    /// Where its scenario is.
    pub origin: Option<Origin>,
    /// How much work it may do.
    pub effort: Effort,
    /// How many plans run at once.
    pub jobs: usize,
    /// Gets the number of runs so far, and returns whether to go on. If it does not, the result has only the forms that were complete.
    pub watch: &'t dyn Fn(u64) -> bool,
    /// Gets the text of the file before the first run, and with each form that is complete.
    pub save: &'t dyn Fn(&str),
}

/// A kept failure that can be saved.
pub struct Written {
    /// The file.
    pub text: String,
    /// How often it has failed, and how likely tests are to miss it.
    pub forecast: String,
    /// Whether that is so likely that each pass will be reported as stale.
    pub is_fragile: bool,
    /// Whether it has no forms, because its scenario was not found.
    pub needs_scenario: bool,
}

/// The result of making or renewing forms.
pub enum Renewed {
    /// They are done.
    Written(Written),
    /// The exact plan passes, but this run shows that the bug is still there.
    Fails(FailedRun),
}

impl Kept {
    /// Makes new forms for the exact plan. If that passes, they can be neither tuned nor measured.
    ///
    /// # Errors
    /// If the plan can have no forms.
    pub fn make_forms(&self, tuning: &Tuning<'_>) -> Result<Renewed, Problem> {
        let mut ground = self.ground()?.clone();
        ground.is_known |= is_listed(&ground);
        // The failure is confirmed, and its forms only have to meet it again.
        if tuning.digest.is_some() {
            let setups =
                [&mut ground.exact.setup].into_iter().chain(ground.scenario.as_mut().map(|it| &mut it.setup));
            setups.for_each(|it| it.scrutiny = Scrutiny::Brief);
        }
        let (ground, is_costly) = (&ground, ground.is_costly());
        let mut file = KeptFile {
            digest: tuning.digest.map(|it| it.to_string()),
            origin: tuning.origin.clone().filter(|_| ground.scenario.is_some()),
            follows: ground
                .scenario()
                .filter(|_| self.file.as_ref().is_none_or(|it| it.follows.is_some() || it.origin.is_none()))
                .map(settings::checksums),
            is_known: ground.is_known,
            points: None,
            storm: None,
            tests: Tests { runs_per_boot: None, forms: Vec::new() },
        };
        if file.experiment().is_some() || !(tuning.watch)(0) {
            return written(&file, tuning);
        }
        file.text(tuning.plan).iter().for_each(|text| (tuning.save)(text));
        let mut runner = Runner::new(ground, tuning.jobs);
        let mut run = observe(&mut runner);
        let (seed, fails) = (work_of_seed(&mut runner, &run), run.symptom.is_some());
        let mut tuner = Tuner { runner, symptom: run.symptom.take(), seed, runs: 0, watch: tuning.watch };
        let (mutator, is_safe) = (Mutator::new(ground), fails || ground.nearby_of_plan().is_some());
        let mut fails_on_all_boots = false;
        let finished = |mut file: KeptFile, fails_on_all_boots| {
            evidence::choose_runs(&mut file.tests.forms, seed, is_costly);
            let runs_per_boot = NonZeroU32::new(if fails_on_all_boots { 4 } else { 1 });
            file.tests.runs_per_boot = runs_per_boot.filter(|_| ground.plan().boot.is_some());
            file
        };
        for name in [FormName::Points, FormName::Storm, FormName::Nearby, FormName::Seeds] {
            let mut first =
                match name {
                    FormName::Points if ground.freedom() == Freedom::Steps => rewriting::forms(ground, &run),
                    FormName::Points => Vec::new(),
                    FormName::Storm => storms::forms(ground, &run),
                    FormName::Seeds => Vec::from_iter(ground.seeds().filter(|_| {
                        !is_costly && file.storm.as_ref().is_none_or(|it| it.seeds_with.is_none())
                    })),
                    FormName::Nearby => {
                        Vec::from_iter(ground.nearby().filter(|_| !is_costly || !fails_on_all_boots))
                    }
                };
            first.retain(|it| is_safe || it.seeds_with.is_some());
            // If one form is good, the others are only a reserve.
            let must_suffice = is_costly
                && fails
                && name == FormName::Storm
                && ground.plan().operations.len() >= MANY_OPERATIONS;
            let is_reserve = !must_suffice && file.tests.forms.iter().any(|it| is_good(it, seed, is_costly));
            let work = |seeds: u64| tuning.effort.of(seeds * seed) / if is_reserve || !fails { 6 } else { 1 };
            let (for_tuning, for_measuring) = budget(name, is_costly);
            let is_tuned = fails && !(is_costly && is_reserve);
            let Some(form) = tuner.tune(first, &mutator, if is_tuned { work(for_tuning) } else { 0 }) else {
                continue;
            };
            if !(tuning.watch)(tuner.runs) {
                break;
            }
            let samples = tuner.sample(&form, work(for_measuring));
            if !fails && let Some(failed) = failure(ground, &form, name, &samples) {
                return Ok(Renewed::Fails(failed));
            }
            if !(tuning.watch)(tuner.runs) {
                break;
            }
            fails_on_all_boots |= (0..BOOTS)
                .all(|boot| samples.iter().any(|it| it.has_failed && it.variant.boot % BOOTS == boot));
            let measured = measured(name, &samples, &run.facts);
            let runs = if form.seeds_with.is_some() && !is_costly {
                WIDE_RUNS
            } else if must_suffice {
                measured.runs_alone()
            } else {
                0
            };
            file.tests.forms.push(Measured { runs, failed: measured.failed.filter(|_| fails), ..measured });
            file.set_form(name, form);
            finished(file.clone(), fails_on_all_boots)
                .text(tuning.plan)
                .iter()
                .for_each(|text| (tuning.save)(text));
        }
        written(&finished(file, fails_on_all_boots), tuning)
    }

    /// Fits the times of its forms to the present code, so that their situation occurs again.
    ///
    /// # Errors
    /// If it occurs at no speed.
    pub fn refit(&self, tuning: &Tuning<'_>) -> Result<Renewed, Problem> {
        let (Some(mut file), ground) = (self.file.clone(), self.ground()?) else {
            return self.make_forms(tuning);
        };
        let mut runner = Runner::new(ground, tuning.jobs);
        let exact = runner.run(&ground.exact);
        let (seed, is_costly) = (work_of_seed(&mut runner, &exact), ground.is_costly());
        let mut tuner = Tuner { runner, symptom: None, seed, runs: 0, watch: tuning.watch };
        // What has made the forms stale may also hide the bug from them.
        if let Some(form) = ground.seeds() {
            let samples = tuner.sample(&form, tuning.effort.of(seed * if is_costly { 60 } else { 300 }));
            if let Some(failed) = failure(ground, &form, FormName::Seeds, &samples) {
                return Ok(Renewed::Fails(failed));
            }
        }
        let mut fitting = Vec::new();
        for it in file.tests.forms.clone() {
            let Some(old) = ground.form(&file, it.form) else { continue };
            let can_change = it.form != FormName::Nearby && old.seeds_with.is_none();
            for &factor in &SLOWER[..if can_change { SLOWER.len() } else { 1 }] {
                let mut form = old.clone();
                form.scale(Default::default(), factor);
                let samples = tuner.sample(&form, tuning.effort.of(seed * if is_costly { 3 } else { 30 }));
                if let Some(failed) = failure(ground, &form, it.form, &samples) {
                    return Ok(Renewed::Fails(failed));
                }
                let occurred = samples.iter().filter(|sample| it.occurs_in(&sample.facts)).count();
                if occurred > 0
                    && occurred * it.measured as usize * 4 >= it.occurred as usize * samples.len() * 3
                {
                    file.set_form(it.form, form);
                    let cost = measured(it.form, &samples, &exact.facts).cost;
                    fitting.push(Measured { cost, ..it });
                    break;
                }
            }
        }
        evidence::choose_runs(&mut fitting, seed, is_costly);
        if evidence::is_fragile(&fitting) || self.has_outdated_premise() {
            let problem =
                Problem::new("", "it no longer fails, and no form of it reaches its situation often enough");
            return Err(problem.help("renew it while the fix is reverted; or delete the file, if the fix has made that situation impossible"));
        }
        // The failures were counted for other times.
        file.tests.forms = fitting.into_iter().map(|it| Measured { failed: None, ..it }).collect();
        file.follows = file.follows.map(|old| ground.scenario().map_or(old, settings::checksums));
        written(&file, tuning)
    }

    fn ground(&self) -> Result<&Ground, Problem> {
        self.ground.as_ref().ok_or_else(|| {
            Problem::new("checks", "only a plan that names the one check of its failure can have forms")
        })
    }
}

fn written(file: &KeptFile, tuning: &Tuning<'_>) -> Result<Renewed, Problem> {
    let (text, forms) =
        (file.text(tuning.plan).map_err(|it| Problem::new("", it.to_string()))?, &file.tests.forms);
    if let Some(name) = file.experiment() {
        let forecast = format!("nothing, because tests run the experiment `{name}` of the present stack");
        return Ok(Renewed::Written(Written { text, forecast, is_fragile: false, needs_scenario: false }));
    }
    Ok(Renewed::Written(Written {
        text,
        forecast: evidence::forecast(forms),
        is_fragile: evidence::is_fragile(forms),
        needs_scenario: forms.is_empty() && file.origin.is_none(),
    }))
}

fn is_good(it: &Measured, seed: u64, is_costly: bool) -> bool {
    let (failed, runs) = (u64::from(it.failed.unwrap_or(0)), u64::from(it.measured));
    if is_costly { failed * 2 >= runs } else { runs * it.cost <= failed * seed * 2 }
}

fn failure(ground: &Ground, form: &Form, name: FormName, samples: &[Sample]) -> Option<FailedRun> {
    let (run, sample) = (0..).zip(samples).find(|(_, it)| it.has_failed)?;
    Some(FailedRun::new(ground.draw(form, sample.variant).ok()?, name, run))
}

/// The exact run with its points. The kernel records them for a plan that has `names`.
fn observe(runner: &mut Runner<'_>) -> Outcome {
    let exact = &runner.ground.exact;
    let mut plan = runner.ground.plan().clone();
    plan.names.insert("unused".to_owned(), NodeChoice::default());
    runner.run(&checked(exact, plan).unwrap_or_else(|_| exact.clone()))
}

/// Whether the known failures of the scenario accept the exact run.
fn is_listed(ground: &Ground) -> bool {
    let Some(known) = ground
        .scenario
        .as_ref()
        .map(|it| &it.setup.known)
        .filter(|all| all.iter().any(|it| it.check == ground.check))
    else {
        return false;
    };
    let (mut trial, mut runner) = (ground.exact.clone(), Runner::new(ground, 1));
    trial.setup.known = known.clone();
    runner.run(&trial).symptom.is_none() && runner.run(&ground.exact).symptom.is_some()
}

fn work_of_seed(runner: &mut Runner<'_>, exact: &Outcome) -> u64 {
    let Some(scenario) = runner.ground.scenario.as_ref().filter(|_| !runner.ground.is_costly()) else {
        return exact.work * if runner.ground.is_costly() { 1 } else { 8 };
    };
    // A seed of fixed code runs to its end.
    let work = |seed| {
        let trial = scenario.supported(scenario.draw(&scenario.source, Seed(seed)).ok()?).ok()?;
        let trial = trial.correct_version().ok()?.unwrap_or(trial).checked_by(Some(Vec::new()));
        Some(runner.run(&trial).work)
    };
    ((0..SEEDS).filter_map(work).sum::<u64>() / SEEDS).max(exact.work)
}
