//! What a system states about its checks, so that the minimizer needs no list of their names.

use crate::facts::Facts;

/// The checks that a correct system would violate too if a smaller plan gave it less time, or other faults.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct CheckFacts {
    /// They report a lack of service.
    pub about_service: &'static [&'static str],
    /// They give the system the settle phase to deliver something.
    pub due_after_settling: &'static [&'static str],
    /// The user has written them, perhaps for certain faults only.
    pub assertions: Assertions,
}

/// Which of the checks that a system brings are assertions of its user.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Assertions {
    /// All but the judges of histories.
    #[default]
    AllButJudges,
    AllBut(&'static [&'static str]),
    Only(&'static [&'static str]),
}

impl CheckFacts {
    pub const NONE: CheckFacts =
        CheckFacts { about_service: &[], due_after_settling: &[], assertions: Assertions::AllButJudges };

    #[must_use]
    pub const fn of(facts: Facts) -> CheckFacts {
        facts.checks
    }
}
