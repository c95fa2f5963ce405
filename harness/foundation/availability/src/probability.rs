//! Probabilities with exact complements, and confidence levels.
//!
//! Availability is often so close to 1 that 1 − A loses its digits: for three parallel regions it is 3·10⁻⁹. So every
//! formula computes both A and 1 − A, and never derives a small one from the other.

use std::fmt;
use std::str::FromStr;

/// An invalid argument of a model. The message says what is valid.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct InvalidInput(String);

impl InvalidInput {
    pub(super) fn new(why: impl Into<String>) -> InvalidInput {
        InvalidInput(why.into())
    }
}

impl fmt::Display for InvalidInput {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.0)
    }
}

impl std::error::Error for InvalidInput {}

/// A probability and its complement, for an availability or a reliability.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Probability {
    yes: f64,
    no: f64,
}

impl Probability {
    /// Probability 1.
    pub const CERTAIN: Probability = Probability { yes: 1.0, no: 0.0 };
    /// Probability 0.
    pub const IMPOSSIBLE: Probability = Probability { yes: 0.0, no: 1.0 };

    /// The probability `yes`.
    ///
    /// # Errors
    /// If it is not between 0 and 1.
    pub fn new(yes: f64) -> Result<Probability, InvalidInput> {
        match (0.0..=1.0).contains(&yes) {
            true => Ok(Probability { yes, no: 1.0 - yes }),
            false => {
                Err(InvalidInput::new(format!("{yes} is not a probability: write a number between 0 and 1")))
            }
        }
    }

    /// The share of `yes` in the sum of both weights. None is negative, and not both are zero.
    pub(super) fn share(yes: f64, no: f64) -> Probability {
        let sum = yes + no;
        Probability { yes: yes / sum, no: no / sum }
    }

    /// The probability with this complement, clamped to 0…1.
    pub(super) fn without(no: f64) -> Probability {
        let no = no.clamp(0.0, 1.0);
        Probability { yes: 1.0 - no, no }
    }

    /// The probability of being up, or of survival.
    #[must_use]
    pub const fn yes(self) -> f64 {
        self.yes
    }

    /// The probability of being down, or of failure: 1 − `yes` with all its digits.
    #[must_use]
    pub const fn no(self) -> f64 {
        self.no
    }

    /// The complement.
    #[must_use]
    pub const fn complement(self) -> Probability {
        Probability { yes: self.no, no: self.yes }
    }
}

/// With as many digits as needed close to 1: `0.998613`, `0.9999999973`.
impl fmt::Display for Probability {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if self.no == 0.0 {
            return f.pad("1");
        }
        // Three digits after the nines, at least six in all.
        let nines = (1..14).take_while(|&place| self.no < libm::pow(10.0, -f64::from(place))).count();
        f.pad(&format!("{:.*}", (nines + 4).clamp(6, 16), self.yes))
    }
}

/// A confidence level: how often an interval contains the true value, between 0 and 1.
#[derive(Clone, Copy, Debug, PartialEq, PartialOrd)]
pub struct Confidence(f64);

impl Confidence {
    /// 99 %.
    pub const DEFAULT: Confidence = Confidence(0.99);

    /// The confidence `share`.
    ///
    /// # Errors
    /// If it is not more than 0 and less than 1.
    pub fn new(share: f64) -> Result<Confidence, InvalidInput> {
        match share > 0.0 && share < 1.0 {
            true => Ok(Confidence(share)),
            false => Err(InvalidInput::new(format!(
                "{share} is not a confidence level: write a number between 0 and 1, such as 0.99"
            ))),
        }
    }

    /// The share as a number.
    #[must_use]
    pub const fn share(self) -> f64 {
        self.0
    }

    /// The probability that the true value is above the interval, which is also the probability that it is below.
    #[must_use]
    pub fn tail(self) -> f64 {
        (1.0 - self.0) / 2.0
    }

    /// The confidence that each of `intervals` needs so that all of them hold together (Bonferroni's inequality).
    #[must_use]
    pub fn shared_by(self, intervals: usize) -> Confidence {
        Confidence(1.0 - (1.0 - self.0) / intervals.max(1) as f64)
    }
}

/// `99%`.
impl fmt::Display for Confidence {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        // Rounded, because 0.99 · 100 is not exactly 99.
        f.pad(&format!("{}%", (self.0 * 1e6).round() / 1e4))
    }
}

impl FromStr for Confidence {
    type Err = InvalidInput;
    fn from_str(text: &str) -> Result<Confidence, InvalidInput> {
        let percent = text.trim().strip_suffix('%').map(|percent| format!("{}e-2", percent.trim()));
        let number = percent.as_deref().unwrap_or(text.trim()).parse().map_err(|_| {
            InvalidInput::new(format!(
                "`{text}` is not a confidence level: write a number between 0 and 1, such as 0.99"
            ))
        })?;
        Confidence::new(number)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// All nines are printed, and three digits after them.
    #[test]
    fn a_probability_prints_all_its_nines() {
        for (no, printed) in
            [(0.5, "0.500000"), (1.0 / 721.0, "0.998613"), (2.668e-9, "0.999999997332"), (0.0, "1")]
        {
            assert_eq!(Probability::without(no).to_string(), printed);
        }
    }

    /// Numbers out of range are rejected.
    #[test]
    fn invalid_probabilities_and_confidence_levels_are_rejected() {
        assert!(Probability::new(1.5).is_err() && Probability::new(f64::NAN).is_err());
        assert!(
            Confidence::new(0.0).is_err()
                && Confidence::new(1.0).is_err()
                && "sure".parse::<Confidence>().is_err()
        );
        assert_eq!(Confidence::DEFAULT.to_string(), "99%");
        assert_eq!(Confidence::DEFAULT.shared_by(4).to_string(), "99.75%");
    }
}
