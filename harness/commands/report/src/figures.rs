//! The figures of one run, and their statistics over many runs.

mod units;

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};
use stormglass_availability::Measures;
use stormglass_availability::interval::student_quantile;
use stormglass_core::figure::{Figure, Unit};
use stormglass_explore::Report;

use crate::table::filled_columns;

#[doc(hidden)]
pub use units::MINUTES_FROM;
pub use units::{nines, with_unit};

/// The share on each side of a confidence interval of 99 %.
const TAIL: f64 = 0.005;
/// A run shows at most this many rows for one figure.
const ROWS: usize = 3;
/// Sums count in these parts of a unit.
const PARTS: f64 = 1e15;
/// A smaller difference between a prediction and an interval is a rounding error.
const ROUNDING: f64 = 1e-9;

/// The statistics of all figures of a sweep, by name. They do not depend on the order in which runs are added.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Figures(pub BTreeMap<String, Statistics>);

/// The measurements of one figure.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub struct Statistics {
    /// The unit of all numbers.
    pub unit: Unit,
    /// The number of measurements.
    pub samples: u64,
    /// The smallest value.
    pub min: f64,
    /// The largest value.
    pub max: f64,
    /// The smallest lower bound. Bounds can depend on settings that each seed draws.
    pub at_least: Option<f64>,
    /// The largest upper bound.
    pub at_most: Option<f64>,
    /// The number of measurements beyond their bounds.
    pub(crate) beyond: u64,
    sum: Sum,
    squares: Sum,
    /// `None` unless every measurement had a prediction.
    predictions: Option<Sum>,
}

/// A sum as an integer, because sums of floating-point numbers depend on their order. In JSON it is text: it needs 128 bits.
#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize)]
#[serde(into = "String", try_from = "String")]
struct Sum(i128);

impl Sum {
    fn of(value: f64) -> Sum {
        Sum((value * PARTS).round() as i128)
    }

    const fn plus(self, other: Sum) -> Sum {
        Sum(self.0.saturating_add(other.0))
    }

    fn mean(self, samples: u64) -> f64 {
        self.0 as f64 / PARTS / samples as f64
    }
}

impl From<Sum> for String {
    fn from(sum: Sum) -> String {
        format!("{}e-15", sum.0)
    }
}

impl TryFrom<String> for Sum {
    type Error = std::num::ParseIntError;
    fn try_from(text: String) -> Result<Sum, Self::Error> {
        text.trim_end_matches("e-15").parse().map(Sum)
    }
}

impl Statistics {
    fn of(figure: &Figure) -> Statistics {
        let &Figure { unit, value, at_least, at_most, predicted, .. } = figure;
        let (sum, squares, predictions) = (Sum::of(value), Sum::of(value * value), predicted.map(Sum::of));
        let beyond = u64::from(figure.is_beyond_bounds());
        Statistics {
            unit,
            samples: 1,
            min: value,
            max: value,
            at_least,
            at_most,
            beyond,
            sum,
            squares,
            predictions,
        }
    }

    fn merge(&mut self, other: &Statistics) {
        self.samples += other.samples;
        self.min = self.min.min(other.min);
        self.max = self.max.max(other.max);
        self.at_least = self.at_least.into_iter().chain(other.at_least).reduce(f64::min);
        self.at_most = self.at_most.into_iter().chain(other.at_most).reduce(f64::max);
        self.beyond += other.beyond;

        self.sum = self.sum.plus(other.sum);
        self.squares = self.squares.plus(other.squares);
        self.predictions = self.predictions.zip(other.predictions).map(|(own, other)| own.plus(other));
    }

    /// Whether each measurement kept its own bounds. `None` if none had any.
    #[must_use]
    pub fn is_within_bounds(&self) -> Option<bool> {
        self.at_least.or(self.at_most).map(|_| self.beyond == 0)
    }

    /// The mean value.
    #[must_use]
    pub fn mean(&self) -> f64 {
        self.sum.mean(self.samples)
    }

