//! A comparison as one HTML file. Its charts are SVG, and need neither scripts nor a network.

use askama::Template;

use super::chart::Chart;
use super::tables::{self, Table};
use super::{Comparison, Variant};
use crate::result::Outcome;

#[derive(Template)]
#[template(path = "comparison.html")]
struct HtmlTemplate<'c> {
    comparison: &'c Comparison,
    charts: Vec<Chart<'c>>,
    promises: Vec<Table>,
    means: Vec<Table>,
    /// Cells with these texts are highlighted.
    warnings: [&'static str; 2],
    style: &'static str,
}

impl Comparison {
    /// The page: the result of each variant, a chart for each figure, and the tables.
    #[must_use]
    pub fn html(&self) -> String {
        let mut charts: Vec<Chart<'_>> = self.figures().iter().map(Chart::of).collect();
        // A single number without a prediction or a bound has nothing to be compared with.
        charts.retain(
            |chart| !matches!(&chart.rows[..], [row] if row.predicted.is_none() && row.bounds.is_empty()),
        );
        charts.sort_by_key(|Chart { rows, .. }| {
            (rows.iter().all(|row| row.predicted.is_none()), rows.iter().all(|row| row.bounds.is_empty()))
        });
        let page = HtmlTemplate {
            comparison: self,
            charts,
            promises: tables::promises(self),
            means: tables::means(self),
            warnings: [tables::OUTSIDE, tables::BEYOND],
            style: concat!(include_str!("../../page/page.css"), include_str!("../../page/comparison.css")),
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
