//! Runs the seeds of a scenario as a test, with the settings of the environment.

use std::env::VarError;
use std::ops::{ControlFlow, Range};
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Instant;

use stormglass_core::finding::Note;
use stormglass_core::random::Seed;
use stormglass_core::time::Duration;
use stormglass_core::verdict::Violation;
use stormglass_explore::known_entry::Target;
use stormglass_explore::shrink::Effort;
use stormglass_explore::{Case, Registry, Report, Searching, Sweep, with_timeline};
use stormglass_plan::problem::Problem;
use stormglass_plan::scenario::{Expect, Scenario};
use stormglass_report::findings::Findings;
use stormglass_report::needs::beyond_promise;
use stormglass_report::result::{Outcome, Tally};
use stormglass_report::totals::Seen;

use crate::minimizing::announcement;
use crate::output::{self, announce, notice};
use crate::plain_test::{as_invalid, in_rust, is_invalid};
use crate::progress::SweepProgress;
use crate::seeds::seeds;
use crate::surveying::{Extent, Surveying, accept_cut};
use crate::sweeping::{Sweeping, Until};

/// A test shows this many findings that leave its verdict alone.
const MOST_SHOWN: usize = 20;
/// This variable limits the real time of each sweep.
const TIME: &str = "STORMGLASS_TIME";

/// Adds checks to the case of a scenario.
pub type Extend<'t> = &'t dyn Fn(Case, &Scenario) -> Case;

/// What differs between the kinds of tests.
#[derive(Clone, Copy)]
pub struct TestSweep<'t> {
    /// The systems.
    pub registry: &'t Registry,
    /// Adds checks to the case of a scenario, such as those of its alerts.
    pub extend: Extend<'t>,
    /// The command that replays a seed of a scenario.
    pub replay: &'t dyn Fn(&Scenario, &Report) -> String,
    /// What the test knows about all runs together, once they have ended.
    pub notes: &'t dyn Fn(&Tally) -> Vec<Note>,
    /// Whether the scenario is built in Rust, and has no file.
    pub is_built: bool,
}

/// A run with an unexpected result.
pub struct Found {
    /// It lacks the planted bug if the correct version has failed.
    pub scenario: Scenario,
    /// With its timeline.
    pub report: Report,
    /// The number of seeds that were run.
    pub seeds: u64,
}

