//! The distributions of a sweep, as the cells of a table.

use stormglass_availability::Distribution;
use stormglass_core::figure::Unit;

use crate::availability::AvailabilitySummary;
use crate::figures::with_unit;
use crate::result::Tally;

/// The headings of [`cells`].
pub const HEADINGS: [&str; 5] = ["samples", "mean", "median", "p99", "max"];

/// The distributions of a sweep with their names; none unless it measured them.
pub fn of(tally: &Tally) -> impl Iterator<Item = (&str, &Distribution)> {
    tally.availability.iter().flat_map(AvailabilitySummary::distributions)
}

/// The cells of its row.
pub fn cells(distribution: &Distribution) -> Vec<String> {
    let times = seconds(distribution).map(|time| with_unit(time, Unit::Seconds));
    [distribution.samples().to_string()].into_iter().chain(times).collect()
}

/// The mean, the median, the 99th percentile and the maximum.
pub fn seconds(distribution: &Distribution) -> [f64; 4] {
    let [median, p99, max] = [50, 99, 100].map(|percent| distribution.percentile(percent).as_secs_f64());
    [distribution.mean().as_secs_f64(), median, p99, max]
}
