//! The chart of one figure: a row for each variant, on a common axis. Positions are percentages of its width.

use super::axis::Axis;
use super::{Compared, Variant};
use crate::figures::{Statistics, with_unit};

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
            has_bars: axis.begins_at_zero(),
            ticks: axis
                .ticks()
                .into_iter()
                .map(|(position, text)| (format!("{position:.2}%"), text))
                .collect(),
            rows: figure
                .values
                .iter()
                .map(|(variant, value)| Row::of(figure, variant, value, &axis))
                .collect(),
        }
    }
}

impl<'c> Row<'c> {
    fn of(figure: &Compared<'_>, variant: &'c Variant, value: &Statistics, axis: &Axis) -> Row<'c> {
        let (position, text) =
            (|number| format!("{:.2}%", axis.position(number)), |number| with_unit(number, value.unit));
        Row {
            label: &variant.label,
            is_violated: variant.tally.violated > 0,
            value: text(value.mean()) + &figure.nines(value),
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

fn interval(value: &Statistics) -> [f64; 2] {
    value.interval().unwrap_or([value.mean(); 2])
}

fn range(value: &Statistics) -> Option<[f64; 2]> {
    value.at_least.or(value.at_most).map(|_| [value.min, value.max])
}
