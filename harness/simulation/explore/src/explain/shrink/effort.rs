//! Limits the work for explaining or minimizing one failure.
//!
//! Work is counted in simulated events, not in time, so the result is the same on every machine.

use std::fmt;
use std::num::NonZeroU32;
use std::str::FromStr;

use stormglass_core::facts::Facts;

/// The default effort, in events.
pub(crate) const USUAL_WORK: u64 = 16_000_000;

/// All limits of work are divided by this for a system.
pub(crate) const fn slowness(facts: Facts) -> u64 {
    if facts.has_slow_events { 10 } else { 1 }
}

/// How much work to spend on a failure, as a multiple of the usual amount.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Effort(NonZeroU32);

impl Effort {
    /// The default: usually a few seconds.
    pub const DEFAULT: Effort = Effort(NonZeroU32::MIN);

    /// This multiple of the usual effort; `None` for zero.
    #[must_use]
    pub const fn times(factor: u32) -> Option<Effort> {
        match NonZeroU32::new(factor) {
            Some(factor) => Some(Effort(factor)),
            None => None,
        }
    }

    /// The next effort worth trying: ten times as much.
    #[must_use]
    pub const fn more(self) -> Effort {
        Effort(self.0.saturating_mul(TEN))
    }

    /// This multiple of `usual`.
    pub(crate) const fn of(self, usual: u64) -> u64 {
        usual.saturating_mul(self.0.get() as u64)
    }
}

const TEN: NonZeroU32 = NonZeroU32::new(10).expect("ten is not zero");

impl Default for Effort {
    fn default() -> Effort {
        Effort::DEFAULT
    }
}

impl fmt::Display for Effort {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.0.fmt(f)
    }
}

/// `more`, or a factor: `3`.
impl FromStr for Effort {
    type Err = String;

    fn from_str(text: &str) -> Result<Effort, String> {
        if text == "more" {
            return Ok(Effort::DEFAULT.more());
        }
        let factor = text.replace('_', "").parse().ok().and_then(Effort::times);
        factor.ok_or_else(|| {
            format!(
                "`{text}` is not an effort; write `more`, or how many times the usual effort: 1, 2, 10, …"
            )
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// An effort is `more` or a factor. The error for anything else names both.
    #[test]
    fn an_effort_is_a_word_or_a_factor() {
        assert_eq!("more".parse(), Ok(Effort::DEFAULT.more()));
        assert_eq!("3".parse(), Ok(Effort::times(3).unwrap()));
        for wrong in ["0", "-1", "1.5", "much", ""] {
            let error = wrong.parse::<Effort>().unwrap_err();
            assert!(error.contains("how many times the usual effort"), "{wrong}: {error}");
        }
    }
}
