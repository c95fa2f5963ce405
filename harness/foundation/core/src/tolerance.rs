//! What a fault does to a system, and how much of it the system claims to tolerate.
//!
//! Checks use these to tell a fault that excuses a slow recovery from one that does not.

use crate::random::Ratio;
use crate::time::Duration;

/// What a fault does to the nodes that it affects, while it lasts.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Impact {
    /// Nothing that a correct system notices for long: wrong wall clocks, drift, duplicates, more load, faults of clients.
    Harmless,
    /// The nodes are down for all or some of the time.
    Down,
    /// The nodes run, but they are paused or cut off.
    Unreachable,
    /// Their disks fail or do not answer.
    DiskFails,
    /// This share of their messages is lost, and their messages, steps or syncs take up to this much longer.
    Degraded(Ratio, Duration),
    /// Anything else, such as a stopped clock or a network in which only some nodes reach each other.
    Other,
}

/// The degradation under which a system keeps its promises about time.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct Tolerance {
    /// The share of lost messages, of all active faults of a node together.
    pub loss: Ratio,
    /// The added delay, of all active faults of a node together.
    pub delay: Duration,
}

impl Tolerance {
    /// Tolerates this share of lost messages, and this added delay.
    #[must_use]
    pub const fn new(loss: Ratio, delay: Duration) -> Tolerance {
        Tolerance { loss, delay }
    }

    /// Whether the degradation by these faults together is tolerated. Other impacts are ignored.
    #[must_use]
    pub fn covers(self, impacts: &[Impact]) -> bool {
        let (mut lost, mut delayed) = (0, Duration::ZERO);
        for impact in impacts {
            if let Impact::Degraded(loss, delay) = *impact {
                (lost, delayed) = (lost + u64::from(loss.ppm()), delayed + delay);
            }
        }
        lost <= u64::from(self.loss.ppm()) && delayed <= self.delay
    }
}
