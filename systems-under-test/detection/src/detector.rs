//! Decides from the arrival times of heartbeats or replies whether one peer has failed.
//!
//! The timeout is fixed, or follows the network by *phi accrual* (Hayashibara et al., *The φ accrual failure detector*, SRDS 2004). That
//! fits a normal distribution to the latest intervals. φ is −log₁₀ of the probability that an interval is longer than the current
//! silence. So φ reaches a threshold after `mean + z · deviation`, where `z` is a quantile of the normal distribution. This form needs
//! only integers, and has the same result on every platform.

use std::collections::VecDeque;

use stormglass_core::time::{Duration, Time};

use crate::DetectionBug;

/// For φ = 1, 2, …: the `z` that a standard normal variable exceeds with a probability of 10^−φ, in thousandths.
const QUANTILES: [u64; 12] =
    [1_282, 2_326, 3_090, 3_719, 4_265, 4_753, 5_199, 5_612, 5_998, 6_361, 6_706, 7_034];
/// How many intervals phi accrual remembers.
const WINDOW: usize = 16;
/// An interval counts as at most this many periods. A longer one is an outage, and would make the next detection slow.
const LONGEST_INTERVAL: u64 = 3;

/// The failure detector for one peer. All times are those of one monotonic clock, or of an [`ObserverClock`](crate::ObserverClock).
#[derive(Clone, Debug)]
pub struct Detector {
    heard: Time,
    timeout: Duration,
    accrual: Option<Accrual>,
}

#[derive(Clone, Debug)]
struct Accrual {
    period: Duration,
    quantile: u64,
    intervals: VecDeque<Duration>,
    bug: Option<DetectionBug>,
}

impl Detector {
    /// The greatest threshold of phi accrual.
    pub const MAX_THRESHOLD: u32 = QUANTILES.len() as u32;

    /// Suspects the peer after a fixed time of silence. The first silence begins `now`.
    #[must_use]
    pub const fn timeout(timeout: Duration, now: Time) -> Detector {
        Detector { heard: now, timeout, accrual: None }
    }

    /// Suspects a peer that sends once per `period` when φ reaches `threshold`. The first silence begins `now`.
    ///
    /// # Panics
    /// If the threshold is 0 or above [`Detector::MAX_THRESHOLD`].
    #[must_use]
    pub fn phi(period: Duration, threshold: u32, now: Time) -> Detector {
        assert!((1..=Detector::MAX_THRESHOLD).contains(&threshold), "{threshold} is no threshold of phi");
        let quantile = QUANTILES[threshold as usize - 1];
        let accrual = Accrual { period, quantile, intervals: VecDeque::new(), bug: None };
        Detector { heard: now, timeout: accrual.shortest(), accrual: Some(accrual) }
    }

    /// Plants a bug of phi accrual.
    #[must_use]
    pub const fn with_bug(mut self, bug: Option<DetectionBug>) -> Detector {
        if let Some(accrual) = &mut self.accrual {
            accrual.bug = bug;
        }
        self
    }

    /// Plants any bug of a detector whose observer has rounds of this period.
    pub(crate) fn with_bug_in_rounds(self, bug: Option<DetectionBug>, period: Duration) -> Detector {
        match bug {
            Some(DetectionBug::TimeoutOfOnePeriod) => Detector::timeout(period, self.heard),
            _ => self.with_bug(bug),
        }
    }

    /// Records a sign of life. The caller leaves out duplicates, and messages that newer ones have overtaken.
    pub fn heard(&mut self, now: Time) {
        if let Some(accrual) = &mut self.accrual {
            self.timeout = accrual.add(now.since(self.heard));
        }
        self.heard = now;
    }

    /// Whether the peer has been silent for too long.
    #[must_use]
    pub fn suspects(&self, now: Time) -> bool {
        now.since(self.heard) >= self.timeout
    }

    /// No shorter silence is ever suspected.
    #[must_use]
    pub fn shortest_timeout(&self) -> Duration {
        self.accrual.as_ref().map_or(self.timeout, Accrual::shortest)
    }

    /// A silence of this length is always suspected.
    #[must_use]
    pub fn longest_timeout(&self) -> Duration {
        self.accrual.as_ref().map_or(self.timeout, Accrual::longest)
    }
}

impl Accrual {
    /// Adds an interval, and returns the new timeout.
    fn add(&mut self, interval: Duration) -> Duration {
        if self.intervals.len() == WINDOW {
            self.intervals.pop_front();
        }
        self.intervals.push_back(match self.bug {
            Some(DetectionBug::OutageInWindow) => interval,
            _ => interval.min(self.period * LONGEST_INTERVAL),
        });
        let (mut sum, mut squares) = (0, 0);
        for interval in &self.intervals {
            let nanos = u128::from(interval.as_nanos());
            sum += nanos;
            squares += nanos * nanos;
        }
        let count = self.intervals.len() as u64;
        let mean = Duration::from_nanos(sum as u64) / count;
        let deviation =
            Duration::from_nanos((squares * u128::from(count) - sum * sum).isqrt() as u64) / count;
        self.timeout(mean, deviation)
    }

    /// The lower limits keep a burst or a very regular network from making the detector too sensitive.
    fn timeout(&self, mean: Duration, deviation: Duration) -> Duration {
        let deviation = match self.bug {
            Some(DetectionBug::NoMinimumDeviation) => deviation,
            _ => deviation.max(self.period / 2),
        };
        mean.max(self.period) + deviation * self.quantile / 1_000
    }

    fn shortest(&self) -> Duration {
        self.timeout(Duration::ZERO, Duration::ZERO)
    }

    /// Values between 0 and a limit have a standard deviation of at most half the limit.
    fn longest(&self) -> Duration {
        let limit = self.period * LONGEST_INTERVAL;
        self.timeout(limit, limit / 2)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_quantiles_are_those_of_the_normal_distribution() {
        for (phi, quantile) in (1..).zip(QUANTILES) {
            let density = |x: f64| (-x * x / 2.0).exp() / std::f64::consts::TAU.sqrt();
            let tail: f64 = (quantile..12_000).map(|x| density((x as f64 + 0.5) / 1e3) / 1e3).sum();
            assert!((-tail.log10() - f64::from(phi)).abs() < 0.005, "{phi}: {tail}");
        }
    }

    #[test]
    fn phi_accrual_follows_the_intervals_within_its_limits() {
        let (mut detector, mut now) = (Detector::phi(Duration::from_millis(100), 3, Time::ZERO), Time::ZERO);
        // 200 + 3.09 · 100; the same with outages; 100 + 3.09 · 50; the same after a burst.
        for (intervals, timeout) in [([100, 300], 509), ([100, 9_000], 509), ([100, 100], 255), ([1, 1], 255)]
        {
            for interval in intervals.repeat(WINDOW / 2) {
                now += Duration::from_millis(interval);
                detector.heard(now);
            }
            assert!(!detector.suspects(now + Duration::from_millis(timeout - 1)));
            assert!(detector.suspects(now + Duration::from_millis(timeout)));
        }
    }
}
