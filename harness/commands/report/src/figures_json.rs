//! Figures for scripts. Durations are seconds, and shares are numbers from 0 to 1.

use serde_json::{Value, json};

use crate::figures::{Figures, Statistics};
use crate::{Tally, distributions};

/// An object with an entry for each figure.
pub(crate) fn figures(figures: &Figures) -> Value {
    figures.0.iter().map(|(name, value)| (name, figure(value))).collect()
}

fn figure(value: &Statistics) -> Value {
    let mean = value.mean();
    json!({
        "unit": value.unit,
        "samples": value.samples,
        "mean": mean,
        "interval": value.interval(),
        "min": value.min,
        "max": value.max,
        "predicted": value.predicted(),
        "difference": value.predicted().map(|predicted| mean - predicted),
        "agrees": value.agrees(),
        "at-least": value.at_least,
        "at-most": value.at_most,
        "within-bounds": value.is_within_bounds(),
    })
}

/// An object with an entry for each distribution.
pub(crate) fn distributions(tally: &Tally) -> Value {
    let entries = distributions::of(tally).map(|(name, distribution)| {
        let ([mean, median, p99, max], samples) =
            (distributions::seconds(distribution), distribution.samples());
        (name, json!({ "samples": samples, "mean": mean, "median": median, "p99": p99, "max": max }))
    });
    entries.collect()
}
