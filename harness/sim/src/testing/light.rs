//! Tests without the command line.

use stormglass_console::plain_test::Execute;
use stormglass_console::test_sweep::{Found, TestSweep};
use stormglass_plan::scenario::Scenario;

pub(super) const EXECUTE: Execute = stormglass_console::plain_test::execute_basic;

pub(super) fn judge(sweep: TestSweep<'_>, scenario: &Scenario) -> Result<Option<Found>, String> {
    if scenario.alerts.is_some() {
        let name = &scenario.name;
        return Err(format!(
            "scenario `{name}`: alerts NOT CHECKED: depend on `stormglass` instead of `stormglass-sim`"
        ));
    }
    sweep.judge(scenario)
}
