//! Repeats the seed that found a planted bug without that bug. If it fails again, the failure has another cause.

use stormglass_core::random::Seed;
use stormglass_explore::Report;
use stormglass_plan::scenario::{Expect, Scenario};
use stormglass_report::{Failure, failure_page};
use stormglass_runner::single_run::diagnosed;

use crate::app::App;
use crate::exit::UsageError;
use crate::side_failure::{Cause, SideFailure};
use crate::stop;
use crate::sweep_report::SweepResult;

/// The run of this seed without the planted bug of the scenario, if it has one and that run violates a check.
///
/// # Errors
/// If the scenario is invalid without the bug.
pub(crate) fn failure(app: &App, scenario: &Scenario, seed: Seed) -> Result<Option<Report>, UsageError> {
    if scenario.bug.is_none() {
        return Ok(None);
    }
    let correct = Scenario { bug: None, expect: Expect::Ok, ..scenario.clone() };
    let run = app.system(&scenario.system)?.case(&correct).and_then(|case| diagnosed(&case, seed));
    let report =
        run.map_err(|problem| UsageError::new(format!("`{}` without its bug: {problem}", scenario.name)))?;
    Ok(Some(report).filter(|report| report.verdict.violation().is_some()))
}

/// The failures of the correct versions of all sweeps that found their planted bug. Each is named `correct/SCENARIO`.
///
/// # Errors
/// As [`failure`].
pub(crate) fn failures(app: &App, results: &[SweepResult]) -> Result<Vec<SideFailure>, UsageError> {
    let mut failures = Vec::new();
    for SweepResult { scenario, called, file, tally, .. } in
        results.iter().take_while(|_| !stop::is_overdue())
    {
        let Some(seed) = tally.found.as_ref().map(|found| found.seed) else { continue };
        let Some(report) = failure(app, scenario, seed)? else { continue };
        let correct = Scenario::named(format!("correct/{}", scenario.name)).system(&scenario.system).about(
            "This seed also fails without the planted bug, so it does not show the bug. `replay` runs it with the bug.",
        );
        let replay = app.line(&format!("replay {called} --seed {seed}"));
        let page = failure_page(&Failure::new(&correct, &report, &replay));
        let violation = report.verdict.violation().expect("a failure has a violation").clone();
        failures.push(SideFailure::new(Cause::CorrectVersion, correct, seed, violation).shown(
            page,
            file.clone(),
            replay,
        ));
    }
    Ok(failures)
}
