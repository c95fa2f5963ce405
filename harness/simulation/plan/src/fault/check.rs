//! Finds parameters of faults that are impossible or have no effect.

use stormglass_core::random::Ratio;
use stormglass_core::time::{Duration, Skew};

use super::Fault;
use crate::latency::Latency;
use crate::problem::Problem;
use crate::validate::{check_duration, check_latency};

/// A larger factor is a typing error.
const FACTOR_MAX: u32 = 1_000_000;
/// The most bits that flip at once.
const BITS_MAX: u32 = 1_000_000;

/// Collects the problems of one fault.
pub(crate) struct Checker<'p> {
    path: String,
    problems: &'p mut Vec<Problem>,
}

impl<'p> Checker<'p> {
    /// Starts with a fault at `path`, such as `fault[2].inject`.
    pub(crate) fn new(path: &str, fault: &Fault, problems: &'p mut Vec<Problem>) -> Checker<'p> {
        Checker { path: format!("{path}.{}", fault.name()), problems }
    }

    /// Adds a problem with the parameter `field`, or with the whole fault if `field` is empty.
    pub(super) fn add(&mut self, field: &str, problem: impl FnOnce(String) -> Problem) {
        let path = if field.is_empty() { self.path.clone() } else { format!("{}.{field}", self.path) };
        self.problems.push(problem(path));
    }

    /// Checks a fault that is the parameter `field`.
    pub(super) fn inner(&mut self, field: &str, fault: &Fault) {
        fault.check(&format!("{}.{field}", self.path), self.problems);
    }

    /// Adds a problem with a parameter because of which the fault would have no effect.
    pub(super) fn no_effect(&mut self, field: &str, what: &str, expected: &str) {
        self.add(field, |path| Problem::new(path, what).expected(expected));
    }

    /// Checks a factor. `no_effect` is whether the fault would have no effect with it.
    pub(super) fn factor(&mut self, factor: u32, no_effect: bool) {
        if no_effect {
            self.no_effect("factor", &format!("a factor of {factor} has no effect"), "at least 2");
        } else if !(1..=FACTOR_MAX).contains(&factor) {
            self.add("factor", |path| {
                Problem::new(path, format!("a factor of {factor} is out of range"))
                    .expected(format!("from 1 to {FACTOR_MAX}"))
            });
        }
    }

    pub(super) fn rate(&mut self, rate: Ratio) {
        if rate.is_zero() {
            self.no_effect("rate", "a rate of 0 has no effect", SMALLEST_SHARE);
        }
    }

    pub(super) fn skew(&mut self, by: Skew) {
        if by == Skew::ZERO {
            self.no_effect("by", "a change of 0 has no effect", "such as \"-150ms\"");
        }
    }

    pub(super) fn bits(&mut self, bits: u32) {
        if !(1..=BITS_MAX).contains(&bits) {
            self.add("bits", |path| {
                Problem::new(path, format!("{bits} bits are out of range"))
                    .expected(format!("from 1 to {BITS_MAX}"))
            });
        }
    }

    pub(super) fn clients(&mut self, clients: u32) {
        if clients == 0 {
            self.no_effect("clients", "with 0 clients, the fault has no effect", "at least 1");
        }
    }

    pub(super) fn span(&mut self, field: &str, span: Duration) {
        check_duration(&format!("{}.{field}", self.path), span, self.problems);
    }

    pub(super) fn latency(&mut self, field: &str, latency: &Latency) {
        check_latency(&format!("{}.{field}", self.path), latency, self.problems);
    }
}

/// What is expected instead of a share of 0.
pub(super) const SMALLEST_SHARE: &str = "at least 0.000001 (0.0001%), because less is rounded to 0";
