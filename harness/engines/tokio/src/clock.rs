//! The clock of the plan in real time. It stops while the machine gives the run no processor time.
//!
//! On a busy machine, the operating system can suspend a run for a long time. Without a correction, the run would see this as a pause of all hosts:
//! elections, outages, timeouts and false alarms. So a ticker reads the clock all the time, and the time between two reads counts as at most
//! [`MAX_STEP`]. All hosts share one thread, so such steps could add up while a host waits for its turn. The clock therefore also stops
//! while a sleep is overdue. On a slow machine a run takes longer, but its timers keep their times.

use std::cell::RefCell;
use std::future::Future;
use std::rc::Rc;
use std::time::Duration as StdDuration;

use stormglass_core::time::Time;
use stormglass_engine_driver::{Clock, STARTUP_TIME};
use tokio::time::Instant;

/// The time between two ticks.
const TICK: StdDuration = StdDuration::from_millis(5);
/// The time between two reads counts as at most this.
const MAX_STEP: StdDuration = StdDuration::from_millis(20);
/// The clock stops this long after the end of a sleep, until the sleeper has woken.
const MAX_OVERSLEEP: StdDuration = StdDuration::from_millis(5);

/// The clock that all hosts of a run share.
#[derive(Clone)]
pub(crate) struct RealClock {
    started: Instant,
    run_time: Rc<RefCell<RunTime>>,
}

/// Virtual time of the run, computed from real time.
#[derive(Debug, Default)]
struct RunTime {
    /// The real time of the last read, since the run started.
    last_read: StdDuration,
    /// The time of the run at that read.
    now: StdDuration,
    /// When the current sleeps end.
    deadlines: Vec<StdDuration>,
}

impl RunTime {
    /// Updates the clock with the real time since the start. Returns the time of the run.
    fn advance(&mut self, passed: StdDuration) -> StdDuration {
        let step = passed.saturating_sub(self.last_read).min(MAX_STEP);
        let limit = self.deadlines.iter().min().map_or(StdDuration::MAX, |first| *first + MAX_OVERSLEEP);
        self.last_read = self.last_read.max(passed);
        self.now += step.min(limit.saturating_sub(self.now));
        self.now
    }
}

/// Keeps the deadline of a sleep known to the clock, until the sleep ends or is cancelled.
struct Sleeper<'c> {
    run_time: &'c RefCell<RunTime>,
    until: StdDuration,
}

impl<'c> Sleeper<'c> {
    fn new(run_time: &'c RefCell<RunTime>, until: StdDuration) -> Sleeper<'c> {
        run_time.borrow_mut().deadlines.push(until);
        Sleeper { run_time, until }
    }
}

impl Drop for Sleeper<'_> {
    fn drop(&mut self) {
        let deadlines = &mut self.run_time.borrow_mut().deadlines;
        if let Some(own) = deadlines.iter().position(|&until| until == self.until) {
            deadlines.swap_remove(own);
        }
    }
}

impl RealClock {
    /// The plan starts after the startup time.
    pub(crate) fn new() -> RealClock {
        RealClock { started: Instant::now(), run_time: Rc::default() }
    }

    fn passed(&self) -> StdDuration {
        self.run_time.borrow_mut().advance(self.started.elapsed())
    }

    /// Reads the clock at regular intervals.
    pub(crate) async fn tick(self) {
        loop {
            tokio::time::sleep(TICK).await;
            self.passed();
        }
    }
}

impl Clock for RealClock {
    fn now(&self) -> Time {
        let passed = self.passed().saturating_sub(StdDuration::from_nanos(STARTUP_TIME.as_nanos()));
        Time::from_nanos(u64::try_from(passed.as_nanos()).unwrap_or(u64::MAX))
    }

    fn sleep_until(&self, at: Time) -> impl Future<Output = ()> {
        let clock = self.clone();
        async move {
            let until = StdDuration::from_nanos(at.as_nanos().saturating_add(STARTUP_TIME.as_nanos()));
            let _sleeper = Sleeper::new(&clock.run_time, until);
            // Other tasks must run even if the deadline has passed.
            tokio::task::yield_now().await;
            // If time was skipped during the sleep, sleep again.
            while let Some(left) = until.checked_sub(clock.passed()).filter(|left| !left.is_zero()) {
                tokio::time::sleep(left).await;
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn time_in_which_the_run_was_suspended_does_not_count() {
        let ms = StdDuration::from_millis;
        let mut run_time = RunTime::default();
        assert_eq!(run_time.advance(ms(5)), ms(5));
        assert_eq!(run_time.advance(ms(24)), ms(24));
        // The run was suspended for half a second.
        assert_eq!(run_time.advance(ms(524)), ms(44));
        assert_eq!(run_time.advance(ms(524)), ms(44));
        assert_eq!(run_time.advance(ms(530)), ms(50));
    }

    #[test]
    fn the_clock_waits_for_a_sleeper_that_has_not_had_its_turn() {
        let ms = StdDuration::from_millis;
        let run_time = RefCell::new(RunTime::default());
        let advance = |passed| run_time.borrow_mut().advance(ms(passed));
        let (first, twin) = (Sleeper::new(&run_time, ms(30)), Sleeper::new(&run_time, ms(30)));
        // Other hosts work, and each of them is suspended in its turn.
        assert_eq!([100, 200, 300, 400].map(advance), [20, 35, 35, 35].map(ms));
        drop(first);
        assert_eq!(advance(410), ms(35));
        drop(twin);
        assert_eq!(advance(420), ms(45));
        // A deadline in the past does not turn the clock back.
        let _late = Sleeper::new(&run_time, ms(1));
        assert_eq!(advance(430), ms(45));
    }
}
