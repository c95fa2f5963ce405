//! Deterministic randomness. Every random number depends only on the seed and on its cause, not on earlier draws.
//!
//! Every event has a [`CausalId`]: a hash of the id of its parent and of its index among the effects of the parent. The first
//! parent is the seed. Every draw is `hash(purpose, causal id, n)`.
//!
//! There is no shared stream of random numbers. If a fault or an operation is removed from a plan, only the events that it caused
//! change; all other events get the same random numbers. Minimizing and blame depend on this. All arithmetic uses integers, so
//! results are equal on every platform.

use std::fmt;

use serde::{Deserialize, Serialize};

/// The seed of a run. The same seed, scenario and version of Stormglass give the same run.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Serialize, Deserialize)]
#[serde(transparent)]
pub struct Seed(pub u64);

impl fmt::Display for Seed {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.0.fmt(f)
    }
}

/// 2⁶⁴ divided by the golden ratio. Its consecutive multiples are spread evenly (Knuth, TAOCP 6.4).
const GOLDEN: u64 = 0x9E37_79B9_7F4A_7C15;

/// Hashes two numbers into one: element `b` of the SplitMix64 sequence with seed `a` (Steele, Lea and Flood, OOPSLA 2014).
#[inline]
#[must_use]
pub const fn mix(a: u64, b: u64) -> u64 {
    let mut z = a.wrapping_add(b.wrapping_mul(GOLDEN));
    z = (z ^ (z >> 30)).wrapping_mul(0xBF58_476D_1CE4_E5B9);
    z = (z ^ (z >> 27)).wrapping_mul(0x94D0_49BB_1331_11EB);
    z ^ (z >> 31)
}

/// The id of an event, computed from its causes. Two runs have an event with the same id if all causes of the event are the same.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(transparent)]
pub struct CausalId(u64);

impl CausalId {
    /// The first cause of a seed. There is one for each purpose.
    #[inline]
    #[must_use]
    pub const fn root(seed: Seed, kind: Purpose) -> CausalId {
        CausalId(mix(mix(seed.0, 0x5EED), kind as u64))
    }

    /// The id of effect number `index` of this event.
    #[inline]
    #[must_use]
    pub const fn child(self, index: u64) -> CausalId {
        CausalId(mix(self.0, index + 1))
    }

    /// The id as a number, for digests and for the order of simultaneous events.
    #[inline]
    #[must_use]
    pub const fn as_u64(self) -> u64 {
        self.0
    }

    /// The id with this number: the inverse of [`CausalId::as_u64`].
    #[inline]
    #[must_use]
    pub const fn from_u64(id: u64) -> CausalId {
        CausalId(id)
    }
}

impl fmt::Debug for CausalId {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{:016x}", self.0)
    }
}

/// The purpose of a random draw. Draws with the same cause and different purposes are independent.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
#[repr(u64)]
pub enum Purpose {
    /// Random choices of a node or a client in a step.
    Node = 0x4E0D_E000,
    /// Latency, loss and duplication of messages.
    Network = 0x4E37_0000,
    /// Latency of disks, and which unsynced writes survive a power loss.
    Disk = 0xD15C_0000,
    /// The faults of a plan: kinds, times, targets and strength.
    Nemesis = 0x4E3E_5150,
    /// The operations of a plan: what, when, and by which client.
    Workload = 0x3081_0AD0,
    /// The sizes and settings of a plan.
    Settings = 0x4B0B_5000,
    /// The nodes that a fault selects when it begins, for example the leader.
    Target = 0x7A36_E700,
    /// The ids of boots, restarts and phases.
    Lifecycle = 0x11FE_0000,
}

/// A random number generator for one cause and one purpose.
#[derive(Clone, Debug)]
pub struct Draws {
    key: u64,
    drawn: u64,
}

impl Draws {
    /// A generator for `cause` and `purpose`, at its first draw.
    #[inline]
    #[must_use]
    pub const fn new(cause: CausalId, purpose: Purpose) -> Draws {
        // Spread the purpose over all bits, so that the sequences of two purposes do not overlap.
        Draws { key: cause.0 ^ (purpose as u64).wrapping_mul(0xD6E8_FEB8_6659_FD93), drawn: 0 }
    }

    /// The next 64 random bits.
    #[inline]
    pub const fn next(&mut self) -> u64 {
        self.drawn += 1;
        mix(self.key, self.drawn)
    }

    /// A uniform number in `0..bound` (bias below `bound`/2⁶⁴); 0 when `bound` is 0.
    #[inline]
    pub const fn below(&mut self, bound: u64) -> u64 {
        ((self.next() as u128 * bound as u128) >> 64) as u64
    }

    /// A uniform number in `low..=high`.
    ///
    /// # Panics
    /// If `low > high`.
    #[inline]
    pub const fn between(&mut self, low: u64, high: u64) -> u64 {
        assert!(low <= high, "cannot draw from an empty range");
        match high - low {
            u64::MAX => self.next(),
            width => low + self.below(width + 1),
        }
    }

    /// True with the given probability.
    #[inline]
    pub const fn chance(&mut self, probability: Ratio) -> bool {
        self.below(Ratio::ONE.0 as u64) < probability.0 as u64
    }

    /// A random element of `items`. `None` if it is empty.
    pub fn pick<'a, T>(&mut self, items: &'a [T]) -> Option<&'a T> {
        items.get(self.below(items.len() as u64) as usize)
    }

    /// Puts `items` in a uniformly random order (Fisher and Yates).
    pub fn shuffle<T>(&mut self, items: &mut [T]) {
        for end in (1..items.len()).rev() {
            items.swap(end, self.below(end as u64 + 1) as usize);
        }
    }
}

