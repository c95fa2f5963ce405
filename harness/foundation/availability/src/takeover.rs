//! The downtime that failovers add to a system of regions.
//!
//! One region is the primary. If it fails and enough others are up, one of them takes over, and no client is served for the time T.
//! If that region fails too, the time begins again. There is no failback. The primary fails with the rate λ, so failovers take this
//! share of the time:
//!
//! ```text
//! P(more regions are up than needed) × (1 − e^(−λT))
//! ```
//!
//! This is exact for parallel regions. If several are needed, the failure of another one can turn a failover into an outage. The rest of
//! that failover then counts twice, so the sum of both downtimes is slightly too high.

use stormglass_core::random::Seed;

use super::model::{Structure, k_out_of_n_equal};
use super::prediction::Prediction;
use super::probability::{InvalidInput, Probability};
use super::renewal::{Outage, Renewal, Uptime, affordable, observe};
use super::span::Span;

/// The failovers among equal and independent regions.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Takeovers {
    count: usize,
    needed: usize,
    region: Renewal,
    time: Span,
    /// The system with failovers that take no time.
    instant: Prediction,
}

impl Takeovers {
    /// Failovers that each take `time`.
    ///
    /// # Errors
    /// If no region can take over, if the time is zero, or if other failures would often interrupt a failover.
    pub fn new(
        count: usize,
        region: Renewal,
        structure: Structure,
        time: Span,
    ) -> Result<Takeovers, InvalidInput> {
        let (instant, needed) = (Prediction::new(count, region, structure)?, structure.needs(count));
        if needed == count {
            return Err(InvalidInput::new(
                "every region is needed, so none can take over: add a region, or leave out the failover time",
            ));
        }
        let longest = Span::from_nanos(region.mtbf().as_nanos() / (10 * needed as u128));
        if time.is_zero() || time > longest {
            return Err(InvalidInput::new(format!(
                "a failover of {time} is outside the model: with this MTBF, write more than 0s and at most {longest}"
            )));
        }
        Ok(Takeovers { count, needed, region, time, instant })
    }

    /// The failovers alone: the system counts as down only during them.
    #[must_use]
    pub fn prediction(&self) -> Prediction {
        let can_take_over = k_out_of_n_equal(self.needed + 1, self.count, self.region.availability()).yes();
        let (rate, hours) = (1.0 / self.region.mtbf().as_hours(), self.time.as_hours());
        let share = can_take_over * -libm::expm1(-rate * hours);
        // Failovers are close to a Poisson process, but come in bursts if a spare region is often missing.
        let bursts = 1.0 + 2.0 * (1.0 - can_take_over) * self.region.availability().no();
        Prediction {
            availability: Probability::without(share),
            failures_per_hour: can_take_over * rate,
            variance: share * hours * bursts,
            memory: self.instant.memory,
        }
    }

    /// The system with both kinds of downtime: failovers, and too few regions.
    #[must_use]
    pub fn system(&self) -> Prediction {
        let (own, instant) = (self.prediction(), self.instant);
        Prediction {
            availability: Probability::without(own.availability.no() + instant.availability.no()),
            failures_per_hour: own.failures_per_hour + instant.failures_per_hour,
            variance: own.variance + instant.variance,
            memory: own.memory,
        }
    }

    /// Follows the primary through the outages that [`simulate`](super::renewal::simulate) draws, and measures the failovers alone.
    ///
    /// # Errors
    /// If the time is zero, or would take hundreds of millions of steps.
    pub fn simulate(&self, seed: Seed, observed: Span) -> Result<Uptime, InvalidInput> {
        affordable(&vec![self.region; self.count], observed)?;
        let mut regions: Vec<_> =
            (0..self.count as u64).map(|place| self.region.outages(seed, place).peekable()).collect();
        // The current or next outage of each region.
        let mut outages_at = |now: Span| -> Vec<Outage> {
            let next = regions.iter_mut().filter_map(|outages| {
                while outages.next_if(|outage| outage.until <= now).is_some() {}
                outages.peek().copied()
            });
            next.collect()
        };
        let mut primary_fails = outages_at(Span::ZERO)[0].from;
        let failovers = std::iter::repeat_with(|| {
            let (now, outages) = (primary_fails, outages_at(primary_fails));
            let up = outages.iter().filter(|outage| outage.from > now).count();
            let ready = outages.iter().map(|outage| if outage.from > now { now } else { outage.until });
            let (since, next) = ready.zip(0..).min().expect("there are regions");
            primary_fails = outages_at(since)[next].from;
            Outage {
                from: now,
                until: if up < self.needed { now } else { primary_fails.min(now + self.time) },
            }
        });
        let failovers = failovers.take_while(|it| it.from < observed).filter(|it| it.from < it.until);
        Ok(observe(vec![failovers], Structure::Series, observed)?.whole)
    }
}
