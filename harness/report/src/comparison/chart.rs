//! The chart of one figure: a row for each variant, on a common axis. Positions are percentages of its width.

use stormglass_core::figure::Unit;

use super::{Compared, Variant};
use crate::figures::{Statistics, with_unit};

/// An axis has about this many steps.
const STEPS: f64 = 4.0;

pub(super) struct Chart<'c> {
    pub(super) name: &'c str,
    /// Bars would mislead on an axis that does not begin at zero.
    pub(super) has_bars: bool,
    pub(super) ticks: Vec<(String, String)>,
    pub(super) rows: Vec<Row<'c>>,
}

pub(super) struct Row<'c> {
    pub(super) label: &'c str,
    pub(super) is_violated: bool,
    pub(super) value: String,
    pub(super) details: String,
    pub(super) mean: String,
    pub(super) interval: [String; 2],
    /// The smallest and the largest value, if there is a bound to compare them with.
    pub(super) range: Option<[String; 2]>,
    pub(super) predicted: Option<String>,
    pub(super) bounds: Vec<String>,
}

impl<'c> Chart<'c> {
    pub(super) fn of(figure: &Compared<'c>) -> Chart<'c> {
        let mut shown = Vec::new();
        for (_, value) in &figure.values {
            shown.extend(interval(value).into_iter().chain(range(value).into_iter().flatten()));
            shown.extend([value.predicted(), value.at_least, value.at_most].into_iter().flatten());
        }
        let axis = Axis::around(&shown, figure.unit);
        Chart {
            name: figure.name,
            has_bars: axis.first == 0,
            ticks: axis.ticks().map(|tick| (axis.position(tick), with_unit(tick, figure.unit))).collect(),
            rows: figure.values.iter().map(|(variant, value)| Row::of(variant, value, &axis)).collect(),
        }
    }
}

impl<'c> Row<'c> {
    fn of(variant: &'c Variant, value: &Statistics, axis: &Axis) -> Row<'c> {
        let (position, text) = (|number| axis.position(number), |number| with_unit(number, value.unit));
        Row {
            label: &variant.label,
            is_violated: variant.tally.violated > 0,
            value: text(value.mean()),
            details: format!(
                "{}; from {} to {}; samples: {}",
                value.mean_and_margin(),
                text(value.min),
                text(value.max),
                value.samples
            ),
            mean: position(value.mean()),
            interval: interval(value).map(position),
            range: range(value).map(|range| range.map(position)),
            predicted: value.predicted().map(position),
            bounds: value.at_least.into_iter().chain(value.at_most).map(position).collect(),
        }
    }
}

/// The confidence interval, without values that the figure cannot have.
fn interval(value: &Statistics) -> [f64; 2] {
    let (mean, margin) = (value.mean(), value.margin().unwrap_or(0.0));
    let lowest = if value.min >= 0.0 { 0.0 } else { f64::MIN };
    // A sum of shares can exceed 1 by a rounding error.
    let highest = if value.unit == Unit::Share && value.max <= 1.0 + 1e-9 { 1.0 } else { f64::MAX };
    [mean - margin, mean + margin].map(|end| end.clamp(lowest, highest))
}

fn range(value: &Statistics) -> Option<[f64; 2]> {
    value.at_least.or(value.at_most).map(|_| [value.min, value.max])
}

/// An axis from `first × step` to `last × step`.
struct Axis {
    step: f64,
    first: i64,
    last: i64,
}

impl Axis {
    /// An axis with round ticks that includes zero. Shares near 100 % would all look equal there, so their axis begins later.
    fn around(values: &[f64], unit: Unit) -> Axis {
        let values = values.iter().copied().filter(|value| value.is_finite());
        let (min, max) = (values.clone().fold(f64::MAX, f64::min), values.fold(0.0, f64::max));
        let (low, high) = match unit {
            Unit::Share if min > 0.6 && min < 1.0 => (min, max.max(1.0)),
            _ if min == 0.0 && max == 0.0 => (0.0, 1.0),
            _ => (min.min(0.0), max),
        };
        // Smaller steps would be lost when the ticks are rounded.
        let smallest = if unit == Unit::Count { -2 } else { -5 };
        let mut steps =
            (smallest..30).flat_map(|power| [1.0, 2.0, 5.0].map(|digit| digit * 10f64.powi(power)));
        let step = steps.find(|step| step * STEPS >= high - low).unwrap_or(high - low);
        // Rounding errors must not add a step.
        let first = (low / step + 1e-6).floor() as i64;
        Axis { step, first, last: ((high / step - 1e-6).ceil() as i64).max(first + 1) }
    }

    fn ticks(&self) -> impl Iterator<Item = f64> {
        (self.first..=self.last).map(|tick| tick as f64 * self.step)
    }

    fn position(&self, value: f64) -> String {
        let share = (value / self.step - self.first as f64) / (self.last - self.first) as f64;
        format!("{:.2}%", share.clamp(0.0, 1.0) * 100.0)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_axis_has_round_ticks_around_all_values() {
        for (values, unit, expected) in [
            ([0.012, 0.055], Unit::Seconds, "0s, 20ms, 40ms, 60ms"),
            ([0.9975, 0.9999], Unit::Share, "99.7 %, 99.8 %, 99.9 %, 100 %"),
            ([1.0, 1.0], Unit::Share, "0 %, 50 %, 100 %"),
            ([0.0, 0.0], Unit::Count, "0, 0.5, 1"),
            ([-3.0, 9.0], Unit::Count, "-5, 0, 5, 10"),
        ] {
            let ticks: Vec<String> =
                Axis::around(&values, unit).ticks().map(|tick| with_unit(tick, unit)).collect();
            assert_eq!(ticks.join(", "), expected);
        }
    }
}
