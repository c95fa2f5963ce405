//! What tests get from the command line: every subcommand, and the checks of alerts.

use std::ffi::OsString;
use std::io;

use stormglass_core::finding::UNTESTED;
use stormglass_explore::report::ALERTS;
use stormglass_explore::{Case, Registry};
use stormglass_plan::scenario::Scenario;
use stormglass_runner::alerts::{AlertCheck, needs_promtool};
use stormglass_runner::plain_test::{PlainTest, reject_orphans};
use stormglass_runner::test_sweep::{Found, TestSweep, seeds_to_run};

use crate::exit::{ExitStatus, UsageError};
use crate::{App, Library, kept};

/// Looks for kept plans that neither the scenarios of this command nor any plain test runs.
///
/// # Errors
/// If there are any.
pub fn reject_unused_plans(app: &App) -> Result<(), String> {
    kept::reject_misplaced(app).and_then(|()| reject_orphans())
}

/// Executes any command for the scenario of a test, and prints its output.
///
/// # Errors
/// If the input is invalid.
pub fn execute(test: &PlainTest, words: Vec<String>) -> Result<ExitStatus, UsageError> {
    let app = App::new(test.registry.clone(), Library::of_test(test.scenario.clone(), test.kept.clone()));
    execute_in_test(app, test.caller.words(), words)
}

/// Executes a command inside the test that the command line `test` starts, and prints its output.
///
/// # Errors
/// If the input is invalid.
pub fn execute_in_test(app: App, test: &str, words: Vec<String>) -> Result<ExitStatus, UsageError> {
    let arguments = ["stormglass".to_owned()].into_iter().chain(words).map(OsString::from).collect();
    app.in_test(test.to_owned()).parse_and_execute(arguments, &mut io::stdout())
}

/// As [`TestSweep::judge`], with these checks of alerts. A scenario that tests only alerts which cannot be checked does not run.
///
/// # Errors
/// As [`TestSweep::judge`].
pub fn judge(
    sweep: TestSweep<'_>,
    scenario: &Scenario,
    alerts: Option<&AlertCheck>,
) -> Result<Option<Found>, String> {
    judge_first(sweep, scenario, alerts, u64::MAX)
}

/// As [`judge`]. A scenario that must pass ends after `enough` seeds, or later as soon as it is fully checked.
///
/// # Errors
/// As [`judge`].
pub fn judge_first(
    sweep: TestSweep<'_>,
    scenario: &Scenario,
    alerts: Option<&AlertCheck>,
    enough: u64,
) -> Result<Option<Found>, String> {
    if needs_promtool(scenario) && unchecked_alerts(scenario, sweep.registry).is_some() {
        return Ok(None);
    }
    // A test of its own fails or is ignored for these alerts.
    let unchecked =
        unchecked_alerts(scenario, sweep.registry).map(|why| scenario.clone().accept(UNTESTED, ALERTS, &why));
    let scenario = unchecked.as_ref().unwrap_or(scenario);
    let extend = |case: Case, scenario: &Scenario| match alerts {
        Some(alerts) => alerts.clone().sampling(case, scenario),
        None => case,
    };
    TestSweep { extend: &extend, ..sweep }.judge_first(scenario, enough)
}

/// Why the alerts of a valid scenario are not checked, if they are not.
#[must_use]
pub fn unchecked_alerts(scenario: &Scenario, registry: &Registry) -> Option<String> {
    scenario.alerts.as_ref()?;
    let engine = registry.get(&scenario.system)?.case(scenario).ok()?.engine();
    let why = AlertCheck::why_unchecked(scenario, engine, &seeds_to_run(scenario).ok()?)?;
    Some(format!("alerts NOT CHECKED: {why}"))
}
