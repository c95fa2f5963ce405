//! How each request ended, for charts and metrics. Their totals are those of the measures.

use stormglass_core::id::ClientId;
use stormglass_core::sorted::SortedMap;
use stormglass_core::time::{Duration, Time};

use super::Requests;
use crate::cluster_events::ClusterEvents;
use crate::limits::Limits;
use crate::sample::{Label, Sample};
use crate::settings::MeasurementSettings;

/// A request as its user saw it.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct RequestResult {
    /// The region of its client, and its kind.
    pub label: Label,
    /// When its user made it.
    pub due: Time,
    /// When it succeeded, or when its failure was certain.
    pub ended: Time,
    /// The time from `due` to its answer; `None` if it did not succeed in time.
    pub latency: Option<Duration>,
}

impl RequestResult {
    /// A request that did not succeed.
    #[must_use]
    pub const fn failed(label: Label, due: Time, ended: Time) -> RequestResult {
        RequestResult { label, due, ended, latency: None }
    }
}

impl Requests {
    /// The requests that [`Requests::measure`] counts for the whole system; `None` if the service answered none with `ok`.
    ///
    /// A request that waits for its client fails as soon as the client gives up on one that it sent in the meantime. So its failure
    /// belongs to the outage, and not to the time in which the client catches up.
    #[must_use]
    pub fn results(
        mut self,
        events: &ClusterEvents,
        settings: &MeasurementSettings,
    ) -> Option<Vec<RequestResult>> {
        self.sent.iter().find(|sample| sample.ok && !sample.local)?;
        let limits = Limits::scaled(*settings, &self.sent, self.pause.clone());
        self.leave_out_start_up(events);
        self.leave_out_dead_clients(&limits);
        self.decide_waiting_requests(&limits);
        let mut timeouts: SortedMap<ClientId, Vec<(Time, Time)>> = SortedMap::new();
        for sample in self.sent.iter().filter(|sample| !sample.ok) {
            let timeout =
                sample.sent.zip(sample.completed).filter(|&(sent, at)| at.since(sent) > limits.prompt());
            timeouts.entry(sample.client).or_default().extend(timeout);
        }
        let result = |sample: Sample| {
            let own = timeouts.get(&sample.client).map_or(&[][..], Vec::as_slice);
            let expired =
                own.get(own.partition_point(|&(sent, _)| sent < sample.due)).map_or(Time::MAX, |&(_, at)| at);
            let ended = sample.completed.unwrap_or(self.end).min(expired);
            RequestResult {
                due: sample.due,
                ended,
                latency: sample.latency(),
                label: Label::clone(&sample.label),
            }
        };
        let samples = self.sent.into_iter().chain(self.unsent.into_iter().map(|(sample, _)| sample));
        Some(samples.filter(|sample| sample.counts && !sample.local).map(result).collect())
    }
}
