//! The former names of renamed items. They keep older programs compiling.

#![allow(missing_docs, deprecated, reason = "each deprecation names the item that has the documentation")]

use stormglass_explore::shrink::Effort;
use stormglass_explore::{Case, Registry, Report};
use stormglass_plan::problem::Problem;
use stormglass_plan::scenario::Scenario;

use crate::exit::UsageError;

pub(crate) mod root {

    #[deprecated(note = "use `start_watchdog`")]
    pub fn keep_vigil() {
        crate::start_watchdog();
    }
}

impl crate::library::Loaded {
    #[deprecated(note = "use `error`")]
    pub fn mistake(&self, problem: &Problem) -> UsageError {
        self.error(problem)
    }
}

pub struct PlainTest(stormglass_console::plain_test::PlainTest);

impl PlainTest {
    pub fn new(registry: &Registry, scenario: &Scenario) -> PlainTest {
        PlainTest(stormglass_console::plain_test::PlainTest::new(registry, scenario))
    }

    pub fn execute(self, command: &str) -> Option<Result<(), String>> {
        self.0.execute(command, crate::plain_test::execute)
    }

    pub fn run_kept(&self) -> Result<(), String> {
        self.0.run_kept()
    }

    pub fn explain(&self, scenario: &Scenario, case: &dyn Case, report: &Report, effort: Effort) -> String {
        self.0.explain(scenario, case, report, effort)
    }
}
