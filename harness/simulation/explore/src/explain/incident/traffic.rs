//! Success and latency by region, in equal intervals of time.

use stormglass_availability::{Percentiles, RequestResult};
use stormglass_core::time::{Duration, Time};
use stormglass_plan::plan::Plan;

/// The most intervals of all regions together.
const MAX_INTERVALS: u64 = 8_000;
/// An average interval has at least this many requests, unless a region then has fewer than [`MIN_INTERVALS`].
const REQUESTS: u64 = 5;
const MIN_INTERVALS: u64 = 20;

/// The requests that the measures count, by the region of their client and the time at which they were due.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct Traffic {
    /// The length of each interval. The first one begins with the run.
    pub width: Duration,
    /// The name and the intervals of each region that has requests, in the order of the topology.
    pub regions: Vec<(String, Vec<Interval>)>,
}

/// The requests of one region that were due in one interval.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Interval {
    /// Their number.
    pub requests: u64,
    /// How many of them did not succeed in time.
    pub failed: u64,
    /// The latencies of the others.
    pub latency: Option<Percentiles>,
}

impl Traffic {
    pub(crate) fn of(plan: &Plan, results: &[RequestResult]) -> Traffic {
        let Some(last) = results.iter().map(|result| result.due).max() else { return Traffic::default() };
        let mut names: Vec<&str> = plan.cluster.clients().map(|client| plan.region_of(client)).collect();
        names.dedup();
        names.retain(|&name| results.iter().any(|result| result.label.region == name));
        let wanted = (results.len() as u64 / REQUESTS).min(MAX_INTERVALS) / names.len() as u64;
        let width = round_up(last.since(Time::ZERO) / wanted.max(MIN_INTERVALS));
        let index = |at: Time| (at.as_nanos() / width.as_nanos()) as usize;
        let region = |name: &str| {
            let mut intervals = vec![(0, Vec::new()); index(last) + 1];
            for result in results.iter().filter(|result| result.label.region == name) {
                let (requests, latencies) = &mut intervals[index(result.due)];
                *requests += 1;
                latencies.extend(result.latency);
            }
            let intervals = intervals.into_iter().map(|(requests, latencies)| Interval {
                requests,
                failed: requests - latencies.len() as u64,
                latency: Percentiles::of(latencies),
            });
            (name.to_owned(), intervals.collect())
        };
        Traffic { width, regions: names.into_iter().map(region).collect() }
    }
}

/// The next length that is round on a clock.
fn round_up(length: Duration) -> Duration {
    let millis = [1, 2, 5, 10, 20, 50, 100, 200, 500].map(Duration::from_millis);
    let longer = [1, 60]
        .into_iter()
        .flat_map(|unit| [1, 2, 5, 10, 15, 30].map(|count| Duration::from_secs(count * unit)));
    let hours = || Duration::from_secs(length.as_millis().div_ceil(3_600_000) * 3_600);
    millis.into_iter().chain(longer).find(|&round| round >= length).unwrap_or_else(hours)
}
