//! Runs each scenario as a test, with `cargo test` or nextest.
//!
//! Kept plans run first. If a scenario has a planted bug, its runs must find the bug, and the correct version must pass the same seeds. A
//! failing scenario prints its verdict at once. After the last test, one failure of each kind is shown minimized.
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
//! If the alerts of a scenario cannot be checked, it has a second test, `NAME::alerts`. That fails if `promtool` is missing, and is ignored if the seeds or the engine
//! leave the alerts out. A file that looks like a scenario but cannot run is a failing test too.

use std::io::Write;
use std::process::ExitCode;
use std::sync::Arc;

use libtest_mimic::{Arguments, Failed, FormatSetting, Trial};
use stormglass_cli::plain_test::{execute_in_test, judge_first, reject_unused_plans, unchecked_alerts};
use stormglass_cli::{App, Library};
use stormglass_explore::Registry;
use stormglass_plan::scenario::Scenario;
use stormglass_runner::alerts::INSTALL;
use stormglass_runner::alerts::needs_promtool;
use stormglass_runner::exit::INVALID_INPUT;
use stormglass_runner::invocation::{TEST_ARGUMENTS, of_test, of_tested_package};
use stormglass_runner::output::notice;
use stormglass_runner::plan_file;
use stormglass_runner::test_sweep::{TestSweep, effort};

mod failures;
mod found;
mod runner;

use failures::Failures;
pub use stormglass_sim::testing::check;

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
pub fn main(registry: fn() -> Registry, library: fn() -> Library) -> ExitCode {
    run(registry, library, |_| u64::MAX, true)
}

/// How many of its seeds are enough for a scenario that must pass.
type Seeds = fn(&Scenario) -> u64;

/// As [`main`], but a scenario that must pass ends after this number of `seeds`, or later as soon as it is fully checked. With zero seeds, its test
/// is ignored, and so is that of alerts without `promtool`.
#[doc(hidden)]
pub fn first_seeds(
    registry: fn() -> Registry,
    library: fn() -> Library,
    seeds: fn(&Scenario) -> u64,
) -> ExitCode {
    run(registry, library, seeds, false)
}

fn run(
    registry: fn() -> Registry,
    library: fn() -> Library,
    seeds: Seeds,
    demands_promtool: bool,
) -> ExitCode {
    stormglass_cli::start_watchdog();
    let arguments = Arguments::from_args();
    if !arguments.list
        && let Some(code) = execute_command(App::new(registry(), library()))
    {
        return code;
    }
    let failures = Arc::new(Failures::default());
    let trials = match library().names() {
        Ok(names) => {
            let scenarios = names
                .into_iter()
                .flat_map(|name| trials(name, (registry, library), (seeds, demands_promtool), &failures));
            let left_out = library()
                .left_out()
                .into_iter()
                .map(|file| failing(file.name().to_owned(), file.to_string()));
            let unused = reject_unused_plans(&App::new(registry(), library()))
                .err()
                .map(|why| failing("kept".to_owned(), why));
            kept(registry, library).into_iter().chain(scenarios).chain(left_out).chain(unused).collect()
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

/// Executes the command of the environment, if it names a saved plan of one of these systems.
fn execute_command(app: App) -> Option<ExitCode> {
    let words = shlex::split(&std::env::var(TEST_ARGUMENTS).ok()?)?;
    let mut plans = words.iter().filter_map(|word| plan_file::open(word).ok()?);
    plans.find(|plan| plan.plan_head(&app.registry.names()).is_ok())?;
    let result = execute_in_test(app, &of_test(None), words).inspect_err(|error| notice(&error.to_string()));
    Some(result.map_or(INVALID_INPUT.into(), ExitCode::from))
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

type Sources = (fn() -> Registry, fn() -> Library);

/// The tests of a scenario. What cannot run is ignored from the start, because nextest reads that only from the list of tests.
fn trials(
    name: String,
    (registry, library): Sources,
    (seeds, demands_promtool): (Seeds, bool),
    failures: &Arc<Failures>,
) -> Vec<Trial> {
    // The test of an invalid scenario reports the error.
    let scenario = library().load(&name, &registry()).ok().map(|loaded| loaded.scenario);
    if scenario.as_ref().map(seeds) == Some(0) {
        return vec![trial(name, registry, library, |_| u64::MAX, failures.clone()).with_ignored_flag(true)];
    }
    let ignored = |name, why: String| {
        let is_error = demands_promtool && why.ends_with(INSTALL);
        failing(name, why).with_ignored_flag(!is_error)
    };
    match scenario.and_then(|scenario| Some((unchecked_alerts(&scenario, &registry())?, scenario))) {
        Some((why, scenario)) if needs_promtool(&scenario) => vec![ignored(name, why)],
        Some((why, _)) => {
            vec![
                ignored(format!("{name}::alerts"), why),
                trial(name, registry, library, seeds, failures.clone()),
            ]
        }
        None => vec![trial(name, registry, library, seeds, failures.clone())],
    }
}

/// A test that cannot run, and fails with the reason.
fn failing(name: String, reason: String) -> Trial {
    Trial::test(name, move || Err(reason.into()))
}

fn trial(
    name: String,
    registry: fn() -> Registry,
    library: fn() -> Library,
    seeds: Seeds,
    failures: Arc<Failures>,
) -> Trial {
    Trial::test(name.clone(), move || {
        let app = App::new(registry(), library());
        let loaded = app.library.load(&name, &app.registry).map_err(|error| error.to_string())?;
        // This reports errors with their place in the file.
        drop(loaded.case(&app.registry).map_err(|error| error.to_string())?);
        let sweep = TestSweep {
            registry: &app.registry,
            extend: &|case, _| case,
            replay: &found::replay,
            notes: &|_| Vec::new(),
            is_built: false,
        };
        match judge_first(sweep, &loaded.scenario, loaded.alerts()?.as_ref(), seeds(&loaded.scenario))? {
            None => Ok(()),
            Some(found) => Err(Failed::from(failures.add(&name, found))),
        }
    })
}
