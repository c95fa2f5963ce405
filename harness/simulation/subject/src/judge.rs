//! Judges of histories, with their names and descriptions.

use std::collections::BTreeSet;

use stormglass_core::history::{History, OperationId};
use stormglass_core::time::Time;
use stormglass_core::verdict::Verdict;

/// Judges a history.
pub type Check<O, R> = dyn Fn(&History<O, R>) -> Verdict + Send + Sync;

/// Finds the acknowledged writes that were lost, according to reads after a given time.
pub type Losses<O, R> = dyn Fn(&History<O, R>, Time) -> BTreeSet<OperationId> + Send + Sync;

/// A check of the history that clients observed.
pub struct Judge<O, R> {
    /// The name in `list checks` and in `checks = […]`. Its verdicts have the same name.
    pub name: &'static str,
    /// The property that must hold, in one sentence.
    pub about: &'static str,
    /// The function that judges a history.
    pub judge: Box<Check<O, R>>,
}

/// The check that operations succeed again within the promised time after all faults have ended.
pub const RECOVERS: CheckInfo = CheckInfo {
    name: "recovers",
    about: "after all faults have ended, operations complete ok again, within the time that the system promises if it promises one",
};

/// The check of the bounds in `[availability]`.
pub const AVAILABILITY: CheckInfo =
    CheckInfo { name: "availability", about: "the bounds that the scenario's [availability] asserts hold" };

/// The description of a check.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct CheckInfo {
    /// The name in scenarios.
    pub name: &'static str,
    /// The property that must hold, in one sentence.
    pub about: &'static str,
}

/// The check that no figure of a drill is beyond its bound, whatever the other checks excuse.
pub const WITHIN_BOUNDS: CheckInfo = CheckInfo {
    name: "within-bounds",
    about: "in a scenario without random faults, no figure is beyond its bound; with them, the runs that exceed a bound under an excuse are counted",
};
