//! A clock that stops while its node is paused.

use stormglass_core::time::{Duration, Time};

use crate::DetectionBug;

/// Measures how long an observer has been listening.
///
/// After a pause of the observer, the monotonic clock says that all peers have been silent. This clock advances by at most one period
/// between two ticks, so the observer reads the waiting heartbeats before it suspects their senders.
#[derive(Clone, Copy, Debug)]
pub struct ObserverClock {
    period: Duration,
    /// The monotonic clock at the last tick.
    ticked: Time,
    /// This clock at the last tick.
    shown: Time,
    /// A planted bug.
    counts_pauses: bool,
}

impl ObserverClock {
    /// A clock that shows `now`, the time of the monotonic clock.
    #[must_use]
    pub const fn new(period: Duration, now: Time) -> ObserverClock {
        ObserverClock { period, ticked: now, shown: now, counts_pauses: false }
    }

    pub(crate) fn with_bug(self, bug: Option<DetectionBug>) -> ObserverClock {
        ObserverClock { counts_pauses: bug == Some(DetectionBug::OwnPauseCounts), ..self }
    }

    /// Keeps the clock running. Call this once per period.
    pub fn tick(&mut self, now: Time) {
        (self.shown, self.ticked) = (self.read(now), now);
    }

    /// How much of the time since the last tick this clock does not count.
    pub(crate) fn skipped(&self, now: Time) -> Duration {
        now.since(self.ticked).saturating_sub(self.period)
    }

    /// What this clock shows when the monotonic clock shows `now`.
    #[must_use]
    pub fn read(&self, now: Time) -> Time {
        if self.counts_pauses {
            return now;
        }
        self.shown + now.since(self.ticked).min(self.period)
    }
}
