//! Backoff: how long a client waits before it retries.
//!
//! Immediate retries add load to a system that is already slow, and clients that retry at the same time overload it together. Both
//! can keep a system down after the original fault has ended (Bronson, Aghayev, Charapko, Zhu: "Metastable Failures in Distributed
//! Systems", HotOS 2021). Exponential backoff reduces the number of retries, and jitter spreads them over time.
//!
//! The client itself decides when an attempt has failed and when to give up.

use serde::{Deserialize, Serialize};

use crate::random::{Draws, Ratio};
use crate::time::Duration;

/// How long to wait between a failed attempt and the next one.
///
/// In scenarios: `"none"`, `{ fixed = "50ms" }` or `{ exponential = { first = "50ms", cap = "1s", jitter = 0.5 } }`.
///
/// ```
/// use stormglass_core::prelude::*;
/// use stormglass_core::retry::Backoff;
///
/// let (first, cap) = (Duration::from_millis(50), Duration::from_millis(300));
/// let backoff = Backoff::Exponential { first, cap, jitter: Ratio::ZERO };
/// let mut draws = Draws::new(CausalId::root(Seed(1), Purpose::Node), Purpose::Node);
/// let waits = [1, 2, 3, 4].map(|failures| backoff.wait(failures, &mut draws).as_millis());
/// assert_eq!(waits, [50, 100, 200, 300]);
/// ```
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[cfg_attr(
    feature = "schema",
    schemars(description = "How long to wait between a failed attempt and the next one.")
)]
#[serde(rename_all = "kebab-case", rename_all_fields = "kebab-case", deny_unknown_fields)]
pub enum Backoff {
    /// Retry immediately.
    #[default]
    None,
    /// Always wait the same time.
    Fixed(Duration),
    /// Double the wait after each failure, up to a limit.
    Exponential {
        /// The wait after the first failure.
        first: Duration,
        /// The longest wait.
        cap: Duration,
        /// The random part of each wait. With 0, all clients wait equally long. With 1, a wait is between zero and the full
        /// duration ("full jitter").
        #[serde(default)]
        jitter: Ratio,
    },
}

impl Backoff {
    /// How long to wait after `failures` failed attempts in a row. Pass [`Context::rng`](crate::context::Context::rng) as `draws`. It
    /// is used only with jitter.
    #[must_use]
    pub fn wait(&self, failures: u32, draws: &mut Draws) -> Duration {
        match *self {
            Backoff::None => Duration::ZERO,
            Backoff::Fixed(span) => span,
            Backoff::Exponential { first, cap, jitter } => {
                let doublings = failures.saturating_sub(1).min(63);
                let longest = first.as_nanos().saturating_mul(1 << doublings).min(cap.as_nanos());
                let random_part = jitter.of(longest);
                let reduction = if random_part == 0 { 0 } else { draws.between(0, random_part) };
                Duration::from_nanos(longest - reduction)
            }
        }
    }

    /// Why this backoff is invalid, with the name of the wrong setting. `None` if it is valid.
    #[must_use]
    pub fn problem(&self) -> Option<String> {
        match *self {
            Backoff::Fixed(span) if span.is_zero() => {
                Some("`fixed` is 0s; write \"none\" to retry immediately".to_owned())
            }
            Backoff::Exponential { first, .. } if first.is_zero() => {
                Some("`first` is 0s, and must be longer".to_owned())
            }
            Backoff::Exponential { first, cap, .. } if cap < first => {
                Some(format!("`cap` is {cap}, shorter than `first` of {first}"))
            }
            _ => None,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::random::{CausalId, Purpose, Seed};

    fn draws(seed: u64) -> Draws {
        Draws::new(CausalId::root(Seed(seed), Purpose::Node), Purpose::Node)
    }

    fn exponential(jitter: Ratio) -> Backoff {
        let (first, cap) = (Duration::from_millis(10), Duration::from_secs(1));
        Backoff::Exponential { first, cap, jitter }
    }

    #[test]
    fn waits_double_up_to_the_cap() {
        let waits = [0, 1, 2, 7, 8, 64, u32::MAX]
            .map(|failures| exponential(Ratio::ZERO).wait(failures, &mut draws(1)).as_millis());
        assert_eq!(waits, [10, 10, 20, 640, 1_000, 1_000, 1_000]);
    }

    #[test]
    fn jitter_spreads_waits_over_the_random_part() {
        for (percent, shortest) in [(50, 80), (100, 0)] {
            let backoff = exponential(Ratio::from_percent(percent));
            let waits: Vec<u64> =
                (0..1_000).map(|seed| backoff.wait(5, &mut draws(seed)).as_millis()).collect();
            let (least, most) = (waits.iter().min().unwrap(), waits.iter().max().unwrap());
            assert!((shortest..shortest + 5).contains(least) && (155..=160).contains(most), "{least} {most}");
        }
    }

    /// The next draw of the step is then the same.
    #[test]
    fn without_jitter_no_random_number_is_drawn() {
        for backoff in [Backoff::None, Backoff::Fixed(Duration::from_millis(5)), exponential(Ratio::ZERO)] {
            let (mut used, mut fresh) = (draws(3), draws(3));
            let _ = backoff.wait(4, &mut used);
            assert_eq!(used.next(), fresh.next());
        }
    }

    #[test]
    fn invalid_settings_are_reported_by_name() {
        let (none, some) = (Duration::ZERO, Duration::from_millis(5));
        let of = |first, cap| Backoff::Exponential { first, cap, jitter: Ratio::ZERO };
        for (backoff, name) in
            [(Backoff::Fixed(none), "fixed"), (of(none, some), "first"), (of(some, none), "cap")]
        {
            assert!(backoff.problem().unwrap().contains(name));
        }
        for backoff in [Backoff::None, Backoff::Fixed(some), of(some, some)] {
            assert_eq!(backoff.problem(), None);
        }
    }
}