impl TestSweep<'_> {
    /// The first run with an unexpected result, which is printed as soon as it is found. A planted bug is only found if the correct version passes the same seeds. Otherwise the
    /// scenario fails for another reason.
    ///
    /// # Errors
    /// If the scenario or an environment variable is invalid, or the planted bug is not found.
    pub fn judge(&self, scenario: &Scenario) -> Result<Option<Found>, String> {
        self.judge_first(scenario, u64::MAX)
    }

    /// A scenario that must pass ends after `enough` seeds, or later as soon as it is fully checked.
    ///
    /// # Errors
    /// As [`TestSweep::judge`].
    pub fn judge_first(&self, scenario: &Scenario, enough: u64) -> Result<Option<Found>, String> {
        effort()?;
        let range = seeds_to_run(scenario)?;
        let mut tally = self.swept(scenario, range.clone(), enough)?;
        for note in (self.notes)(&tally) {
            tally.totals.add_note(note, Seen::default());
        }
        let findings = match Target::of(&scenario.name, &scenario.system, &scenario.params) {
            Target::Scenario if self.is_built => Findings::of(scenario, &tally).written_in(Target::Builder),
            _ => Findings::of(scenario, &tally),
        };
        let found = |scenario: &Scenario, report: Option<&Report>, seeds: u64| {
            let report = report.expect("an outcome that is not ok has its report").clone();
            if report.verdict.violation().is_some() {
                let text = announcement(&scenario.name, &report, &(self.replay)(scenario, &report));
                announce(&if is_invalid(&report.verdict) { as_invalid(&text) } else { text });
            }
            let case = self.registry.get(&scenario.system).and_then(|subject| subject.case(scenario).ok());
            let report = case.map_or_else(|| report.clone(), |case| with_timeline(&case, report.clone()));
            Ok(Some(Found { scenario: scenario.clone(), report, seeds }))
        };
        for group in beyond_promise(&tally.totals) {
            let first = Report::without_result(group.first.seed, Violation::new(&group.first.check, ""));
            notice(&group.page(
                &scenario.name,
                &format!("remove `promises`, and run {}", (self.replay)(scenario, &first)),
            ));
        }
        match tally.outcome(scenario) {
            Outcome::Ok | Outcome::Unknown if tally.first_unknown.is_none() => {
                // One seed is a replay, which needs no evidence for the claims of a whole sweep.
                let is_replay = variable("STORMGLASS_SEED")?.is_some();
                if findings.iter().any(|it| it.is_reason() && (!is_replay || it.first_seed.is_some())) {
                    return Err(findings.text(MOST_SHOWN));
                }
                // Unlike `eprintln!`, this is visible although the test passes.
                for finding in findings.iter().filter(|it| it.check != "checks").take(MOST_SHOWN) {
                    let word =
                        if finding.is_reason() { "this run lacks evidence" } else { finding.class.word() };
                    notice(&format!("{word}: {}: {}", scenario.name, worded(scenario, finding.line())));
                }
                Ok(None)
            }
            Outcome::Violated => found(scenario, tally.first_violation(), range.end - range.start),
            Outcome::Ok | Outcome::Unknown => {
                found(scenario, tally.first_unknown.as_ref(), range.end - range.start)
            }
            Outcome::NotFound => Err(not_found(scenario, &tally)),
            Outcome::Found
                if scenario.expect == Expect::Violated
                    && tally.found.as_ref().is_some_and(|it| is_invalid(&it.verdict)) =>
            {
                found(scenario, tally.found.as_ref(), tally.runs)
            }
            // The scenario is outside of what the system promises.
            Outcome::Found if scenario.bug.is_none() => {
                // Any panic counts, also one of a mistake in the test.
                let found = tally.found.iter().filter_map(|report| report.verdict.violation());
                for panic in found.filter(|violation| violation.check == "panic") {
                    notice(&format!("note: {}: as expected, {}", scenario.name, panic.summary));
                }
                Ok(None)
            }
            Outcome::Found => {
                let correct = Scenario { bug: None, expect: Expect::Ok, ..scenario.clone() };
                let tally = self.swept(&correct, range.start..range.start + tally.runs, u64::MAX)?;
                match tally.outcome(&correct) {
                    Outcome::Violated => found(&correct, tally.first_violation(), tally.runs),
                    _ => Ok(None),
                }
            }
        }
    }

    /// Runs the seeds until the result is certain.
    fn swept(&self, scenario: &Scenario, seeds: Range<u64>, enough: u64) -> Result<Tally, String> {
        let is_over = limit_of_time()?;
        let subject = self.registry.get(&scenario.system);
        let subject = subject.ok_or_else(|| format!("no system `{}` is registered", scenario.system))?;
        let wrong = |problem: Problem| format!("scenario `{}`: {problem}", scenario.name);
        let case = (self.extend)(subject.case(scenario).map_err(wrong)?, scenario);
        let is_named = variable("STORMGLASS_SEED")?.is_some();
        let case = case
            .searching(Seed(seeds.start), if is_named { Searching::Never } else { Searching::ForPrograms });
        let (mut tally, mut progress) = (Tally::default(), SweepProgress::new(seeds.end - seeds.start));
        let checked_after = (scenario.expect.is_ok() && enough < seeds.end - seeds.start).then_some(enough);
        // Tests run in parallel, so each uses one core.
        let sweep = Sweep { seeds, jobs: 1 };
        if scenario.expect.is_ok() && checked_after.is_none() {
            progress.estimate(&sweep, case.is_costly());
        }
        let (count, is_cut) = (sweep.seeds.end - sweep.seeds.start, AtomicBool::new(false));
        let mut show = |tally: &mut Tally| {
            progress.show(&scenario.name, tally);
            is_cut.store(tally.runs > 0 && is_over(), Ordering::Relaxed);
            if is_cut.load(Ordering::Relaxed) { ControlFlow::Break(()) } else { ControlFlow::Continue(()) }
        };
        let mut surveyed = None;
        if let Some(extent) = Extent::beside_storms(scenario, &case, sweep.seeds.end - sweep.seeds.start)
            .filter(|_| variable("STORMGLASS_SEED") == Ok(None))
        {
            let surveying =
                Surveying { name: &scenario.name, case: &case, extent, jobs: 1, stop: Some(&is_cut) };
            let mut each = |_: &_, report| {
                tally.add(report, &scenario.expect);
                is_cut.store(is_over(), Ordering::Relaxed);
            };
            surveyed = surveying.run(&mut each).map_err(wrong)?;
            tally.skipped = surveyed.as_ref().map_or(0, |it| (it.planned - it.experiments.len()) as u64);
        }
        let (until, experiments) = (Until { found: true, violated: true, checked_after }, tally.runs);
        if !is_cut.load(Ordering::Relaxed) {
            Sweeping::new(scenario, &case, sweep, until).run(&mut tally, &mut show).map_err(wrong)?;
        }
        if is_cut.load(Ordering::Relaxed) && tally.violated == 0 {
            tally.skipped += count - (tally.runs - experiments);
            // The seed in progress was dropped, and may have failed.
            let left_out = accept_cut(scenario, &mut tally, surveyed.as_mut(), false);
            left_out.into_iter().for_each(|text| notice(&format!("note: {}: {text}", scenario.name)));
        }
        advise(scenario, &case.remarks());
        Ok(tally)
    }
}

