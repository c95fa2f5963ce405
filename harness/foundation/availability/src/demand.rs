//! When clients sent requests, and for how long none of them succeeded.
//!
//! ```text
//! requests      ├──┤ ├─┤   ├──────┤├───┤            ├─┤
//! succeeded        ✓   ✓                ✓             ✓
//! demand span   ╞══════════════════════╡            ╞═╡     includes pauses up to `quiet`
//! gap                      ├────────────┤                   from the first request without success to the next success
//! ```
//!
//! This is the user-uptime of Hauer, Hoffmann, Lunney, Ardelean and Diwan, *Meaningful Availability* (NSDI 2020):
//! time counts while clients send requests, and the state lasts from one response to the next.

use stormglass_core::id::ClientId;
use stormglass_core::sorted::SortedMap;
use stormglass_core::time::{Duration, Time};

use super::limits::Limits;
use super::sample::Sample;
use super::service::Unavailable;

/// How a gap ended.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum GapEnd {
    /// An operation succeeded.
    Served,
    /// Clients stopped sending requests. A later request succeeded.
    Silence,
    /// It did not end: no later operation succeeded.
    Never,
}

/// A span in which clients sent requests and none succeeded.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Gap {
    pub(super) from: Time,
    pub(super) until: Time,
    pub(super) ended: GapEnd,
    /// Until when requests certainly failed. If clients paused before the success, the service may have returned at any time since.
    pub(super) certain: Time,
    pub(super) is_outage: bool,
}

impl Gap {
    const fn new(from: Time, until: Time, ended: GapEnd) -> Gap {
        Gap { from, until, ended, certain: until, is_outage: false }
    }

    pub(super) fn length(&self) -> Duration {
        self.until.since(self.from)
    }
}

/// A span in which clients sent requests, including short pauses.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct DemandSpan {
    pub(super) from: Time,
    pub(super) until: Time,
}

/// The demand of some operations, and when it was served.
#[derive(Clone, Debug, Default)]
pub(super) struct Demand {
    /// The spans with requests, in order and disjoint.
    pub(super) demand_spans: Vec<DemandSpan>,
    /// When operations succeeded, in order.
    pub(super) served: Vec<Time>,
    /// Every gap, in order. Ordinary latencies are gaps too.
    pub(super) gaps: Vec<Gap>,
}

impl Demand {
    /// The demand of `samples`, which are in order of their due times, in a history that ended at `end`.
    /// `clients` has the demand of each client, if the samples are those of several.
    pub(super) fn of(
        samples: &[&Sample],
        clients: &SortedMap<ClientId, Demand>,
        limits: &Limits,
        end: Time,
    ) -> Demand {
        let (mut served, mut counted) =
            (Vec::with_capacity(samples.len()), Vec::with_capacity(samples.len()));
        served.extend(samples.iter().filter_map(|sample| sample.served()));
        stormglass_core::numbered::sort_nearly_sorted(&mut served);
        counted.extend(samples.iter().copied().filter(|sample| sample.counts));
        let requests: Vec<DemandSpan> = counted.iter().map(|sample| request(sample, &served, end)).collect();
        let (quiet, mut demand_spans) = (limits.quiet(&counted), Vec::<DemandSpan>::new());
        for request in &requests {
            match demand_spans.last_mut() {
                Some(last)
                    if request.from <= last.until + quiet
                        && !limits.is_planned_pause(last.until, request.from) =>
                {
                    last.until = last.until.max(request.until);
                }
                _ => demand_spans.push(*request),
            }
        }
        let (counted, requests) =
            match clients.values().any(|client| client.gaps.iter().any(|gap| gap.is_outage)) {
                true => without_local_outages(samples, counted.into_iter().zip(requests), clients),
                false => (counted, requests),
            };
        // For each request, the latest end of it and all earlier requests.
        let latest_ends: Vec<Time> = requests
            .iter()
            .scan(Time::ZERO, |latest, request| {
                *latest = (*latest).max(request.until);
                Some(*latest)
            })
            .collect();
        let mut gaps = gaps(&demand_spans, &requests, &latest_ends, &served);
        let mut due = 0..0;
        for gap in &mut gaps {
            due.start = skip_while(&requests, due.end, |from| from < gap.from);
            due.end = skip_while(&requests, due.start, |from| from < gap.until);
            gap.is_outage = limits.is_outage(gap.length(), &counted[due.clone()], gap.until);
            let resumed = (due.start.max(1)..due.end).rfind(|&index| {
                (gap.from..requests[index].from).contains(&latest_ends[index - 1])
                    && latest_ends[index - 1] > gap.from
            });
            // One slow request after a much longer pause does not show that the outage has lasted.
            let is_short = |&index: &usize| {
                let (before, waited) = (latest_ends[index - 1], gap.until.since(requests[index].from));
                waited < limits.long
                    || waited * 2 < requests[index].from.since(before) && waited <= before.since(gap.from)
            };
            if let Some(index) = resumed.filter(|&index| counted[index].ok).filter(is_short) {
                gap.certain = latest_ends[index - 1];
            }
        }
        Demand { demand_spans, served, gaps }
    }

