//! The two clocks of a host: a monotonic clock and a wall clock.
//!
//! Both are computed from true time. Faults can make each clock run fast or slow, and can move the wall clock forward or
//! backward. The monotonic clock never goes back. Timers use the monotonic clock.

use crate::time::{Skew, Time};

/// What every wall clock shows when a run begins. It is far from zero, so that a clock can be behind true time.
pub const EPOCH: Time = Time::from_nanos(1_600_000_000_000_000_000);

/// The clocks of one host.
#[derive(Clone, Copy, Debug, Default)]
pub struct LocalClock {
    monotonic: Pace,
    /// The wall clock, without its offset.
    wall: Pace,
    wall_offset: Skew,
    /// What the wall clock shows while it is frozen.
    frozen: Option<Time>,
}

/// The pace of a clock since the last change.
#[derive(Clone, Copy, Debug, Default)]
struct Pace {
    /// The true time of the last change.
    since: Time,
    /// What the clock showed at that time.
    shown: Time,
    /// How much the clock runs fast (+) or slow (−), in parts per million.
    ppm: i32,
}

impl Pace {
    const TRUE: Pace = Pace { since: Time::ZERO, shown: Time::ZERO, ppm: 0 };

    #[inline]
    fn shows(&self, now: Time) -> Time {
        let passed = now.since(self.since).as_nanos();
        let local =
            if self.ppm == 0 { passed } else { scale(passed, 1_000_000 + i64::from(self.ppm), 1_000_000) };
        Time::from_nanos(self.shown.as_nanos() + local)
    }

    /// The clock never stops completely, because a timer would then wait forever.
    fn set(&mut self, ppm: i32, now: Time) {
        *self = Pace { shown: self.shows(now), since: now, ppm: ppm.max(STOPPED_PPM) };
    }
}

/// The slowest pace: a millionth of true time. A frozen monotonic clock runs at this pace.
pub const STOPPED_PPM: i32 = -999_999;

impl LocalClock {
    /// Clocks without any error.
    #[must_use]
    pub const fn new() -> LocalClock {
        LocalClock { monotonic: Pace::TRUE, wall: Pace::TRUE, wall_offset: Skew::ZERO, frozen: None }
    }

    /// What the wall clock shows at true time `now`.
    #[inline]
    #[must_use]
    pub fn wall(&self, now: Time) -> Time {
        if let Some(frozen) = self.frozen {
            return frozen;
        }
        Time::from_nanos(EPOCH.as_nanos() + self.wall.shows(now).as_nanos()) + self.wall_offset
    }

    /// What the monotonic clock shows at true time `now`.
    #[inline]
    #[must_use]
    pub fn elapsed(&self, now: Time) -> Time {
        self.monotonic.shows(now)
    }

    /// The first true time at which the monotonic clock shows `local` or more.
    #[inline]
    #[must_use]
    pub fn when(&self, local: Time) -> Time {
        let Pace { since, shown, ppm } = self.monotonic;
        let ahead = local.since(shown.min(local)).as_nanos();
        let passed = if ppm == 0 {
            ahead
        } else {
            // Round up, so that a timer never fires early by its own clock.
            scale(ahead, 1_000_000, 1_000_000 + i64::from(ppm)) + 1
        };
        Time::from_nanos(since.as_nanos().saturating_add(passed))
    }

    /// Changes the pace of both clocks from `now` on. They run fast by `ppm` parts per million, or slow if it is negative.
    pub fn set_pace(&mut self, ppm: i32, now: Time) {
        self.set_paces(ppm, ppm, now);
    }

    /// Changes the pace of each clock from `now` on, in parts per million.
    pub fn set_paces(&mut self, monotonic: i32, wall: i32, now: Time) {
        self.monotonic.set(monotonic, now);
        self.wall.set(wall, now);
    }

    /// Moves the wall clock by `by`.
    pub fn jump(&mut self, by: Skew) {
        self.wall_offset = self.wall_offset + by;
    }

    /// Freezes the wall clock from `now` on, or unfreezes it. An unfrozen clock shows the time that it would show if it had never
    /// been frozen.
    pub fn freeze_wall(&mut self, frozen: bool, now: Time) {
        self.frozen = None;
        self.frozen = frozen.then(|| self.wall(now));
    }
}

fn scale(span: u64, numerator: i64, denominator: i64) -> u64 {
    u64::try_from(i128::from(span) * i128::from(numerator) / i128::from(denominator)).unwrap_or(u64::MAX)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::time::Duration;

    fn secs(secs: u64) -> Time {
        Time::ZERO + Duration::from_secs(secs)
    }

    /// A fast clock shows a later time and fires timers earlier. It does not go back when its pace changes.
    #[test]
    fn a_fast_clock_fires_timers_early_and_never_goes_back() {
        let mut clock = LocalClock::new();
        clock.set_pace(500_000, secs(10));
        assert_eq!(clock.elapsed(secs(12)), secs(13));
        assert_eq!(clock.when(secs(13)).since(secs(12)), Duration::from_nanos(1));
        clock.set_pace(0, secs(12));
        assert_eq!(clock.elapsed(secs(13)), secs(14));
    }

    #[test]
    fn a_jump_moves_only_the_wall_clock() {
        let mut clock = LocalClock::new();
        clock.jump(Skew::behind(Duration::from_secs(3)));
        assert_eq!(clock.elapsed(secs(5)), secs(5));
        assert_eq!(clock.wall(secs(5)).since(EPOCH), Duration::from_secs(2));
    }

    #[test]
    fn a_timer_is_never_early_by_its_own_clock() {
        for ppm in [-900_000, -200, 0, 1, 333, 400_000] {
            let mut clock = LocalClock::new();
            clock.set_pace(ppm, Time::from_nanos(17));
            for local in [18, 1_000, 999_999_937] {
                assert!(clock.elapsed(clock.when(Time::from_nanos(local))) >= Time::from_nanos(local));
            }
        }
    }
}
