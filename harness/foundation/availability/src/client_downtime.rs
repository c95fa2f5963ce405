//! The downtime of the average client, whether a few clients send many requests or many clients send few.
//!
//! A client that sends rarely sees only the end of an outage, or misses it. The requests of all clients of its region then stand in for its
//! own: each one shows the state of the service until the next one is due.

mod changes;

use stormglass_core::id::ClientId;
use stormglass_core::sorted::SortedMap;
use stormglass_core::time::{Duration, Time};

use super::demand::{Demand, Gap, GapEnd};
use super::limits::Limits;
use super::measure::Measured;
use super::sample::Sample;
use super::service::{Scope, Service};
use changes::Answer;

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
        demands: &SortedMap<ClientId, Demand>,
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
                let (known, clients) = (changes::known(measured, region), clients.len() as u64);
                sums.add(region, pooled(&own, clients, demands, known, limits), clients);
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

/// A request, and what it shows of an outage.
struct Wait {
    due: Time,
    /// For how long it is the latest request of its region, if it has met an outage.
    latest: Duration,
    /// For how long it has waited, if it has met an outage.
    own: Option<Duration>,
    has_failed: bool,
    /// Whether it, or the request behind which it has waited, has failed or has taken long in an outage.
    is_bad: bool,
    /// Whether it is the first request of its client since the latest change.
    is_first: bool,
    /// Whether its client has been served since that change, so that its address is not stale.
    has_found: bool,
    /// Whether the next request of its client is bad too.
    continues: bool,
    /// When its client was served again.
    served: Option<Time>,
}

/// The time for which the latest of these requests had met an outage.
fn pooled(
    requests: &[&Sample],
    clients: u64,
    demands: &SortedMap<ClientId, Demand>,
    known_changes: Vec<Time>,
    limits: &Limits,
) -> Duration {
    let (quiet, mut waits) = (limits.quiet(requests), Vec::<Wait>::with_capacity(requests.len()));
    let gaps: Vec<Option<&Gap>> = requests.iter().map(|it| outage_of(it, demands, limits)).collect();
    let is_prompt =
        |it: &Sample| it.served().zip(it.sent).is_some_and(|(at, sent)| at.since(sent) < limits.long);
    let answers = requests.iter().zip(&gaps).filter(|(request, gap)| gap.is_none() || !is_prompt(request));
    let changes = changes::with_unannounced(
        known_changes,
        answers.map(|(it, gap)| Answer {
            due: it.due,
            client: it.client,
            is_ok: it.ok,
            is_bad: gap.is_some(),
        }),
    );
    let period = |at: Time| changes.partition_point(|&change| change <= at);
    let mut previous: SortedMap<ClientId, usize> = SortedMap::new();
    for (index, (request, gap)) in requests.iter().zip(gaps).enumerate() {
        let before = previous.get(&request.client).copied();
        let before = before.filter(|&before| period(waits[before].due) == period(request.due));
        // A request that has only waited behind another one belongs to the wait of that one.
        let ahead =
            before.filter(|&before| waits[before].own.is_some() && gap.is_some() && is_prompt(request));
        let is_bad = ahead.map_or(gap.is_some() && !is_prompt(request), |ahead| waits[ahead].is_bad);
        if ahead.is_none() {
            previous.insert(request.client, index);
            if let Some(before) = before {
                waits[before].continues = is_bad;
            }
        }
        let follows =
            |&next: &Time| next <= request.due + quiet && !limits.is_planned_pause(request.due, next);
        let end = |gap: &Gap| request.completed.unwrap_or(gap.until).min(gap.until);
        let until = gap.map(|gap| match requests.get(index + 1).map(|next| next.due).filter(follows) {
            Some(next) if request.ok => next.min(gap.until),
            Some(next) => next,
            None => end(gap),
        });
        waits.push(Wait {
            due: request.due,
            latest: until.unwrap_or(request.due).since(request.due),
            own: gap.map(|gap| if ahead.is_some() { Duration::ZERO } else { end(gap).since(request.due) }),
            has_failed: gap.is_some() && !request.ok,
            is_bad,
            is_first: ahead.map_or(before.is_none(), |ahead| waits[ahead].is_first),
            has_found: before
                .is_some_and(|it| waits[it].has_found || ahead.is_none() && !waits[it].has_failed),
            continues: false,
            served: gap.filter(|gap| gap.ended == GapEnd::Served).map(|gap| gap.until),
        });
    }
    let periods = waits.chunk_by(|one, next| period(one.due) == period(next.due));
    periods.fold(Duration::ZERO, |sum, waits| sum + after_one_change(waits, clients))
}

/// After a change, each client may pay once for an address that has gone stale. That is no outage of the others, and a client that asks
/// often pays it during the outage. So the longer of the two counts.
fn after_one_change(waits: &[Wait], clients: u64) -> Duration {
    let mut back = waits.iter().filter_map(|wait| wait.served).min().unwrap_or(Time::MAX);
    let (later, failed) = waits
        .iter()
        .filter(|wait| wait.is_first && wait.due > back)
        .fold((0, 0), |(all, failed), wait| (all + 1, failed + u64::from(wait.has_failed)));
    // If first requests fail although the service is back, then only further requests show until when it was away.
    if later >= DENSE && failed * 2 > later {
        let further = waits.iter().rfind(|wait| !wait.is_first && wait.has_failed && wait.due <= back);
        back = further.map_or(Time::ZERO, |wait| wait.due);
    }
    let (mut outage, mut stale, mut is_away_again) = (Duration::ZERO, Duration::ZERO, false);
    for wait in waits {
        let is_later = wait.due > back;
        is_away_again = if wait.has_found { is_later && wait.is_bad } else { is_away_again };
        let is_once = !wait.has_found && !wait.continues && (wait.is_first || !wait.has_failed);
        match wait.own {
            Some(own) if is_once && is_later && !is_away_again => stale += own / clients,
            _ => outage += wait.latest,
        }
    }
    outage.max(stale)
}

/// The outage of its client in which a request failed or waited.
fn outage_of<'d>(
    request: &Sample,
    demands: &'d SortedMap<ClientId, Demand>,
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

#[cfg(test)]
mod tests {
    use super::*;

    /// One request a second, of 1,000 clients. A failure takes a second. Every fifth request is not the first of its client.
    fn downtime(fails: impl Fn(u64, bool) -> bool) -> u64 {
        let wait = |second: u64| {
            let (due, is_first) = (Time::ZERO + Duration::from_secs(second), second % 5 != 4);
            let own = fails(second, is_first).then_some(Duration::from_secs(1));
            let served = own.map(|_| due + Duration::from_secs(10));
            Wait {
                due,
                latest: own.unwrap_or_default(),
                own,
                has_failed: own.is_some(),
                is_bad: own.is_some(),
                is_first,
                has_found: !is_first,
                continues: false,
                served,
            }
        };
        after_one_change(&(1..300).map(wait).collect::<Vec<_>>(), 1_000).as_millis() / 1_000
    }

    #[test]
    fn an_outage_counts_also_after_a_short_one_and_among_stale_addresses() {
        assert_eq!(downtime(|_, is_first| is_first), 0);
        assert!((95..=105).contains(&downtime(|second, _| second == 1 || (100..200).contains(&second))));
        assert!((95..=105).contains(&downtime(|second, is_first| is_first || second < 100)));
    }
}
