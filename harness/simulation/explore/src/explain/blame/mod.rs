//! When a failure became inevitable, and which faults it needs.
//!
//! Copies of the failing run continue from different moments with other random choices. If nearly all of these forks
//! fail from some moment on, an earlier event decided the failure. The share of failing forks over time is the curve
//! that Antithesis calls bug probability. FoundationDB uses the same method and calls it reseeding.
//!
//! If all forks fail from the beginning, the plan alone decides the failure. Then the forks also cancel all faults that
//! have not begun, to find the last fault that is needed.
//!
//! "Nearly all" means more than 95 of 100 at a confidence of 95 %; where 64 forks cannot tell, up to 1,024 run. Each thread has its own copies, so
//! nodes need not be `Send`. Systems that cannot be copied run again from the start. Costly systems
//! cannot afford so many forks, and have a search of their own: see `costly.rs`.

mod bisection;
mod blame_search;
mod bound;
mod costly;
mod fork_pool;
mod fork_worker;
mod forks;

use stormglass_core::time::Time;

pub use forks::Forks;

pub(crate) use blame_search::BlameSearch;
pub(crate) use costly::CostlyBlame;

/// How many forks fail if they begin at one moment.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct FailureRate {
    /// Random choices after this time were different.
    pub after: Time,
    /// The number of forks that failed …
    pub fails: u64,
    /// … out of this many.
    pub runs: u64,
}

/// What changes in a fork.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ForkMode {
    /// All random choices.
    Reseeded,
    /// All random choices, and no further fault begins.
    ReseededWithoutFaults,
}

/// The decisive moment of a failure.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Decided {
    /// How the counted forks were made.
    pub mode: ForkMode,
    /// The share of failing forks after this moment.
    pub after: FailureRate,
    /// The share of failing forks before this moment; `None` if the failure was certain from the beginning.
    pub before: Option<FailureRate>,
    /// What happened at this moment, the most important event first.
    pub what: Vec<String>,
}

/// When a failure became inevitable, as far as it is known.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Moment {
    /// At this moment.
    Decided(Decided),
    /// Not before the violation itself.
    NeverInevitable,
    /// After the first and not later than the second time. The effort was spent before the exact moment was found.
    Between(Time, Time),
}

/// The effect of removing one fault.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct FaultImpact {
    /// The fault, as the plan describes it.
    pub what: String,
    /// How many runs fail without this fault, all with other random choices from the beginning.
    pub without: FailureRate,
}

/// The explanation of a failure.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Blame {
    /// The violated check.
    pub check: String,
    /// When the failure became inevitable.
    pub moment: Moment,
    /// The effect of removing each fault.
    pub faults: Vec<FaultImpact>,
    /// The share of failing forks over time, up to the violation and around the decisive moment.
    pub curve: Vec<FailureRate>,
    /// What is missing because the effort was spent: `2 of 5 faults`.
    pub unfinished: Vec<String>,
}

impl Moment {
    /// The decisive moment, if it is known.
    #[must_use]
    pub const fn decided(&self) -> Option<&Decided> {
        match self {
            Moment::Decided(decided) => Some(decided),
            Moment::NeverInevitable | Moment::Between(..) => None,
        }
    }
}

impl FailureRate {
    /// Whether more than 95 of 100 such forks fail, at a confidence of 95 %. That is proven by 64 of 64, but not by 63
    /// of 64.
    #[must_use]
    pub fn is_certain(&self) -> bool {
        bound::certain(self.runs).is_some_and(|most| self.runs - self.fails <= most)
    }

    /// Whether fewer than half of such forks fail, at a confidence of 95 %. That is proven by 24 of 64, but not by 26.
    #[must_use]
    pub fn is_open(&self) -> bool {
        bound::open(self.runs).is_some_and(|most| self.fails <= most)
    }
}
