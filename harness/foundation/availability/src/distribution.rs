//! Distributions of durations, pooled over any number of runs in bounded memory.
//!
//! `docs/reference/measures.md` has the rules.

use stormglass_core::sorted::SortedMap;
use stormglass_core::time::Duration;

/// Durations that agree in this many leading bits share a bucket, so they differ by less than 0.4 %.
const BITS: u32 = 9;

/// A histogram of durations. It does not depend on the order in which they are added.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Distribution {
    /// For the lower end of each bucket, its largest duration and its number of samples.
    buckets: SortedMap<u64, (Duration, u64)>,
    /// In nanoseconds.
    sum: u128,
}

impl Distribution {
    /// Adds the samples of another distribution.
    pub fn merge(&mut self, other: &Distribution) {
        self.sum += other.sum;
        other.buckets.values().for_each(|&(largest, count)| self.count(largest, count));
    }

    /// The number of samples.
    #[must_use]
    pub fn samples(&self) -> u64 {
        self.buckets.values().map(|(_, count)| count).sum()
    }

    /// The exact mean; zero without samples.
    #[must_use]
    pub fn mean(&self) -> Duration {
        Duration::from_nanos((self.sum / u128::from(self.samples().max(1))) as u64)
    }

    /// A sample that is less than 0.4 % above the percentile by nearest rank; zero without samples. At 100 it is the exact maximum.
    #[must_use]
    pub fn percentile(&self, percent: u8) -> Duration {
        let rank = (self.samples() * u64::from(percent.min(100))).div_ceil(100);
        let mut seen = 0;
        let bucket = self.buckets.values().find(|(_, count)| {
            seen += count;
            seen >= rank
        });
        bucket.map_or(Duration::ZERO, |&(largest, _)| largest)
    }

    fn count(&mut self, value: Duration, count: u64) {
        let nanos = value.as_nanos();
        let dropped = (u64::BITS - nanos.leading_zeros()).saturating_sub(BITS);
        let bucket = self.buckets.entry(nanos >> dropped << dropped).or_default();
        *bucket = (bucket.0.max(value), bucket.1 + count);
    }
}

impl FromIterator<Duration> for Distribution {
    fn from_iter<I: IntoIterator<Item = Duration>>(samples: I) -> Distribution {
        let mut distribution = Distribution::default();
        for sample in samples {
            distribution.sum += u128::from(sample.as_nanos());
            distribution.count(sample, 1);
        }
        distribution
    }
}

#[cfg(test)]
mod tests {
    use stormglass_core::random::{CausalId, Draws, Purpose, Seed};

    use super::*;

    /// The runs differ in size and magnitude, so a mean of their percentiles would be far off.
    #[test]
    fn pooled_percentiles_agree_with_sorting_all_samples() {
        let mut draws = Draws::new(CausalId::root(Seed(1), Purpose::Nemesis), Purpose::Nemesis);
        let (mut all, mut pooled) = (Vec::new(), Distribution::default());
        for bits in 1..45 {
            let run: Vec<u64> = (0..draws.between(1, 900)).map(|_| draws.below(1 << bits)).collect();
            pooled.merge(&run.iter().copied().map(Duration::from_nanos).collect());
            all.extend(run);
        }
        all.sort_unstable();
        assert_eq!(pooled, all.iter().copied().map(Duration::from_nanos).collect());
        assert_eq!(pooled.mean().as_nanos(), all.iter().sum::<u64>() / all.len() as u64);
        assert_eq!(Some(&pooled.percentile(100).as_nanos()), all.last());
        for percent in 1..100 {
            let exact = all[(all.len() * usize::from(percent)).div_ceil(100) - 1];
            assert!(
                (exact..=exact + exact / 250).contains(&pooled.percentile(percent).as_nanos()),
                "{percent}"
            );
        }
    }
}
