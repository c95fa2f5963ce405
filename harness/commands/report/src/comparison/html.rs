//! A comparison as one HTML file. Its charts are SVG, and need neither scripts nor a network.

use std::cmp::Reverse;

use askama::Template;

use super::chart::Chart;
use super::curve::{Curve, Parameter};
use super::tables::{self, Table};
use super::{Compared, Comparison, Variant};
use crate::distributions;

use crate::result::Outcome;

/// The number of lines that a chart can tell apart.
const COLOURS: usize = 8;

#[derive(Template)]
#[template(path = "comparison.html")]
struct HtmlTemplate<'c> {
    comparison: &'c Comparison,
    charts: Vec<Chart<'c>>,
    curves: Vec<Curve>,
    percentiles: Option<Table>,
    promises: Vec<Table>,
    means: Vec<Table>,
    /// Cells with these texts are highlighted.
    warnings: [&'static str; 2],
    style: String,
}

impl Comparison {
    /// The page: the result of each variant, a chart for each figure, and the tables.
    #[must_use]
    pub fn html(&self) -> String {
        self.page(None)
    }

    /// The same page, whose charts are curves over this parameter.
    #[must_use]
    pub fn html_over(&self, parameter: &Parameter) -> String {
        self.page(Some(parameter))
    }

    fn page(&self, parameter: Option<&Parameter>) -> String {
        let mut figures = self.figures();
        // A single number without a prediction or a bound has nothing to be compared with.
        figures.retain(|figure| {
            !self.is_flat(figure) && (figure.values.len() > 1 || promised(figure) != (false, false))
        });
        figures.sort_by_key(|figure| Reverse(promised(figure)));
        let (charts, mut curves) = match parameter {
            Some(parameter) => {
                (Vec::new(), figures.iter().map(|figure| Curve::of_means(figure, parameter)).collect())
            }
            None => (figures.iter().map(Chart::of).collect(), Vec::new()),
        };
        for (name, values) in self.distributions() {
            if values
                .windows(2)
                .all(|pair| distributions::cells(pair[0].1) == distributions::cells(pair[1].1))
            {
                continue;
            }
            let percentiles = parameter.map(|parameter| Curve::of_percentiles(name, &values, parameter));
            let both = percentiles.into_iter().chain([Curve::cumulative(name, &values)]);
            curves.extend(both.filter(|curve| curve.lines.len() <= COLOURS));
        }
        let page = HtmlTemplate {
            comparison: self,
            charts,
            curves,
            percentiles: tables::percentiles(self),
            promises: tables::promises(self),
            means: tables::means(self),
            warnings: [tables::OUTSIDE, tables::BEYOND],
            style: [crate::page::STYLE, include_str!("../../templates/comparison.css")].concat(),
        };
        page.render().expect("writing to a string cannot fail")
    }
}

impl Variant {
    /// The class of its result.
    fn class(&self) -> &'static str {
        match self.tally.outcome(&self.scenario) {
            Outcome::Ok => "good",
            Outcome::Unknown => "lost",
            Outcome::Found | Outcome::NotFound | Outcome::Violated => "bad",
        }
    }
}

/// Whether a figure has a prediction, and whether it has a bound.
fn promised(figure: &Compared<'_>) -> (bool, bool) {
    let values = || figure.values.iter().map(|(_, value)| value);
    (
        values().any(|value| value.predicted().is_some()),
        values().any(|value| value.is_within_bounds().is_some()),
    )
}
