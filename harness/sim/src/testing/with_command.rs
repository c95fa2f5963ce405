//! Tests with every command, and with the checks of alerts.

use std::path::Path;

use stormglass_cli::plain_test::{self, unchecked_alerts};
use stormglass_plan::scenario::Scenario;
use stormglass_runner::alerts::AlertCheck;
use stormglass_runner::plain_test::Execute;
use stormglass_runner::test_sweep::{Found, TestSweep};

pub(super) const EXECUTE: Execute = plain_test::execute;

pub(super) fn judge(sweep: TestSweep<'_>, scenario: &Scenario) -> Result<Option<Found>, String> {
    let name = &scenario.name;
    let alerts =
        AlertCheck::of(scenario, Path::new("")).map_err(|problem| format!("scenario `{name}`: {problem}"))?;
    match (plain_test::judge(sweep, scenario, alerts.as_ref())?, unchecked_alerts(scenario, sweep.registry)) {
        (None, Some(why)) => Err(format!("scenario `{name}`: {why}")),
        (found, _) => Ok(found),
    }
}
