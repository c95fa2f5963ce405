//! Runs each scenario as a test, with `cargo test` or nextest.
//!
//! Kept plans run first. If a scenario has a planted bug, its runs must find the bug, and the correct version must pass the same seeds. A
//! failing scenario prints its first failure. After the last test, one failure of each kind is shown minimized.
//!
//! Environment variables change the runs:
//!
//! | variable | examples | meaning |
//! |---|---|---|
//! | `STORMGLASS_SEEDS` | `500`, `100..200` | the seeds to run |
//! | `STORMGLASS_SEED` | `117` | runs one seed |
//! | `STORMGLASS_EFFORT` | `more`, `2` | how much work goes into minimizing |
//! | `STORMGLASS_ARGS` | `replay ping --seed 3 --trace` | a command that [`check`] executes instead of the seeds |
//! | `STORMGLASS_PROMTOOL` | `promtool` | the program that tests alerting rules, which must then exist |
//!
//! If the alerts of a scenario cannot be checked, for example without `promtool`, it has a second test, `NAME::alerts`, which is listed as
//! ignored. Its other checks run. A file that looks like a scenario but is left out is an ignored test too.

use std::env::VarError;
use std::io::Write;
use std::ops::{ControlFlow, Range};
use std::path::Path;
use std::sync::Arc;

use libtest_mimic::{Arguments, Failed, FormatSetting, Trial};
use stormglass_alerts::{AlertCheck, needs_promtool};
use stormglass_cli::args::seeds;
use stormglass_cli::invocation::{TEST_ARGUMENTS, of_tested_package};
use stormglass_cli::plain_test::{PlainTest, is_invalid, warn_about_unused_plans};
use stormglass_cli::{App, Library};
use stormglass_explore::shrink::Effort;
use stormglass_explore::{Registry, Report, Subject, Sweep, unreached_points, with_timeline};
use stormglass_plan::problem::Problem;
use stormglass_plan::scenario::{Expect, Scenario};
use stormglass_report::reach::Reached;
use stormglass_report::{Outcome, Tally};

mod failures;
mod found;
mod runner;

use failures::Failures;
use found::Found;

/// Runs every scenario of `library` as a test. Call this in `main` of a test target with `harness = false`. Each test calls `registry` and
/// `library` again, so tests only share the failures that they find.
///
/// ```no_run
/// use stormglass::{Library, Registry};
///
/// fn main() -> std::process::ExitCode {
///     stormglass::testing::main(Registry::new, || Library::in_folder("scenarios"))
/// }
/// ```
#[must_use]
pub fn main(registry: fn() -> Registry, library: fn() -> Library) -> std::process::ExitCode {
    stormglass_cli::start_watchdog();
    let arguments = Arguments::from_args();
    if !arguments.list {
        warn_about_unused_plans(&App::new(registry(), library()));
    }
    let failures = Arc::new(Failures::default());
    let trials = match library().names() {
        Ok(names) => {
            let scenarios = names.into_iter().flat_map(|name| trials(name, registry, library, &failures));
            let left_out = library()
                .left_out()
                .into_iter()
                .map(|file| ignored(file.name().to_owned(), file.to_string()));
            kept(registry, library).into_iter().chain(scenarios).chain(left_out).collect()
        }
        // Report the error as a failing test, because a test runner may only list the tests now.
        Err(error) => vec![Trial::test("scenarios", move || Err(Failed::from(error.to_string())))],
    };
    let conclusion = runner::run(&arguments, trials);
    // If the results are JSON, standard output must contain nothing else.
    let mut out: Box<dyn Write> = match arguments.format {
        Some(FormatSetting::Json) => Box::new(std::io::stderr()),
        _ => Box::new(std::io::stdout()),
    };
    // If the output is closed, the exit code still reports the result.
    drop(failures.print(&registry(), effort().unwrap_or_default(), &mut out));
    conclusion.exit_code()
}

/// The tests of kept plans. They run first, because they are fast and have failed before.
fn kept(registry: fn() -> Registry, library: fn() -> Library) -> Vec<Trial> {
    let files = match library().kept() {
        Ok(files) => files,
        Err(error) => return vec![Trial::test("kept", move || Err(Failed::from(error.to_string())))],
    };
    let trials = files.into_iter().map(|file| {
        Trial::test(stormglass_cli::kept::name(&library(), &file), move || {
            let app = App::new(registry(), library());
            let app = match of_tested_package() {
                Some(command) => app.called_as(command),
                None => app,
            };
            stormglass_cli::kept::judge(&app, &file).map_err(Failed::from)
        })
    });
    trials.collect()
}

/// The tests of a scenario. What cannot run is ignored from the start, because nextest reads that only from the list of tests.
fn trials(
    name: String,
    registry: fn() -> Registry,
    library: fn() -> Library,
    failures: &Arc<Failures>,
) -> Vec<Trial> {
    // The test of an invalid scenario reports the error.
    let scenario = library().load(&name, &registry()).ok().map(|loaded| loaded.scenario);
    match scenario.and_then(|scenario| Some((unchecked_alerts(&scenario, &registry())?, scenario))) {
        Some((why, scenario)) if needs_promtool(&scenario) => vec![ignored(name, why)],
        Some((why, _)) => {
            vec![ignored(format!("{name}::alerts"), why), trial(name, registry, library, failures.clone())]
        }
        None => vec![trial(name, registry, library, failures.clone())],
    }
}