    /// The sum of all values.
    #[doc(hidden)]
    pub fn total(&self) -> f64 {
        self.sum.mean(1)
    }

    /// The mean of the predictions.
    #[must_use]
    pub fn predicted(&self) -> Option<f64> {
        self.predictions.map(|sum| sum.mean(self.samples))
    }

    /// Half the width of the 99 % confidence interval of the mean, if measurements are independent. `None` for a single one.
    #[must_use]
    pub fn margin(&self) -> Option<f64> {
        let degrees = self.samples.checked_sub(1).filter(|&degrees| degrees > 0)?;
        let variance = self.squares.mean(self.samples) - self.mean() * self.mean();
        let variance = if self.min < self.max { variance.max(0.0) } else { 0.0 };
        Some(student_quantile(TAIL, degrees) * (variance / degrees as f64).sqrt())
    }

    /// This interval, without values that the figure cannot have: negative ones, and shares above 1.
    #[doc(hidden)]
    pub fn interval(&self) -> Option<[f64; 2]> {
        let (mean, margin) = (self.mean(), self.margin()?);
        let lowest = if self.min >= 0.0 { 0.0 } else { f64::MIN };
        let highest = if self.unit == Unit::Share && self.max <= 1.0 + ROUNDING { 1.0 } else { f64::MAX };
        Some([mean - margin, mean + margin].map(|end| end.clamp(lowest, highest)))
    }

    /// The mean with this interval: `12ms ± 3ms`, or `80 % (37 % to 100 %)` if the possible values end within it.
    #[must_use]
    pub fn mean_and_margin(&self) -> String {
        let text = |value| with_unit(value, self.unit);
        let mean = self.mean();
        match self.margin().filter(|&margin| margin > 0.0).zip(self.interval()) {
            Some((margin, [low, high])) if low > mean - margin || high < mean + margin => {
                format!("{} ({} to {})", text(mean), text(low), text(high))
            }
            Some((margin, _)) => format!("{} ± {}", text(mean), text(margin)),
            None => text(mean),
        }
    }

    /// Whether the prediction lies in this interval. `None` if one of them is missing.
    #[must_use]
    pub fn agrees(&self) -> Option<bool> {
        Some((self.mean() - self.predicted()?).abs() <= self.margin()? + ROUNDING)
    }
}

impl Figures {
    /// Whether there are none.
    #[must_use]
    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// Adds the figures of a run. A value such as 0 / 0 is no measurement.
    pub fn add(&mut self, figures: &[Figure]) {
        for figure in figures.iter().filter(|figure| figure.value.is_finite()) {
            self.add_statistics(&figure.name, &Statistics::of(figure));
        }
    }

    /// Adds the figures of other runs.
    pub fn merge(&mut self, other: &Figures) {
        other.0.iter().for_each(|(name, statistics)| self.add_statistics(name, statistics));
    }

    fn add_statistics(&mut self, name: &str, more: &Statistics) {
        match self.0.get_mut(name) {
            Some(own) => own.merge(more),
            None => _ = self.0.insert(name.to_owned(), more.clone()),
        }
    }

    /// A table with a row for each figure.
    #[must_use]
    pub fn table(&self) -> String {
        let rows = self.0.iter().map(|(name, one)| {
            let text = |value| with_unit(value, one.unit);
            let exceeded =
                if one.beyond > 0 { format!(", EXCEEDED by {}", one.beyond) } else { String::new() };
            let outside = if one.agrees() == Some(false) { ", outside the interval" } else { "" };
            vec![
                name.clone(),
                one.samples.to_string(),
                one.mean_and_margin(),
                text(one.min),
                text(one.max),
                bounds(one.at_least, one.at_most, one.unit) + &exceeded,
                one.predicted().map(text).unwrap_or_default(),
                one.predicted().map(|predicted| text(one.mean() - predicted) + outside).unwrap_or_default(),
            ]
        });
        let headings = ["figure", "samples", "mean (99 %)", "min", "max", "bound", "predicted", "difference"];
        filled_columns(&headings, &rows.collect::<Vec<_>>())
    }
}

