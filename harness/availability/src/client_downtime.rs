//! The downtime of the average client, whether a few clients send many requests or many clients send few.
//!
//! A client that sends rarely sees only the end of an outage, or misses it. The requests of all clients of its region then stand in for its
//! own: each one shows the state of the service until the next one is due.

use std::collections::BTreeMap;

use stormglass_core::id::ClientId;
use stormglass_core::time::{Duration, Time};

use super::demand::{Demand, Gap, GapEnd};
use super::limits::Limits;
use super::measure::Measured;
use super::sample::Sample;
use super::service::{Scope, Service};

/// Clients measure an outage by themselves if each sends this many requests in it.
const DENSE: u64 = 20;

/// The sums over all clients.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(super) struct ClientDowntime {
    clients: u64,
    /// In nanoseconds, because the years of many clients do not fit a `Duration`.
    down: u128,
    measured: u128,
    /// The outages that lasted until the requests ended.
    pub(super) unfinished: u64,
}

impl ClientDowntime {
    /// `samples` are in order of their due times.
    pub(super) fn of(
        samples: &[Sample],
        demands: &BTreeMap<ClientId, Demand>,
        measured: &Measured,
        limits: &Limits,
    ) -> ClientDowntime {
        let mut sums = ClientDowntime::default();
        let spans = measured.events.causes().map(|cause| measured.events.span(cause));
        let mut changes: Vec<Time> = spans.flat_map(<[Time; 2]>::from).collect();
        stormglass_core::numbered::sort_nearly_sorted(&mut changes);
        for region in &measured.services {
            let Scope::Region(name) = &region.scope else { continue };
            let own: Vec<&Sample> =
                samples.iter().filter(|it| it.counts && it.label.region == *name).collect();
            let mut clients: Vec<ClientId> = own.iter().map(|sample| sample.client).collect();
            stormglass_core::numbered::sort_by_key(&mut clients, |&client| client);
            clients.dedup();
            let outages = clients.iter().flat_map(|client| &demands[client].gaps).filter(|gap| gap.is_outage);
            let longest = outages.map(|gap| gap.certain.since(gap.from)).max().unwrap_or_default();
            let interval = region.measured / own.len() as u64 * clients.len() as u64;
            if clients.len() == 1 || interval <= longest / DENSE {
                let is_own = |it: &&Service| matches!(it.scope, Scope::Client(id) if clients.binary_search(&id).is_ok());
                measured.services.iter().filter(is_own).for_each(|client| sums.add(client, client.down(), 1));
            } else {
                sums.add(
                    region,
                    pooled(&own, clients.len() as u64, demands, &changes, limits),
                    clients.len() as u64,
                );
            }
        }
        sums
    }

    /// The downtime of the average client, in seconds.
    pub(super) fn mean(&self) -> f64 {
        self.down as f64 / 1e9 / self.clients as f64
    }

    pub(super) fn availability(&self) -> f64 {
        1.0 - self.down as f64 / self.measured as f64
    }

    fn add(&mut self, service: &Service, down: Duration, clients: u64) {
        self.clients += clients;
        self.down += u128::from(down.min(service.measured).as_nanos()) * u128::from(clients);
        self.measured += u128::from(service.measured.as_nanos()) * u128::from(clients);
        self.unfinished += service.unavailable.iter().filter(|it| it.ended != GapEnd::Served).count() as u64;
    }
}

/// A request that has met an outage of its client.
struct Wait {
    /// For how long it is the latest request of its region.
    latest: Duration,
    /// Its own length, if it only paid for an address that had gone stale. It was the first request of its client since a fault began or
    /// ended, an earlier victim had been served again, and the next request of its client did not wait.
    once: Option<Duration>,
}

/// The time for which the latest of these requests had met an outage. A wait that each of these many clients has once counts once.
fn pooled(
    requests: &[&Sample],
    clients: u64,
    demands: &BTreeMap<ClientId, Demand>,
    changes: &[Time],
    limits: &Limits,
) -> Duration {
    let (quiet, mut waits) = (limits.quiet(requests), Vec::<Wait>::new());
    // When the latest request of each client was due, and the index of its wait.
    let mut previous: BTreeMap<ClientId, (Time, Option<usize>)> = BTreeMap::new();
    // The latest change, and when the first client that has waited since then was served.
    let (mut changed, mut recovered) = (Time::ZERO, Time::MAX);
    for (index, request) in requests.iter().enumerate() {
        if let Some(&at) =
            changes[..changes.partition_point(|&at| at <= request.due)].last().filter(|&&at| at > changed)
        {
            (changed, recovered) = (at, Time::MAX);
        }
        let gap = outage_of(request, demands, limits);
        let before = previous.insert(request.client, (request.due, gap.map(|_| waits.len())));
        let Some(gap) = gap else { continue };
        let before = before.filter(|&(due, _)| due >= changed);
        if let Some((_, Some(wait))) = before {
            waits[wait].once = None;
        }
        let follows =
            |&next: &Time| next <= request.due + quiet && !limits.is_planned_pause(request.due, next);
        let end = request.completed.unwrap_or(gap.until).min(gap.until);
        let until = match requests.get(index + 1).map(|next| next.due).filter(follows) {
            Some(next) if request.ok => next.min(gap.until),
            Some(next) => next,
            None => end,
        };
        let once = (before.is_none() && recovered < request.due).then(|| end.since(request.due));
        waits.push(Wait { latest: until.since(request.due), once });
        if gap.ended == GapEnd::Served {
            recovered = recovered.min(gap.until);
        }
    }
    waits.iter().fold(Duration::ZERO, |sum, wait| sum + wait.once.map_or(wait.latest, |own| own / clients))
}

/// The outage of its client in which a request failed or waited.
fn outage_of<'d>(
    request: &Sample,
    demands: &'d BTreeMap<ClientId, Demand>,
    limits: &Limits,
) -> Option<&'d Gap> {
    let gaps = &demands[&request.client].gaps;
    let gap = gaps[..gaps.partition_point(|gap| gap.from <= request.due)].last()?;
    // A client that has paused ends its outage with a request that did not wait.
    let resumes = gap.from < request.due && request.sent == Some(request.due);
    let has_waited =
        !request.ok || gap.until.since(request.due) > if resumes { limits.long } else { limits.prompt() };
    (gap.is_outage && request.due <= gap.until && has_waited).then_some(gap)
}
