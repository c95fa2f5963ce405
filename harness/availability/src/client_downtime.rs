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
                sums.add(region, pooled(&own, clients.len() as u64, demands, limits), clients.len() as u64);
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
    due: Time,
    /// When it was answered; `None` if it failed.
    answered: Option<Time>,
    /// For how long it is the latest request of its region.
    latest: Duration,
    /// Whether the previous or the next request of its client was answered late too.
    repeats: bool,
}

/// The time for which the latest of these requests had met an outage, which lasted for all of these many clients.
fn pooled(
    requests: &[&Sample],
    clients: u64,
    demands: &BTreeMap<ClientId, Demand>,
    limits: &Limits,
) -> Duration {
    let waits = waits(requests, demands, limits);
    let (mut down, mut oldest) = (Duration::ZERO, 0);
    for (index, wait) in waits.iter().enumerate() {
        let Some(answered) = wait.answered.filter(|_| !wait.repeats) else {
            down += wait.latest;
            continue;
        };
        oldest +=
            waits[oldest..index].iter().take_while(|it| it.answered.is_none_or(|at| at < wait.due)).count();
        let newest = waits.partition_point(|it| it.due <= answered) - 1;
        // An outage ends for all who wait in it. A stale address costs each client the same time once, whenever the client asks.
        let apart = |one: Time, other: Time| one.max(other).since(one.min(other));
        let ends_with = |other: &Wait| {
            other.answered.is_some_and(|at| apart(at, answered) * 2 < apart(other.due, wait.due))
        };
        down += match ends_with(&waits[oldest]) || ends_with(&waits[newest]) {
            true => wait.latest,
            false => answered.since(wait.due) / clients,
        };
    }
    down
}

fn waits(requests: &[&Sample], demands: &BTreeMap<ClientId, Demand>, limits: &Limits) -> Vec<Wait> {
    let (quiet, mut waits) = (limits.quiet(requests), Vec::<Wait>::new());
    // For each client whose latest request has waited, the index of that wait.
    let mut waited: BTreeMap<ClientId, usize> = BTreeMap::new();
    for (index, request) in requests.iter().enumerate() {
        let gaps = &demands[&request.client].gaps;
        let gap = gaps[..gaps.partition_point(|gap| gap.from <= request.due)].last();
        // A client that has paused ends its outage with a request that did not wait.
        let has_waited = |gap: &&Gap| {
            let resumes = gap.from < request.due && request.sent == Some(request.due);
            !request.ok || gap.until.since(request.due) > if resumes { limits.long } else { limits.prompt() }
        };
        let Some(gap) = gap.filter(|gap| gap.is_outage && request.due <= gap.until).filter(has_waited) else {
            waited.remove(&request.client);
            continue;
        };
        let follows =
            |&next: &Time| next <= request.due + quiet && !limits.is_planned_pause(request.due, next);
        let until = match requests.get(index + 1).map(|next| next.due).filter(follows) {
            Some(next) if request.ok => next.min(gap.until),
            Some(next) => next,
            None => request.completed.unwrap_or(gap.until).min(gap.until),
        };
        let previous = waited.insert(request.client, waits.len()).filter(|&it| waits[it].answered.is_some());
        previous.into_iter().for_each(|previous| waits[previous].repeats = true);
        let (answered, latest) = (request.ok.then_some(gap.until), until.since(request.due));
        waits.push(Wait { due: request.due, answered, latest, repeats: previous.is_some() });
    }
    waits
}
