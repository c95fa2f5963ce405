//! What a system states about its checks, so that the minimizer needs no list of their names.

use crate::facts::Facts;

/// The checks that a correct system would violate too if a smaller plan gave it less time.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct CheckFacts {
    /// They report a lack of service.
    pub about_service: &'static [&'static str],
    /// They give the system the settle phase to deliver something.
    pub due_after_settling: &'static [&'static str],
}

impl CheckFacts {
    pub const NONE: CheckFacts = CheckFacts { about_service: &[], due_after_settling: &[] };

    #[must_use]
    pub const fn of(facts: Facts) -> CheckFacts {
        facts.checks
    }
}
