//! How long Docker waits before it restarts a container, and when a first start counts as a crash loop.

use stormglass_core::time::Duration;

/// A container that has run for this long begins a new row of exits.
pub(super) const STABLE: Duration = Duration::from_secs(10);
const FIRST_DELAY: Duration = Duration::from_millis(100);
const LONGEST_DELAY: Duration = Duration::from_secs(60);
/// The longest delay while no fault can happen. The checks of recovery would otherwise have to wait for a minute.
pub(super) const DELAY_WHEN_CALM: Duration = Duration::from_millis(750);
/// So many equal exits are a crash loop. A program that has had an answer from another host gets a minute, because it may wait for that one.
const EXITS_ALONE: u32 = 4;
const EXITS_IN_CONTACT: u32 = 10;

/// The delay of the last restart, which doubles while the container keeps exiting.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct Backoff(Duration);

impl Backoff {
    /// The delay after an exit at this age.
    pub(super) fn next(&mut self, age: Duration) -> Duration {
        self.0 = if age >= STABLE { FIRST_DELAY } else { (self.0 * 2).clamp(FIRST_DELAY, LONGEST_DELAY) };
        self.0
    }

    /// Limits the delay to that of a calm time, and returns it.
    pub(super) fn shorten(&mut self) -> Duration {
        self.0 = self.0.min(DELAY_WHEN_CALM);
        self.0
    }

    /// By how much the last delay was longer than that.
    pub(super) fn postponed(self) -> Duration {
        self.0.saturating_sub(DELAY_WHEN_CALM)
    }
}

/// The equal exits in a row of a program that has never started.
#[derive(Clone, Debug, Default)]
pub(super) struct EarlyExits {
    last: String,
    count: u32,
}

impl EarlyExits {
    /// Counts an exit, which `what` describes without times and ids. Returns the length of the row if it is a crash loop.
    pub(super) fn add(&mut self, what: String, is_in_contact: bool) -> Option<u32> {
        self.count = if what == self.last { self.count + 1 } else { 1 };
        self.last = what;
        Some(self.count).filter(|&count| count >= if is_in_contact { EXITS_IN_CONTACT } else { EXITS_ALONE })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_delay_doubles_up_to_a_minute_and_begins_again_after_ten_seconds_of_running() {
        let mut backoff = Backoff::default();
        let delays = [0, 1, 9, 10, 0].map(|age| backoff.next(Duration::from_secs(age)).as_millis());
        assert_eq!(delays, [100, 200, 400, 100, 200]);
        assert_eq!((0..20).map(|_| backoff.next(Duration::ZERO)).max(), Some(LONGEST_DELAY));
    }
}
