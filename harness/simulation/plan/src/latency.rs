//! Distributions of delays. They use integers and `libm`, so samples are equal on every platform.

use std::fmt;

use serde::{Deserialize, Serialize};
use stormglass_core::random::{Draws, Ratio};
use stormglass_core::time::Duration;

/// A distribution of delays. In files: `latency = { uniform = { min = "1ms", max = "10ms" } }`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[cfg_attr(feature = "schema", schemars(extend("examples" = [{ "constant": "100ms" }, { "uniform": { "min": "1ms", "max": "10ms" } }])))]
#[serde(rename_all = "kebab-case", rename_all_fields = "kebab-case", deny_unknown_fields)]
pub enum Latency {
    /// Always the same delay.
    Constant(Duration),
    /// All delays from `min` to `max` are equally likely.
    Uniform {
        /// The shortest delay.
        min: Duration,
        /// The longest delay.
        max: Duration,
    },
    /// `min` plus an exponentially distributed delay, at most `max`.
    Exponential {
        /// The shortest delay.
        min: Duration,
        /// The mean of the exponentially distributed part.
        mean: Duration,
        /// The longest delay.
        max: Duration,
    },
    /// Usually `fast`, sometimes `slow`, each ± 10 %.
    Bimodal {
        /// The usual delay.
        fast: Duration,
        /// The slow delay.
        slow: Duration,
        /// The share of slow delays.
        slow_share: Ratio,
    },
    /// Measured quantiles at equal distances, from the smallest to the largest delay, with linear interpolation.
    Table(Vec<Duration>),
}

impl Latency {
    /// Draws one delay.
    #[inline]
    #[must_use]
    pub fn sample(&self, draws: &mut Draws) -> Duration {
        match self {
            Latency::Constant(delay) => *delay,
            Latency::Uniform { min, max } => between(draws, *min, *max),
            other => other.sample_rare(draws),
        }
    }

    /// The rarer distributions, separate from the hot path.
    #[inline(never)]
    fn sample_rare(&self, draws: &mut Draws) -> Duration {
        match self {
            Latency::Constant(delay) => *delay,
            Latency::Uniform { min, max } => between(draws, *min, *max),
            Latency::Exponential { min, mean, max } => {
                // Inverse transform sampling over (0, 1] in steps of 2⁻⁵³. The argument of the logarithm is never zero.
                let share = ((draws.next() >> 11) + 1) as f64 / (1u64 << 53) as f64;
                let extra = -libm::log(share) * mean.as_nanos() as f64;
                (*min + Duration::from_nanos(extra as u64)).min(*max)
            }
            Latency::Bimodal { fast, slow, slow_share } => {
                let centre = if draws.chance(*slow_share) { *slow } else { *fast };
                between(draws, centre - centre / 10, centre + centre / 10)
            }
            Latency::Table(quantiles) => match &quantiles[..] {
                [] => Duration::ZERO,
                [only] => *only,
                many => {
                    let index = draws.below(many.len() as u64 - 1) as usize;
                    let (low, high) = (many[index], many[index + 1]);
                    between(draws, low.min(high), low.max(high))
                }
            },
        }
    }

    /// The longest possible delay.
    #[must_use]
    pub fn longest(&self) -> Duration {
        match self {
            Latency::Constant(delay) => *delay,
            Latency::Uniform { max, .. } | Latency::Exponential { max, .. } => *max,
            Latency::Bimodal { fast, slow, .. } => {
                let centre = *fast.max(slow);
                centre + centre / 10
            }
            Latency::Table(quantiles) => quantiles.iter().copied().max().unwrap_or(Duration::ZERO),
        }
    }

    /// Why no delay can be drawn; `None` if one can.
    pub(crate) fn error(&self) -> Option<String> {
        match self {
            Latency::Uniform { min, max } | Latency::Exponential { min, max, .. } if min > max => {
                Some(format!("min ({min}) is longer than max ({max})"))
            }
            Latency::Table(quantiles) if quantiles.is_empty() => Some("the table is empty".to_owned()),
            _ => None,
        }
    }
}

#[inline]
fn between(draws: &mut Draws, min: Duration, max: Duration) -> Duration {
    Duration::from_nanos(draws.between(min.as_nanos(), max.as_nanos()))
}

impl fmt::Display for Latency {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Latency::Constant(delay) => write!(f, "{delay}"),
            Latency::Uniform { min, max } => write!(f, "{min}–{max}"),
            Latency::Exponential { min, mean, max } => {
                write!(f, "{min} + exponential of mean {mean}, at most {max}")
            }
            Latency::Bimodal { fast, slow, slow_share } => write!(f, "{fast}, {slow_share} of them {slow}"),
            Latency::Table(quantiles) => write!(f, "a table of {} quantiles", quantiles.len()),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use stormglass_core::random::{CausalId, Purpose, Seed};

    #[test]
    fn every_distribution_has_the_expected_mean_and_bounds() {
        let ms = Duration::from_millis;
        let cases = [
            (Latency::Constant(ms(5)), 5.0),
            (Latency::Uniform { min: ms(1), max: ms(9) }, 5.0),
            (Latency::Exponential { min: ms(1), mean: ms(4), max: ms(1000) }, 5.0),
            (Latency::Bimodal { fast: ms(1), slow: ms(41), slow_share: Ratio::from_percent(10) }, 5.0),
            (Latency::Table(vec![ms(0), ms(5), ms(10)]), 5.0),
        ];
        for (latency, mean) in cases {
            let mut draws = Draws::new(CausalId::root(Seed(1), Purpose::Network), Purpose::Network);
            let samples: Vec<Duration> = (0..100_000).map(|_| latency.sample(&mut draws)).collect();
            let measured = samples.iter().map(|delay| delay.as_secs_f64()).sum::<f64>() / 100.0;
            assert!((measured - mean).abs() < mean / 50.0, "{latency}: mean {measured} ms, not {mean} ms");
            assert!(samples.iter().all(|&delay| delay <= latency.longest()), "{latency}");
        }
    }
}
