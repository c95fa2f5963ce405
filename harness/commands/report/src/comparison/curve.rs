//! Charts with two axes: a figure over a parameter, and distributions.

use std::collections::BTreeMap;

use stormglass_availability::Distribution;
use stormglass_core::figure::Unit;

use super::axis::Axis;
use super::{Compared, Variant};
use crate::figures::with_unit;

/// A numeric setting in which the variants of a comparison differ.
#[derive(Clone, Debug)]
pub struct Parameter {
    key: String,
    unit: Unit,
    /// For the label of each variant, its line and its value.
    places: BTreeMap<String, (String, f64)>,
}

impl Parameter {
    /// A setting without values.
    #[must_use]
    pub fn new(key: &str, unit: Unit) -> Parameter {
        Parameter { key: key.to_owned(), unit, places: BTreeMap::new() }
    }

    /// Sets the value of the variant with this label. Variants that differ only in this setting have the same `line`.
    pub fn set(&mut self, label: &str, line: &str, value: f64) {
        self.places.insert(label.to_owned(), (line.to_owned(), value));
    }
}

pub(super) struct Curve {
    pub(super) title: String,
    /// What the horizontal axis shows.
    pub(super) over: String,
    pub(super) x: Axis,
    pub(super) y: Axis,
    pub(super) lines: Vec<Line>,
}

pub(super) struct Line {
    pub(super) name: String,
    /// From left to right.
    pub(super) points: Vec<Point>,
}

#[derive(Default)]
pub(super) struct Point {
    pub(super) x: f64,
    pub(super) y: f64,
    /// A point without details has no mark.
    pub(super) details: String,
    pub(super) is_violated: bool,
    pub(super) interval: Option<[f64; 2]>,
    pub(super) predicted: Option<f64>,
    pub(super) bounds: Vec<f64>,
}

impl Curve {
    /// The mean of a figure over the parameter.
    pub(super) fn of_means(figure: &Compared<'_>, parameter: &Parameter) -> Curve {
        let points = figure.values.iter().filter_map(|(variant, value)| {
            let (line, x) = parameter.places.get(&variant.label)?.clone();
            let point = Point {
                interval: value.interval(),
                predicted: value.predicted(),
                bounds: value.at_least.into_iter().chain(value.at_most).collect(),
                ..Point::marked(variant, x, value.mean(), &figure.cell(value))
            };
            Some((line, point))
        });
        Curve::new(figure.name.to_owned(), (&parameter.key, parameter.unit), points, |all| {
            Axis::around(all, figure.unit)
        })
    }

    /// The median, the 99th percentile and the maximum of a distribution over the parameter.
    pub(super) fn of_percentiles(
        name: &str,
        values: &[(&Variant, &Distribution)],
        parameter: &Parameter,
    ) -> Curve {
        let mut points = Vec::new();
        for (variant, distribution) in values {
            let Some((line, x)) = parameter.places.get(&variant.label) else { continue };
            for (word, percent) in [("median", 50), ("p99", 99), ("max", 100)] {
                let y = distribution.percentile(percent).as_secs_f64();
                points.push((
                    format!("{line} {word}"),
                    Point::marked(variant, *x, y, &with_unit(y, Unit::Seconds)),
                ));
            }
        }
        let title = format!("{name}: percentiles");
        Curve::new(title, (&parameter.key, parameter.unit), points, |all| Axis::spreading(all, Unit::Seconds))
    }

    /// The cumulative distribution of each variant.
    pub(super) fn cumulative(name: &str, values: &[(&Variant, &Distribution)]) -> Curve {
        let points = values.iter().flat_map(|(variant, distribution)| {
            (0..=100).map(|percent| {
                let (x, y) = (distribution.percentile(percent).as_secs_f64(), f64::from(percent) / 100.0);
                (variant.label.clone(), Point { x, y, ..Point::default() })
            })
        });
        Curve::new(format!("{name}: cumulative distribution"), (name, Unit::Seconds), points, |all| {
            Axis::around(all, Unit::Share)
        })
    }

    /// The distance of a value from the left, in percent.
    pub(super) fn left(&self, x: &f64) -> String {
        format!("{:.2}", self.x.position(*x))
    }

    /// The distance of a value from the top, in percent.
    pub(super) fn top(&self, y: &f64) -> String {
        format!("{:.2}", 100.0 - self.y.position(*y))
    }

    fn new(
        title: String,
        (over, unit): (&str, Unit),
        points: impl IntoIterator<Item = (String, Point)>,
        vertical: impl Fn(&[f64]) -> Axis,
    ) -> Curve {
        let (mut lines, mut xs, mut ys) = (Vec::<Line>::new(), Vec::new(), Vec::new());
        for (name, point) in points {
            xs.push(point.x);
            ys.push(point.y);
            ys.extend(point.interval.iter().flatten().chain(&point.predicted).chain(&point.bounds));
            match lines.iter_mut().find(|line| line.name == name) {
                Some(line) => line.points.push(point),
                None => lines.push(Line { name, points: vec![point] }),
            }
        }
        lines.iter_mut().for_each(|line| line.points.sort_by(|one, other| one.x.total_cmp(&other.x)));
        Curve { title, over: over.to_owned(), x: Axis::spreading(&xs, unit), y: vertical(&ys), lines }
    }
}

impl Point {
    fn marked(variant: &Variant, x: f64, y: f64, value: &str) -> Point {
        Point {
            x,
            y,
            details: format!("{}: {value}", variant.label),
            is_violated: variant.tally.violated > 0,
            ..Point::default()
        }
    }
}
