//! Tests without the command line.

use stormglass_plan::scenario::Scenario;
use stormglass_runner::plain_test::Execute;
use stormglass_runner::test_sweep::{Found, TestSweep};

pub(super) const EXECUTE: Execute = stormglass_runner::plain_test::execute_basic;

pub(super) fn judge(sweep: TestSweep<'_>, scenario: &Scenario) -> Result<Option<Found>, String> {
    if scenario.alerts.is_some() {
        let name = &scenario.name;
        return Err(format!(
            "scenario `{name}`: alerts NOT CHECKED: depend on `stormglass` instead of `stormglass-sim`"
        ));
    }
    sweep.judge(scenario)
}