/// A test that cannot run. It fails with the reason if it is started anyway.
fn ignored(name: String, reason: String) -> Trial {
    Trial::test(name, move || Err(reason.into())).with_ignored_flag(true)
}

fn trial(
    name: String,
    registry: fn() -> Registry,
    library: fn() -> Library,
    failures: Arc<Failures>,
) -> Trial {
    Trial::test(name.clone(), move || {
        let app = App::new(registry(), library());
        let loaded = app.library.load(&name, &app.registry).map_err(|error| error.to_string())?;
        // This reports errors with their place in the file.
        drop(loaded.case(&app.registry).map_err(|error| error.to_string())?);
        match judge(&loaded.scenario, loaded.alerts()?.as_ref(), &app.registry, |_, _| {})? {
            None => Ok(()),
            Some(found) => Err(Failed::from(failures.add(&name, found))),
        }
    })
}

/// Runs a scenario built in Rust, as the body of an ordinary test. Its plans in `snapshots/tests` run first. The plan and the page of a failure
/// are saved in `target/stormglass`.
///
/// # Panics
/// If the scenario is invalid, or its result is not the expected one. The message contains the first failure, minimized. It has the word
/// `VIOLATED` only if a check of the system failed, and `INVALID` if the run left the simulation or did not repeat. It also panics
/// if the scenario has alerts that cannot be checked: mark such a test with `#[ignore]` where `promtool` is missing.
#[track_caller]
pub fn check(registry: &Registry, scenario: &Scenario) {
    if let Err(message) = outcome(registry, scenario.clone()) {
        panic!("{message}");
    }
}

/// Returns the message with which [`check`] fails.
pub(crate) fn outcome(registry: &Registry, mut scenario: Scenario) -> Result<(), String> {
    stormglass_cli::start_watchdog();
    let problems: Vec<String> = scenario.problems().iter().map(ToString::to_string).collect();
    if !problems.is_empty() {
        return Err(format!("scenario `{}` is invalid: {}", scenario.name, problems.join("\n")));
    }
    let as_written = PlainTest::new(registry, &scenario);
    if let Some(result) = variable(TEST_ARGUMENTS)?.and_then(|command| as_written.execute(&command)) {
        return result;
    }
    let subject = registry.get(&scenario.system);
    if let Some(case) = subject.and_then(|subject| subject.case(&scenario).ok()) {
        let faults = scenario.faults.iter().map(|fault| &fault.inject);
        warn_about(&scenario, case.warnings());
        warn_about(&scenario, &unreached_points(&*case, faults, scenario.seed_range()));
    }
    // The warnings of the case include these.
    drop(subject.map(Subject::migrations).unwrap_or_default().apply_to_scenario(&mut scenario));
    let alerts = AlertCheck::of(&scenario, Path::new(""))
        .map_err(|problem| format!("scenario `{}`: {problem}", scenario.name))?;
    let test = PlainTest::new(registry, &scenario);
    if variable("STORMGLASS_SEED")?.is_none() {
        test.run_kept().map_err(|page| format!("\n{page}"))?;
    }
    if let Some(Found { scenario, report, .. }) =
        judge(&scenario, alerts.as_ref(), registry, warn_about_reach)?
    {
        let case =
            subject.and_then(|subject| subject.case(&scenario).ok()).expect("the scenario has just run");
        return Err(format!("\n{}", test.explain(&scenario, &*case, &report, effort()?)));
    }
    unchecked_alerts(&scenario, registry)
        .map_or(Ok(()), |why| Err(format!("scenario `{}`: {why}", scenario.name)))
}

/// Whether the environment replaces the sweep of a test with one seed or a command.
pub(crate) fn is_debugging() -> bool {
    [TEST_ARGUMENTS, "STORMGLASS_SEED"].iter().any(|name| std::env::var_os(name).is_some())
}

/// Unlike `eprintln!`, this is visible although the test passes.
pub(crate) fn warn_about(scenario: &Scenario, warnings: &[String]) {
    for warning in warnings {
        drop(writeln!(std::io::stderr(), "warning: {}: {warning}", scenario.name));
    }
}

/// A plain test has no table of its conditions.
fn warn_about_reach(scenario: &Scenario, tally: &Tally) {
    let reached = Reached::of(scenario, tally);
    warn_about(scenario, &reached.warnings());
    if !reached.never().is_empty() {
        warn_about(scenario, &[format!("no run reached: {}", reached.never().join("; "))]);
    }
}

/// Why the alerts of a valid scenario are not checked, if they are not.
fn unchecked_alerts(scenario: &Scenario, registry: &Registry) -> Option<String> {
    scenario.alerts.as_ref()?;
    let engine = registry.get(&scenario.system)?.case(scenario).ok()?.engine();
    let why = AlertCheck::why_unchecked(scenario, engine, &seeds_to_run(scenario).ok()?)?;
    Some(format!("alerts NOT CHECKED: {why}"))
}

