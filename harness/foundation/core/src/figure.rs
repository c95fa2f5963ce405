//! Figures: numbers that a run measures, such as its recovery time. Reports show them next to their bounds and predictions.

use serde::{Deserialize, Serialize};

use crate::time::Duration;

/// One measurement. A run can report several with the same name.
#[must_use]
#[derive(Clone, Debug, PartialEq)]
pub struct Figure {
    /// What was measured: `RTO`.
    pub name: String,
    /// The unit of all its numbers.
    pub unit: Unit,
    /// The measured value.
    pub value: f64,
    /// The smallest value that the system promises. A drill with a figure beyond one of its bounds does not pass.
    pub at_least: Option<f64>,
    /// The largest value that the system promises.
    pub at_most: Option<f64>,
    /// The mean value that a formula predicts.
    pub predicted: Option<f64>,
    /// Details for the report of a single run, such as the fault that caused a loss.
    pub about: String,
    /// Whether it says that a [condition](crate::reach) has held, with 1, or has not, with 0.
    pub is_condition: bool,
}

/// The unit of a figure.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Unit {
    /// A duration.
    Seconds,
    /// A share from 0 to 1.
    Share,
    /// A number of things.
    Count,
}

/// A number in the unit of a figure. Durations become seconds.
pub trait Amount {
    /// The number.
    fn amount(self) -> f64;
}

impl Amount for f64 {
    fn amount(self) -> f64 {
        self
    }
}

impl Amount for Duration {
    fn amount(self) -> f64 {
        self.as_nanos() as f64 / 1e9
    }
}

impl Figure {
    /// A duration.
    pub fn time(name: &str, value: Duration) -> Figure {
        Figure { unit: Unit::Seconds, ..Figure::count(name, value.amount()) }
    }

    /// A share from 0 to 1.
    pub fn share(name: &str, value: f64) -> Figure {
        Figure { unit: Unit::Share, ..Figure::count(name, value) }
    }

    /// A number of things.
    pub fn count(name: &str, value: f64) -> Figure {
        let (name, about) = (name.to_owned(), String::new());
        Figure {
            name,
            unit: Unit::Count,
            value,
            at_least: None,
            at_most: None,
            predicted: None,
            about,
            is_condition: false,
        }
    }

    /// Sets the smallest value that the system promises.
    pub fn at_least(self, bound: impl Amount) -> Figure {
        Figure { at_least: Some(bound.amount()), ..self }
    }

    /// Sets the largest value that the system promises.
    pub fn at_most(self, bound: impl Amount) -> Figure {
        Figure { at_most: Some(bound.amount()), ..self }
    }

    /// Whether the value breaks one of the bounds.
    #[must_use]
    pub fn is_beyond_bounds(&self) -> bool {
        self.at_least.is_some_and(|bound| self.value < bound)
            || self.at_most.is_some_and(|bound| self.value > bound)
    }

    /// Sets the mean value that a formula predicts.
    pub fn predicted(self, mean: impl Amount) -> Figure {
        Figure { predicted: Some(mean.amount()), ..self }
    }

    /// Sets the details.
    pub fn about(self, details: impl Into<String>) -> Figure {
        Figure { about: details.into(), ..self }
    }
}