    /// A part of the requests may be too few to show that a short gap was an outage. It is one if they waited in an outage of all requests.
    pub(super) fn share_outages(&mut self, of_all: &[Unavailable], limits: &Limits) {
        for gap in self.gaps.iter_mut().filter(|_| limits.follows_the_system()) {
            let later = &of_all[of_all.partition_point(|outage| outage.until <= gap.from)..];
            let mut overlapping = later.iter().take_while(|outage| outage.from < gap.until);
            gap.is_outage |= overlapping
                .any(|outage| outage.until.min(gap.until).since(outage.from.max(gap.from)) > limits.prompt());
        }
    }

    /// Requests of one kind can wait behind those of another until their phase ends. If none of them was sent, nothing shows that the gap
    /// would have lasted. If the requests before them were not served, their own kind has a gap without an end.
    pub(super) fn end_untried_gap(&mut self, samples: &[&Sample]) {
        let Some(gap) = self.gaps.last_mut().filter(|gap| gap.ended == GapEnd::Never) else { return };
        let was_tried =
            |sample: &&Sample| sample.sent.is_some() && sample.completed.is_none_or(|at| at > gap.from);
        if !samples.iter().any(was_tried) {
            gap.ended = GapEnd::Silence;
        }
    }

    /// The total length of all demand spans.
    pub(super) fn measured(&self) -> Duration {
        self.demand_spans.iter().fold(Duration::ZERO, |sum, span| sum + span.until.since(span.from))
    }
}

/// The span of one request: until its completion. Without a completion it lasts until the next success of any
/// operation. Its client may be dead, and an abandoned request must not turn every later pause into an outage.
fn request(sample: &Sample, served: &[Time], end: Time) -> DemandSpan {
    let until = sample.completed.unwrap_or_else(|| {
        let next = served.partition_point(|&at| at < sample.due);
        served.get(next).copied().unwrap_or(end)
    });
    DemandSpan { from: sample.due, until }
}

/// The requests, as far as they show that nobody was served. A client's outage shows that only until a request succeeds that was sent after it
/// began. Otherwise one client that is cut off would turn every pause of the others into an outage of all.
fn without_local_outages<'s>(
    samples: &[&Sample],
    requests: impl Iterator<Item = (&'s Sample, DemandSpan)>,
    clients: &SortedMap<ClientId, Demand>,
) -> (Vec<&'s Sample>, Vec<DemandSpan>) {
    // For each time at which a successful request was sent, the first success of it and of all later ones.
    let mut successes: Vec<(Time, Time)> =
        samples.iter().filter_map(|sample| sample.sent.zip(sample.served())).collect();
    stormglass_core::numbered::sort_nearly_sorted(&mut successes);
    for index in (1..successes.len()).rev() {
        successes[index - 1].1 = successes[index - 1].1.min(successes[index].1);
    }
    let outages: SortedMap<ClientId, Vec<&Gap>> = clients
        .iter()
        .map(|(&client, own)| (client, own.gaps.iter().filter(|gap| gap.is_outage).collect()))
        .collect();
    let others_served = |sample: &Sample| {
        let own = outages.get(&sample.client)?;
        let outage = own[..own.partition_point(|gap| gap.from <= sample.due)]
            .last()
            .filter(|gap| sample.due < gap.until)?;
        let &(_, at) = successes.get(successes.partition_point(|&(sent, _)| sent <= outage.from))?;
        (at < outage.until).then_some(at)
    };
    let clip = |(sample, span): (&'s Sample, DemandSpan)| match others_served(sample) {
        None => Some((sample, span)),
        Some(at) => (span.from < at).then(|| (sample, DemandSpan { until: span.until.min(at), ..span })),
    };
    requests.filter_map(clip).unzip()
}

