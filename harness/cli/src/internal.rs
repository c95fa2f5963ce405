//! What only the crates of Stormglass share. It may change in any release.

use stormglass_alerts::AlertCheck;
use stormglass_console::test_sweep::{Found, TestSweep};
use stormglass_plan::scenario::Scenario;

use crate::App;

/// As [`judge`](crate::plain_test::judge). A scenario that must pass ends after `enough` seeds, or later as soon as it is fully checked.
pub fn judge_first(
    sweep: TestSweep<'_>,
    scenario: &Scenario,
    alerts: Option<&AlertCheck>,
    enough: u64,
) -> Result<Option<Found>, String> {
    crate::plain_test::judge_first(sweep, scenario, alerts, enough)
}

/// The same command, whose tour runs only the storm and a few planted bugs of each system in a family.
#[must_use]
pub fn touring_samples(app: App) -> App {
    App::touring_samples(app)
}
