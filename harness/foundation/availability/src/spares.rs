//! The availability of a component with cold spares that are repaired.
//!
//! One unit works, and fails with the rate λ. A spare takes its place at once. Each of c crews repairs one unit at a time, with the
//! rate μ. The number j of broken units is a birth-death process, and the component is down while all s + 1 are broken:
//!
//! ```text
//! πⱼ₊₁ = πⱼ λ / (μ min(j + 1, c))        A = 1 − πₛ₊₁
//! ```

use std::cmp::Reverse;
use std::collections::BinaryHeap;

use stormglass_core::random::{CausalId, Draws, Purpose, Seed};

use super::model::{MAX_PARTS, Structure};
use super::prediction::Prediction;
use super::probability::{InvalidInput, Probability};
use super::renewal::{Outage, Renewal, Uptime, affordable, observe};
use super::span::Span;

/// Separates these draws from the outages of regions under the same seed.
const SPARES: u64 = 0x05BA_4E50;

/// A working unit, its cold spares, and the crews that repair them.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Spares {
    unit: Renewal,
    spares: usize,
    crews: usize,
}

impl Spares {
    /// Units with λ = 1 / MTBF and μ = 1 / MTTR.
    ///
    /// # Errors
    /// If there is no crew, or there are more than 1000 spares.
    pub fn new(unit: Renewal, spares: usize, crews: usize) -> Result<Spares, InvalidInput> {
        if crews == 0 || spares > MAX_PARTS {
            return Err(InvalidInput::new(format!(
                "the model needs at least one crew, and at most {MAX_PARTS} spares"
            )));
        }
        Ok(Spares { unit, spares, crews: crews.min(spares + 1) })
    }

    /// The steady state.
    #[must_use]
    pub fn prediction(&self) -> Prediction {
        let (mtbf, mttr) = (self.unit.mtbf(), self.unit.mttr());
        let (rate, load) = (1.0 / mtbf.as_hours(), mttr.as_hours() / mtbf.as_hours());
        let shares = self.shares(load);
        let (up, down) = (&shares[..=self.spares], shares[self.spares + 1]);
        // The same formula as in `Prediction::new`.
        let (mut below, mut variance) = (0.0, 0.0);
        for share in up.iter().filter(|&&share| share > 0.0) {
            below += share;
            variance += 2.0 * (down * below / share) * down * below / rate;
        }
        // If the crews hardly keep up, the number of broken units is a random walk, which forgets its start slowly.
        let steps = if 2.0 * load > self.crews as f64 { up.len() * up.len() } else { 1 };
        Prediction {
            availability: Probability::share(below, down),
            failures_per_hour: up[self.spares] * rate,
            variance,
            memory: mtbf.min(mttr) * steps as u64,
        }
    }

    /// Simulates each failure and each repair. All units are whole at the beginning.
    ///
    /// # Errors
    /// If the time is zero, or would take hundreds of millions of steps.
    pub fn simulate(&self, seed: Seed, observed: Span) -> Result<Uptime, InvalidInput> {
        let busy_crews =
            self.unit.mttr().as_nanos().div_ceil(self.unit.mtbf().as_nanos()).min(self.crews as u128);
        affordable(&vec![self.unit; busy_crews as usize], observed)?;
        let mut draws = Draws::new(CausalId::root(seed, Purpose::Nemesis).child(SPARES), Purpose::Nemesis);
        // When each unit is whole, and when each crew is free.
        let [mut units, mut crews] =
            [self.spares + 1, self.crews].map(|count| BinaryHeap::from(vec![Reverse(Span::ZERO); count]));
        let first = |times: &mut BinaryHeap<Reverse<Span>>| times.pop().expect("each one is put back").0;
        let mut failed = Span::ZERO;
        let waits = std::iter::repeat_with(|| {
            let wait = Outage { from: failed, until: failed.max(first(&mut units)) };
            let (life, repair) = self.unit.cycle(&mut draws);
            failed = wait.until + life;
            let repaired = Reverse(failed.max(first(&mut crews)) + repair);
            crews.push(repaired);
            units.push(repaired);
            wait
        });
        let outages = waits.take_while(|wait| wait.from < observed).filter(|wait| wait.from < wait.until);
        Ok(observe(vec![outages], Structure::Series, observed)?.whole)
    }

    /// The share of time with each number of broken units. Logarithms keep the powers of the load from overflowing.
    fn shares(&self, load: f64) -> Vec<f64> {
        let mut logs = vec![0.0];
        for broken in 1..=self.spares + 1 {
            logs.push(logs[broken - 1] + libm::log(load / broken.min(self.crews) as f64));
        }
        let largest = logs.iter().copied().fold(0.0, f64::max);
        let weights = logs.iter().map(|log| libm::exp(log - largest));
        let sum: f64 = weights.clone().sum();
        weights.map(|weight| weight / sum).collect()
    }
}