/// The figures of a run, followed by its common figures with other names.
#[must_use]
pub fn all_figures(report: &Report) -> Vec<Figure> {
    let is_new = |common: &&Figure| report.figures.iter().all(|own| own.name != common.name);
    let all = report.figures.iter().chain(report.common_figures.iter().filter(is_new));
    all.cloned().collect()
}

/// A table of the figures of one run.
#[must_use]
pub fn figures_table(figures: &[Figure]) -> String {
    filled_columns(&["figure", "measured", "bound", "predicted", ""], &figure_rows(figures))
}

/// The cells of this table.
pub(crate) fn figure_rows(figures: &[Figure]) -> Vec<Vec<String>> {
    let rows = shown(figures).into_iter().map(|figure| {
        vec![
            figure.name.clone(),
            with_unit(figure.value, figure.unit),
            bounds(figure.at_least, figure.at_most, figure.unit)
                + if figure.is_beyond_bounds() { ", EXCEEDED" } else { "" },
            figure.predicted.map(|predicted| with_unit(predicted, figure.unit)).unwrap_or_default(),
            figure.about.clone(),
        ]
    });
    rows.collect()
}

/// The measurements of a run. Of many with the same name, the largest one stands for all.
fn shown(figures: &[Figure]) -> Vec<Figure> {
    let mut shown: Vec<Figure> = Vec::new();
    let mut summed_up = Vec::new();
    for figure in figures {
        if summed_up.contains(&&figure.name) {
            continue;
        }
        let same: Vec<&Figure> = figures.iter().filter(|other| other.name == figure.name).collect();
        let largest = same.iter().max_by(|one, other| one.value.total_cmp(&other.value));
        let Some(&largest) =
            largest.filter(|_| same.len() > ROWS || figure.name == Measures::RTO && same.len() > 1)
        else {
            shown.push(figure.clone());
            continue;
        };
        let count = same.len() as f64;
        let mean = with_unit(same.iter().map(|one| one.value).sum::<f64>() / count, figure.unit);
        shown.push(Figure {
            predicted: same.iter().map(|one| one.predicted).sum::<Option<f64>>().map(|sum| sum / count),
            about: format!("the largest of {count}, whose mean is {mean}; {}", largest.about),
            ..largest.clone()
        });
        summed_up.push(&figure.name);
    }
    shown
}

/// The bounds of a figure: `≤ 2s`. Empty if it has none.
#[must_use]
pub fn bounds(at_least: Option<f64>, at_most: Option<f64>, unit: Unit) -> String {
    let bounds = [("≥", at_least), ("≤", at_most)];
    let bounds =
        bounds.iter().filter_map(|&(sign, bound)| Some(format!("{sign} {}", with_unit(bound?, unit))));
    bounds.collect::<Vec<_>>().join(", ")
}

#[cfg(test)]
mod tests {
    use super::*;

    fn figures(values: &[f64], predicted: f64) -> Figures {
        let mut figures = Figures::default();
        values.iter().for_each(|&value| figures.add(&[Figure::count("x", value).predicted(predicted)]));
        figures
    }

    /// With four degrees of freedom, t is 4.604. The standard error is √0.5.
    #[test]
    fn a_prediction_agrees_only_within_the_interval() {
        let agrees = |predicted| figures(&[1.0, 2.0, 3.0, 4.0, 5.0], predicted).0["x"].agrees();
        assert_eq!((agrees(6.25), agrees(6.26)), (Some(true), Some(false)));
        assert_eq!(figures(&[1.0], 1.0).0["x"].agrees(), None);
    }

    #[test]
    fn parts_of_a_sweep_merge_exactly_also_through_json() {
        let json = serde_json::to_string(&figures(&[1e6 / 3.0, 0.3], 0.1)).expect("it is valid JSON");
        let mut merged: Figures = serde_json::from_str(&json).expect("it was written above");
        merged.merge(&figures(&[0.2, 0.1], 0.1));
        assert_eq!(merged, figures(&[0.1, 0.2, 0.3, 1e6 / 3.0], 0.1));
    }
}
