//! Which checks are assertions of the user.
//!
//! A built-in check knows what each fault excuses, so it holds in every plan. An assertion may hold only under the faults that its scenario
//! writes: "the old leader acknowledges nothing" is false unless that leader is cut off.

use stormglass_core::check_facts::{Assertions, CheckFacts};
use stormglass_subject::judge::{AVAILABILITY, RECOVERS, WITHIN_BOUNDS};

use super::Trial;
use crate::names::{ABORT, PANIC};

impl Trial {
    /// Whether this check is an assertion of the user, whatever faults or planted bug the plan has. The monitors of the shipped systems
    /// count too, because these are written like any other system.
    pub(crate) fn is_assertion(&self, check: &str) -> bool {
        if [PANIC, ABORT, stormglass_plan::change::CHECK, stormglass_plan::script::CHECK].contains(&check) {
            return true;
        }
        let subject = &self.setup.subject;
        let is_own = subject.checks().iter().any(|info| info.name == check)
            && ![RECOVERS.name, AVAILABILITY.name, WITHIN_BOUNDS.name, "vacuity"].contains(&check);
        match CheckFacts::of(self.system.facts()).assertions {
            Assertions::AllButJudges => is_own && !subject.judges.contains(&check),
            Assertions::AllBut(built_in) => is_own && !built_in.contains(&check),
            Assertions::Only(names) => names.contains(&check) || subject.further_assertions.contains(&check),
        }
    }
}
