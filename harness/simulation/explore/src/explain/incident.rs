//! A run as an incident: what the clients of each region saw over time, and the milestones of the system. Its size does not depend on
//! the length of the run.

pub(crate) mod marks;
pub(crate) mod traffic;

use std::ops::RangeInclusive;

use stormglass_core::time::Time;

pub use marks::{Mark, Marks};
pub use traffic::{Interval, Traffic};

/// What the page of a run shows in addition to its [recording](crate::Recording).
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct Incident {
    /// Success and latency over the whole run.
    pub traffic: Traffic,
    /// The milestones of the whole run.
    pub marks: Marks,
    /// Which messages were asked for.
    pub messages: Messages,
    /// The times whose events, operations and states the recording has, in order; `None` if it has all.
    pub excerpts: Option<Vec<RangeInclusive<Time>>>,
    /// What else is missing, one sentence each.
    pub remarks: Vec<String>,
}

/// Which messages and other events of a run are recorded.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub enum Messages {
    /// All of a short run. Of a long one, a few megabytes around the violation, the faults and the milestones.
    #[default]
    Selected,
    /// Those between two times, both included. The recording ends early if they need more than 64 MB.
    Between(Time, Time),
    /// All, without a limit.
    All,
}