/// The message for a sweep that lacks the expected violation. It names the first other one.
fn not_found(scenario: &Scenario, tally: &Tally) -> String {
    let missing = match (&scenario.bug, &scenario.expect) {
        (Some(bug), _) => format!("the planted bug `{bug}` was not found"),
        (None, Expect::ViolatedBy(checks)) => format!("no run violated `{}`", checks.join("` or `")),
        (None, _) => "there was no violation, where one was expected,".to_owned(),
    };
    let other = tally.first_violation().and_then(|report| {
        let violation = report.verdict.violation()?;
        Some(format!("; seed {} violated `{}`: {}", report.seed, violation.check, violation.summary))
    });
    format!("{}: {missing} in {} seeds{}", scenario.name, tally.runs, other.unwrap_or_default())
}

/// Unlike `eprintln!`, this is visible although the test passes.
pub fn advise(scenario: &Scenario, advice: &[String]) {
    output::advise(&scenario.name, &Vec::from_iter(advice.iter().map(|it| worded(scenario, it.clone()))));
}

/// A message in the terms of the test that has this scenario.
#[must_use]
pub fn worded(scenario: &Scenario, text: String) -> String {
    let is_plain = Target::of(&scenario.name, &scenario.system, &scenario.params) == Target::Test;
    if is_plain { in_rust(&text) } else { text }
}

/// The seeds to run, from the environment or the scenario.
///
/// # Errors
/// If a variable is invalid.
pub fn seeds_to_run(scenario: &Scenario) -> Result<Range<u64>, String> {
    if let Some(text) = variable("STORMGLASS_SEED")? {
        return seeds(&format!("{text}..={text}")).map_err(|error| format!("STORMGLASS_SEED: {error}"));
    }
    match variable("STORMGLASS_SEEDS")? {
        Some(text) => seeds(&text).map_err(|error| format!("STORMGLASS_SEEDS: {error}")),
        None => Ok(scenario.seed_range()),
    }
}

/// How much work goes into minimizing, from the environment or the default.
///
/// # Errors
/// If the variable is invalid.
pub fn effort() -> Result<Effort, String> {
    let text = variable("STORMGLASS_EFFORT")?;
    let effort =
        text.map(|text| text.parse::<Effort>().map_err(|error| format!("STORMGLASS_EFFORT: {error}")));
    effort.unwrap_or(Ok(Effort::DEFAULT))
}

/// Begins the time that the environment gives a sweep. The function tells whether it is over.
#[allow(clippy::disallowed_methods, reason = "people wait in real time")]
fn limit_of_time() -> Result<impl Fn() -> bool, String> {
    let limit =
        variable(TIME)?.map(|text| text.parse::<Duration>().map_err(|error| format!("{TIME}: {error}")));
    let (limit, began) = (limit.transpose()?, Instant::now());
    Ok(move || limit.is_some_and(|it| began.elapsed().as_nanos() >= it.as_nanos().into()))
}

/// The value of an environment variable, if it is set.
///
/// # Errors
/// If it is not Unicode.
pub fn variable(name: &str) -> Result<Option<String>, String> {
    match std::env::var(name) {
        Ok(text) => Ok(Some(text)),
        Err(VarError::NotPresent) => Ok(None),
        Err(error) => Err(format!("{name}: {error}")),
    }
}