fn gaps(
    demand_spans: &[DemandSpan],
    requests: &[DemandSpan],
    latest_ends: &[Time],
    served: &[Time],
) -> Vec<Gap> {
    let (mut gaps, mut invoked) = (Vec::with_capacity(served.len()), 0);
    for span in demand_spans {
        let inside =
            served.partition_point(|&at| at < span.from)..served.partition_point(|&at| at <= span.until);
        let nothing_after = inside.end == served.len();
        let mut open_since = Some(span.from);
        for &at in &served[inside] {
            if let Some(from) = open_since.filter(|&from| from < at) {
                gaps.push(Gap::new(from, at, GapEnd::Served));
            }
            invoked = skip_while(requests, invoked, |from| from <= at);
            // The next client waits at once if another request is open.
            open_since = match invoked > 0 && latest_ends[invoked - 1] > at {
                true => Some(at),
                false => requests.get(invoked).map(|request| request.from),
            };
        }
        if let Some(from) = open_since.filter(|&from| from < span.until) {
            let ended = if nothing_after { GapEnd::Never } else { GapEnd::Silence };
            gaps.push(Gap::new(from, span.until, ended));
        }
    }
    gaps
}

/// The index of the first request from `start` on that does not begin `early`.
fn skip_while(requests: &[DemandSpan], start: usize, early: impl Fn(Time) -> bool) -> usize {
    start + requests[start..].iter().take_while(|request| early(request.from)).count()
}

#[cfg(test)]
mod tests {
    use stormglass_core::history::OperationId;

    use super::*;
    use crate::{Label, MeasurementSettings};

    fn ms(millis: u64) -> Time {
        Time::ZERO + Duration::from_millis(millis)
    }

    /// The demand of operations given as (invoked, completed, succeeded) in milliseconds, with pauses up to 100 ms.
    fn demand(operations: &[(u64, Option<u64>, bool)]) -> Demand {
        let sample = |(index, &(invoked, completed, ok)): (usize, &(u64, Option<u64>, bool))| Sample {
            id: Some(OperationId(index)),
            client: ClientId(0),
            label: Label { region: String::new(), kind: String::new() }.into(),
            due: ms(invoked),
            sent: Some(ms(invoked)),
            completed: completed.map(ms),
            ok,
            late: false,
            counts: true,
            local: false,
        };
        let samples: Vec<Sample> = operations.iter().enumerate().map(sample).collect();
        let settings =
            MeasurementSettings { quiet: Duration::from_millis(100), ..MeasurementSettings::default() };
        let mut demand = Demand::of(
            &samples.iter().collect::<Vec<_>>(),
            &SortedMap::new(),
            &Limits::fixed(settings),
            ms(10_000),
        );
        demand.gaps.iter_mut().for_each(|gap| *gap = Gap::new(gap.from, gap.until, gap.ended));
        demand
    }

    fn gap(from: u64, until: u64, ended: GapEnd) -> Gap {
        Gap::new(ms(from), ms(until), ended)
    }

    /// A gap begins with the first request without success, not with the last success.
    #[test]
    fn a_gap_lasts_from_the_first_failed_request_to_the_next_success() {
        let seen = demand(&[
            (0, Some(5), true),
            (50, Some(60), false),
            (130, Some(150), false),
            (200, Some(205), true),
        ]);
        assert_eq!(seen.gaps, [gap(0, 5, GapEnd::Served), gap(50, 205, GapEnd::Served)]);
        assert_eq!(seen.demand_spans, [DemandSpan { from: ms(0), until: ms(205) }]);
    }

    /// If another client's request is open, the gap begins at the last success.
    #[test]
    fn an_open_request_keeps_the_gap_open() {
        let seen = demand(&[(0, Some(300), true), (1, Some(10), true)]);
        assert_eq!(seen.gaps, [gap(0, 10, GapEnd::Served), gap(10, 300, GapEnd::Served)]);
    }

    /// Without requests there is no gap: a pause ends it, and the end of the history leaves it open.
    #[test]
    fn a_pause_without_requests_is_no_gap() {
        let seen = demand(&[(0, Some(20), false), (5_000, Some(5_005), true), (9_000, Some(9_050), false)]);
        let expected = [
            gap(0, 20, GapEnd::Silence),
            gap(5_000, 5_005, GapEnd::Served),
            gap(9_000, 9_050, GapEnd::Never),
        ];
        assert_eq!(seen.gaps, expected);
        assert_eq!(seen.measured(), Duration::from_millis(75));
    }

    /// An operation without a completion counts until the next success, or until the end of the history if there is
    /// none.
    #[test]
    fn an_abandoned_request_does_not_extend_later_gaps() {
        let seen = demand(&[(0, None, false), (50, Some(60), true), (5_000, Some(5_010), true)]);
        assert_eq!(seen.gaps, [gap(0, 60, GapEnd::Served), gap(5_000, 5_010, GapEnd::Served)]);
        let alone = demand(&[(0, Some(1), true), (9_000, None, false)]);
        assert_eq!(alone.gaps.last(), Some(&gap(9_000, 10_000, GapEnd::Never)));
    }
}
