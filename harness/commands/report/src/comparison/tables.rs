//! The tables that the text and the page share.

use stormglass_core::numbered::sort_by;

use super::{Compared, Comparison, Variant};
use crate::distributions;
use crate::figures::{Statistics, bounds, with_unit};

/// The last cell of a row whose prediction is not confirmed.
pub(super) const OUTSIDE: &str = "OUTSIDE the interval";
/// The last cell of a row whose bound is not kept.
pub(super) const BEYOND: &str = "BEYOND the bound";

/// A table with at least one row.
pub(super) struct Table {
    pub(super) title: String,
    pub(super) headings: Vec<String>,
    pub(super) rows: Vec<Vec<String>>,
}

/// The means, with a column for each variant. Figures that only some of the systems report have tables of their own.
pub(super) fn means(comparison: &Comparison) -> Vec<Table> {
    let mut figures = comparison.figures();
    // Many small tables would only repeat the table of predictions.
    let is_predicted =
        figures.iter().flat_map(|figure| &figure.values).all(|(_, value)| value.predicted().is_some());
    if is_predicted && figures.windows(2).any(|pair| pair[0].systems() != pair[1].systems()) {
        return Vec::new();
    }
    figures.retain(|figure| !comparison.is_flat(figure));
    sort_by(&mut figures, |one, other| {
        let (one, other) = (one.systems(), other.systems());
        other.len().cmp(&one.len()).then(one.cmp(&other))
    });
    let tables = figures.chunk_by(|one, other| one.systems() == other.systems()).map(|figures| {
        let systems = figures[0].systems();
        let variants: Vec<&Variant> = comparison
            .variants
            .iter()
            .filter(|variant| systems.contains(&variant.scenario.system[..]))
            .collect();
        let title = match variants.len() == comparison.variants.len() {
            true => "Means with their 99 % intervals".to_owned(),
            false => format!("Means of {}", Vec::from_iter(systems).join(", ")),
        };
        let labels = variants.iter().map(|variant| variant.label.clone());
        let rows = figures.iter().map(|figure| row_of_means(figure, &variants)).collect();
        Table { title, headings: [String::new()].into_iter().chain(labels).collect(), rows }
    });
    tables.collect()
}

fn row_of_means(figure: &Compared<'_>, variants: &[&Variant]) -> Vec<String> {
    let cells = variants.iter().map(|variant| {
        let value = figure.values.iter().find(|(own, _)| own.label == variant.label);
        value.map_or("–".to_owned(), |(_, value)| figure.cell(value))
    });
    [figure.name.to_owned()].into_iter().chain(cells).collect()
}

/// The table of distributions, if variants have any.
pub(super) fn percentiles(comparison: &Comparison) -> Option<Table> {
    let rows = comparison.distributions().into_iter().flat_map(|(name, values)| {
        values.into_iter().map(move |(variant, one)| {
            [vec![name.to_owned(), variant.label.clone()], distributions::cells(one)].concat()
        })
    });
    let headings = ["figure", "of"].iter().chain(&distributions::HEADINGS).map(ToString::to_string).collect();
    let table = Table { title: "Distributions over all runs".to_owned(), headings, rows: rows.collect() };
    (!table.rows.is_empty()).then_some(table)
}

/// The tables of predictions and of bounds, if figures have any.
pub(super) fn promises(comparison: &Comparison) -> Vec<Table> {
    let figures = comparison.figures();
    let table = |title: &str, headings: &[&str], cells: fn(&Statistics) -> Option<Vec<String>>| {
        let rows = figures.iter().flat_map(|figure| {
            figure.values.iter().filter_map(move |(variant, value)| {
                let names = vec![figure.name.to_owned(), variant.label.clone(), value.samples.to_string()];
                Some([names, cells(value)?].concat())
            })
        });
        let headings = ["figure", "of", "samples"].iter().chain(headings).map(ToString::to_string).collect();
        Table { title: title.to_owned(), headings, rows: rows.collect() }
    };
    let tables = [
        table("Predictions", &["measured (99 %)", "predicted", "difference", ""], prediction),
        table("Bounds", &["min", "max", "bound", ""], bound),
    ];
    tables.into_iter().filter(|table| !table.rows.is_empty()).collect()
}

fn prediction(value: &Statistics) -> Option<Vec<String>> {
    let predicted = value.predicted()?;
    let result = match value.agrees() {
        Some(true) => "agrees",
        Some(false) => OUTSIDE,
        None => "one sample has no interval",
    };
    let [predicted, difference] =
        [predicted, value.mean() - predicted].map(|number| with_unit(number, value.unit));
    Some(vec![value.mean_and_margin(), predicted, difference, result.to_owned()])
}

fn bound(value: &Statistics) -> Option<Vec<String>> {
    let &Statistics { min, max, at_least, at_most, unit, .. } = value;
    let result = if value.is_within_bounds()? { "within" } else { BEYOND };
    Some(vec![with_unit(min, unit), with_unit(max, unit), bounds(at_least, at_most, unit), result.to_owned()])
}