/// A number between 0 and 1 with a precision of one millionth: a probability or a share.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Default)]
pub struct Ratio(u32);

impl Ratio {
    /// 0.
    pub const ZERO: Ratio = Ratio(0);
    /// 1.
    pub const ONE: Ratio = Ratio(1_000_000);

    /// A ratio in parts per million.
    ///
    /// # Panics
    /// If `ppm` is greater than one million.
    #[must_use]
    pub const fn from_ppm(ppm: u32) -> Ratio {
        assert!(ppm <= 1_000_000, "a ratio is at most 1");
        Ratio(ppm)
    }

    /// A ratio in percent.
    ///
    /// # Panics
    /// If `percent` is greater than 100.
    #[must_use]
    pub const fn from_percent(percent: u32) -> Ratio {
        Ratio::from_ppm(percent * 10_000)
    }

    /// The ratio in parts per million.
    #[must_use]
    pub const fn ppm(self) -> u32 {
        self.0
    }

    /// `whole` multiplied by this ratio, rounded down.
    #[inline]
    #[must_use]
    pub const fn of(&self, whole: u64) -> u64 {
        (whole as u128 * self.0 as u128 / 1_000_000) as u64
    }

    /// Whether the ratio is 0.
    #[must_use]
    pub const fn is_zero(&self) -> bool {
        self.0 == 0
    }
}

impl fmt::Display for Ratio {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}%", f64::from(self.0) / 10_000.0)
    }
}

impl fmt::Debug for Ratio {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        fmt::Display::fmt(self, f)
    }
}

/// Serialized as a number between 0 and 1. A percentage such as `"5%"` is read too.
impl Serialize for Ratio {
    fn serialize<S: serde::Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.serialize_f64(f64::from(self.0) / 1e6)
    }
}

impl<'de> Deserialize<'de> for Ratio {
    fn deserialize<D: serde::Deserializer<'de>>(deserializer: D) -> Result<Ratio, D::Error> {
        struct Share;
        impl serde::de::Visitor<'_> for Share {
            type Value = Ratio;
            fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
                f.write_str("a number between 0 and 1, such as 0.05, or a percentage such as \"5%\"")
            }
            fn visit_str<E: serde::de::Error>(self, text: &str) -> Result<Ratio, E> {
                let is_decimal =
                    |number: &&str| number.bytes().all(|byte| matches!(byte, b'0'..=b'9' | b'.'));
                let number = text.trim().strip_suffix('%').map(str::trim_end).filter(is_decimal);
                match number.and_then(|number| number.parse::<f64>().ok()) {
                    None => Err(E::invalid_value(serde::de::Unexpected::Str(text), &self)),
                    Some(percent) if percent > 100.0 => {
                        Err(E::custom(format!("{text} is not between 0% and 100%")))
                    }
                    Some(percent) if percent > 0.0 && percent < 0.0001 => Err(E::custom(format!(
                        "{text} is too small; write at least 0.0001%, the smallest share"
                    ))),
                    Some(percent) => self.visit_f64(percent / 100.0),
                }
            }
            fn visit_f64<E: serde::de::Error>(self, share: f64) -> Result<Ratio, E> {
                if (0.0..=1.0).contains(&share) {
                    Ok(Ratio((share * 1e6).round() as u32))
                } else {
                    Err(E::custom(format!("{share} is not between 0 and 1")))
                }
            }
            fn visit_i64<E: serde::de::Error>(self, share: i64) -> Result<Ratio, E> {
                self.visit_f64(share as f64)
            }
            fn visit_u64<E: serde::de::Error>(self, share: u64) -> Result<Ratio, E> {
                self.visit_f64(share as f64)
            }
        }
        deserializer.deserialize_any(Share)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// 64,000 draws below 16 put 4,000 ± 5 σ (305) in each cell.
    #[test]
    fn draws_are_uniform_over_causes_and_over_counts() {
        let root = CausalId::root(Seed(7), Purpose::Node);
        let mut by_cause = [0u32; 16];
        let mut by_count = [0u32; 16];
        let mut one = Draws::new(root, Purpose::Network);
        for index in 0..64_000 {
            by_cause[Draws::new(root.child(index), Purpose::Network).below(16) as usize] += 1;
            by_count[one.below(16) as usize] += 1;
        }
        for cell in by_cause.into_iter().chain(by_count) {
            assert!((3_695..=4_305).contains(&cell), "{cell}");
        }
    }

    #[test]
    fn a_draw_depends_only_on_cause_purpose_and_count() {
        let cause = CausalId::root(Seed(1), Purpose::Node).child(3);
        let first = |cause, purpose| Draws::new(cause, purpose).next();
        assert_eq!(first(cause, Purpose::Disk), first(cause, Purpose::Disk));
        assert_ne!(first(cause, Purpose::Disk), first(cause, Purpose::Network));
        assert_ne!(first(cause, Purpose::Disk), first(cause.child(0), Purpose::Disk));
        assert_ne!(CausalId::root(Seed(1), Purpose::Node), CausalId::root(Seed(2), Purpose::Node));
    }

    #[test]
    fn probability_one_is_always_true_and_probability_zero_never() {
        let mut draws = Draws::new(CausalId::root(Seed(3), Purpose::Node), Purpose::Node);
        assert!((0..1000).all(|_| draws.chance(Ratio::ONE)));
        assert!((0..1000).all(|_| !draws.chance(Ratio::ZERO)));
        assert_eq!(draws.between(5, 5), 5);
        assert!((0..1000).all(|_| (3..=9).contains(&draws.between(3, 9))));
    }
}
