//! The former names of renamed items. They keep older programs compiling.

#![allow(missing_docs, deprecated, reason = "each deprecation names the item that has the documentation")]

use stormglass_plan::problem::Problem;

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
