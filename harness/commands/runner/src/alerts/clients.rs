//! The metrics of requests as users see them. They count the same requests as the measures of a run, and no fault makes them stale.

use stormglass_availability::{Label, RequestResult};
use stormglass_core::metric::Metric;
use stormglass_core::sorted::SortedMap;
use stormglass_core::time::{Duration, Time};

pub(crate) const REQUESTS: &str = "stormglass_requests_total";
pub(crate) const PENDING: &str = "stormglass_requests_pending";
pub(crate) const BUCKET: &str = "stormglass_request_duration_seconds_bucket";
pub(crate) const SUM: &str = "stormglass_request_duration_seconds_sum";
pub(crate) const COUNT: &str = "stormglass_request_duration_seconds_count";

/// The upper bounds of the buckets in milliseconds.
const BOUNDS: [u64; 15] =
    [1, 5, 10, 25, 50, 100, 250, 500, 1_000, 2_500, 5_000, 10_000, 30_000, 60_000, 300_000];

/// The requests of one region and one kind of operation.
#[derive(Default)]
struct Group {
    /// When each one was due, in order.
    due: Vec<Time>,
    /// When each one ended, in order, and its latency if it succeeded.
    ended: Vec<(Time, Option<Duration>)>,
    succeeded: usize,
    failed: usize,
    seconds: f64,
    buckets: [u64; BOUNDS.len()],
}

/// Answers scrapes from the results of a run. Every series exists from the first scrape, so `rate` sees its first increase.
pub(crate) struct ClientMetrics(SortedMap<(String, String), Group>);

impl ClientMetrics {
    pub(crate) fn new(results: Vec<RequestResult>) -> ClientMetrics {
        let mut groups: SortedMap<(String, String), Group> = SortedMap::new();
        for RequestResult { label: Label { region, kind }, due, ended, latency, .. } in results {
            let group = groups.entry((region, kind)).or_default();
            group.due.push(due);
            group.ended.push((ended.max(due), latency));
        }
        for group in groups.values_mut() {
            group.due.sort_unstable();
            group.ended.sort_unstable();
        }
        ClientMetrics(groups)
    }

    /// All metrics at a time, each with its region. Times must not decrease.
    pub(crate) fn at(&mut self, now: Time) -> impl Iterator<Item = (&str, Metric)> {
        self.0.iter_mut().flat_map(move |((region, kind), group)| {
            group.at(now).into_iter().map(move |metric| (&region[..], metric.label("operation", kind)))
        })
    }
}

impl Group {
    fn at(&mut self, now: Time) -> Vec<Metric> {
        for &(_, latency) in
            self.ended[self.succeeded + self.failed..].iter().take_while(|&&(at, _)| at <= now)
        {
            let Some(latency) = latency else {
                self.failed += 1;
                continue;
            };
            self.succeeded += 1;
            self.seconds += latency.as_secs_f64();
            for (count, bound) in self.buckets.iter_mut().zip(BOUNDS) {
                *count += u64::from(latency <= Duration::from_millis(bound));
            }
        }
        let pending = self.due.partition_point(|&due| due <= now) - self.succeeded - self.failed;
        let mut metrics = vec![
            Metric::new(REQUESTS, self.succeeded as f64).label("outcome", "ok"),
            Metric::new(REQUESTS, self.failed as f64).label("outcome", "error"),
            Metric::new(PENDING, pending as f64),
            Metric::new(SUM, self.seconds),
            Metric::new(COUNT, self.succeeded as f64),
            Metric::new(BUCKET, self.succeeded as f64).label("le", "+Inf"),
        ];
        metrics.extend(
            self.buckets
                .iter()
                .zip(bounds())
                .map(|(&count, le)| Metric::new(BUCKET, count as f64).label("le", le)),
        );
        metrics
    }
}

/// The finite values of the label `le`. Whole seconds have a decimal: `1.0`.
pub(crate) fn bounds() -> [String; BOUNDS.len()] {
    BOUNDS.map(|millis| format!("{:?}", millis as f64 / 1_000.0))
}
