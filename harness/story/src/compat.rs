//! The released views of a sweep that the list of claims has replaced.

use stormglass_plan::scenario::Scenario;

use crate::claims::{self, Claims};
use crate::coverage::Checked;
use crate::result::Tally;

impl Checked {
    /// What the scenario asks for by name, and did not get: a check that judged nothing, or a fault that never happened.
    #[must_use]
    pub fn missing(&self, scenario: &Scenario) -> Option<String> {
        Claims::of_checked(self, Some(scenario)).missing()
    }

    /// A sentence for each written fault that missed all of its targets, or some because of the budget, and the warnings of the system.
    #[must_use]
    pub fn warnings(&self) -> Vec<String> {
        Claims::of_checked(self, None).warnings()
    }

    /// What a sweep that passed says nothing about, with the reason: the checks that excused everything, the faults that never happened,
    /// and the known failures that did.
    #[must_use]
    pub fn omissions(&self) -> Vec<(&str, &'static str)> {
        let checks = self
            .all_excused()
            .into_iter()
            .map(|check| (check, "was NOT CHECKED: it excused all of its cases"));
        checks
            .chain(
                self.not_injected()
                    .into_iter()
                    .map(|fault| (fault, "was NOT INJECTED: it never had a target")),
            )
            .chain(
                self.known_shown()
                    .into_iter()
                    .map(|name| (name, "has OCCURRED: its check judged nothing after it")),
            )
            .collect()
    }
}

impl Tally {
    /// A sentence for each fault, `buggify` point or other claim that tested less than it seems to.
    #[must_use]
    pub fn warnings(&self, scenario: &Scenario) -> Vec<String> {
        self.claims(scenario).warnings()
    }

    /// The warning for a scenario with random outages, if no run had one.
    #[doc(hidden)]
    pub fn without_outages(&self, scenario: &Scenario) -> Option<String> {
        claims::without_outages(self, scenario)
    }

    /// Names a fault that did nothing.
    #[doc(hidden)]
    #[must_use]
    pub fn never_happened(&self, of: &str) -> Option<String> {
        claims::never_happened(self, of)
    }
}
