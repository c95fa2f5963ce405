//! How much a check has judged in a run, and how much it has excused.
//!
//! A check that passes may have had nothing to judge. Reports show these counts, and never show such a check as passed.

use crate::figure::{Figure, Key};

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

/// Whether a figure counts judged or excused cases.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Counted {
    /// [`Coverage::judged`].
    Judged,
    /// [`Coverage::excused`].
    Excused,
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

    /// Adds the counts of a check to the figures of a run: `recovers: requests judged`, and `recovers: requests excused` unless it is zero.
    pub fn add_to(self, check: &str, figures: &mut Vec<Figure>) {
        let figure =
            |counted, count: u64| Figure::keyed(Key::Cases { check, of: self.of, counted }, count as f64);
        figures.push(figure(Counted::Judged, self.judged));
        figures.extend((self.excused > 0).then(|| figure(Counted::Excused, self.excused)));
    }
}

/// No cases, of the kind `cases`.
impl Default for Coverage {
    fn default() -> Coverage {
        Coverage::new("cases", 0, 0)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn counts_are_read_back_from_their_figures() {
        let mut figures = vec![Figure::count("lost writes", 1.0)];
        Coverage::new("region losses", 5, 1).judged_at_most(3).add_to("rto", &mut figures);
        let read: Vec<_> = figures.iter().map(|it| (it.key(), it.value)).collect();
        let count = |counted, value| (Key::Cases { check: "rto", of: "region losses", counted }, value);
        assert_eq!(
            read,
            [
                (Key::Measurement("lost writes"), 1.0),
                count(Counted::Judged, 3.0),
                count(Counted::Excused, 3.0)
            ]
        );
    }
}