/// The first run with an unexpected result. A planted bug is only found if the correct version passes the same seeds. Otherwise the
/// scenario fails for another reason.
///
/// # Errors
/// If the scenario or an environment variable is invalid, or the planted bug is not found.
fn judge(
    scenario: &Scenario,
    alerts: Option<&AlertCheck>,
    registry: &Registry,
    on_pass: fn(&Scenario, &Tally),
) -> Result<Option<Found>, String> {
    effort()?;
    if needs_promtool(scenario) && unchecked_alerts(scenario, registry).is_some() {
        return Ok(None);
    }
    let range = seeds_to_run(scenario)?;
    let tally = swept(scenario, alerts, registry, range.clone())?;
    let found = |scenario: &Scenario, report: Option<&Report>, seeds: u64| {
        let report = report.expect("an outcome that is not ok has its report").clone();
        let case = registry.get(&scenario.system).and_then(|subject| subject.case(scenario).ok());
        let report = case.map_or_else(|| report.clone(), |case| with_timeline(&*case, report.clone()));
        Ok(Some(Found { scenario: scenario.clone(), report, seeds }))
    };
    match tally.outcome(scenario) {
        Outcome::Ok => {
            on_pass(scenario, &tally);
            let checked = tally.checked();
            let excused = checked
                .all_excused()
                .into_iter()
                .map(|check| format!("{check} was NOT CHECKED: it excused all of its cases"));
            warn_about(scenario, &excused.chain(checked.warnings()).collect::<Vec<_>>());
            Ok(None)
        }
        Outcome::Unknown if tally.first_unknown.is_none() => {
            Err(format!("{}: {}", scenario.name, tally.missing(scenario).unwrap_or_default()))
        }
        Outcome::Violated => found(scenario, tally.first_violation(), range.end - range.start),
        Outcome::Unknown => found(scenario, tally.first_unknown.as_ref(), range.end - range.start),
        Outcome::NotFound => Err(not_found(scenario, &tally)),
        Outcome::Found
            if scenario.expect == Expect::Violated
                && tally.found.as_ref().is_some_and(|it| is_invalid(&it.verdict)) =>
        {
            found(scenario, tally.found.as_ref(), tally.runs)
        }
        // The scenario is outside of what the system promises.
        Outcome::Found if scenario.bug.is_none() => Ok(None),
        Outcome::Found => {
            let correct = Scenario { bug: None, expect: Expect::Ok, ..scenario.clone() };
            let tally = swept(&correct, alerts, registry, range.start..range.start + tally.runs)?;
            match tally.outcome(&correct) {
                Outcome::Violated => found(&correct, tally.first_violation(), tally.runs),
                _ => Ok(None),
            }
        }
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

/// Runs the seeds until the result is certain.
fn swept(
    scenario: &Scenario,
    alerts: Option<&AlertCheck>,
    registry: &Registry,
    seeds: Range<u64>,
) -> Result<Tally, String> {
    let subject = registry.get(&scenario.system);
    let subject = subject.ok_or_else(|| format!("no system `{}` is registered", scenario.system))?;
    let wrong = |problem: Problem| format!("scenario `{}`: {problem}", scenario.name);
    let mut case = subject.case(scenario).map_err(wrong)?;
    if let Some(alerts) = alerts {
        case = alerts.clone().sampling(case, scenario);
    }
    let mut tally = Tally::default();
    // Tests run in parallel, so each uses one core.
    let swept = Sweep { seeds, jobs: 1 }.run(&*case, |report| {
        tally.add(report, &scenario.expect);
        match tally.settled() || (scenario.expect.is_ok() && tally.violated > 0) {
            true => ControlFlow::Break(()),
            false => ControlFlow::Continue(()),
        }
    });
    swept.map_err(wrong)?;
    warn_about(scenario, &case.remarks());
    Ok(tally)
}

/// The seeds to run, from the environment or the scenario.
fn seeds_to_run(scenario: &Scenario) -> Result<Range<u64>, String> {
    if let Some(text) = variable("STORMGLASS_SEED")? {
        return seeds(&format!("{text}..={text}")).map_err(|error| format!("STORMGLASS_SEED: {error}"));
    }
    match variable("STORMGLASS_SEEDS")? {
        Some(text) => seeds(&text).map_err(|error| format!("STORMGLASS_SEEDS: {error}")),
        None => Ok(scenario.seed_range()),
    }
}

/// How much work goes into minimizing, from the environment or the default.
fn effort() -> Result<Effort, String> {
    let text = variable("STORMGLASS_EFFORT")?;
    let effort =
        text.map(|text| text.parse::<Effort>().map_err(|error| format!("STORMGLASS_EFFORT: {error}")));
    effort.unwrap_or(Ok(Effort::DEFAULT))
}

fn variable(name: &str) -> Result<Option<String>, String> {
    match std::env::var(name) {
        Ok(text) => Ok(Some(text)),
        Err(VarError::NotPresent) => Ok(None),
        Err(error) => Err(format!("{name}: {error}")),
    }
}
