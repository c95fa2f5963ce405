//! How much a check has judged in a run, and how much it has excused.
//!
//! A check that passes may have had nothing to judge. Reports show these counts, and never show such a check as passed.

use crate::counts::Counts;

/// The cases of one check in one run.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Coverage {
    /// What a case is, in the plural: `failovers`.
    pub of: &'static str,
    /// The cases in which the check would have found a violation.
    pub judged: u64,
    /// The cases that it let pass, because the system promises nothing about them.
    pub excused: u64,
}

impl Coverage {
    /// The cases of a monitor that does not count its own: all events of the system.
    pub const EVENTS: &str = "events";

    /// What the kernel counts under the name [`Coverage::NEMESIS`]: how often a node took a new role after the first fault.
    #[doc(hidden)]
    pub const ROLE_CHANGES: &str = "role changes";
    /// The name of counts that are about the faults, and belong to no check.
    #[doc(hidden)]
    pub const NEMESIS: &str = "nemesis";

    /// These numbers of cases. `of` says what a case is, in the plural.
    #[must_use]
    pub const fn new(of: &'static str, judged: u64, excused: u64) -> Coverage {
        Coverage { of, judged, excused }
    }

    /// Counts one case as judged or as excused, and returns `is_judged`.
    pub const fn count(&mut self, is_judged: bool) -> bool {
        self.judged += is_judged as u64;
        self.excused += !is_judged as u64;
        is_judged
    }

    /// The cases of both.
    #[must_use]
    pub const fn plus(self, other: Coverage) -> Coverage {
        Coverage::new(self.of, self.judged + other.judged, self.excused + other.excused)
    }

    /// The same cases, of which at most `judged` stay judged. The others are excused.
    #[must_use]
    pub fn judged_at_most(self, judged: u64) -> Coverage {
        let excused = self.judged.saturating_sub(judged);
        Coverage::new(self.of, self.judged - excused, self.excused + excused)
    }

    /// Adds the cases of a check to the counts of a run.
    pub fn add_to(self, check: &str, counts: &mut Counts) {
        counts.cases.push((check.to_owned(), self));
    }
}

/// No cases, of the kind `cases`.
impl Default for Coverage {
    fn default() -> Coverage {
        Coverage::new("cases", 0, 0)
    }
}
