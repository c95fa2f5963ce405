//! Recovery times: how long each client was without service, counted from the fault that took it away.
//!
//! `docs/reference/measures.md` has the rules.

use std::ops::Range;

use stormglass_core::history::OperationId;
use stormglass_core::id::ClientId;
use stormglass_core::numbered::sort_by_key;
use stormglass_core::sorted::SortedMap;
use stormglass_core::time::{Duration, Time};

use super::cluster_events::{Cause, ClusterEvents};
use super::demand::{Demand, Gap, GapEnd};
use super::failover::{Failover, Rto};
use super::limits::Limits;
use super::measure::Measured;
use super::sample::Sample;

/// An outage is over for a client when this many of its requests in a row have succeeded, over at least the time of its longest interruption.
const STEADY: usize = 30;

/// A time in which one client was not served, although no fault kept it from the service.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Interruption {
    /// The client.
    pub client: ClientId,
    /// The fault that began it, else the last one before it; `None` if there was none.
    pub cause: Option<Cause>,
    /// From the fault that began it, else from the first request without success. It ends with the next success, or with the last failure
    /// if the client then paused.
    pub span: Range<Time>,
    /// Whether a later request of the client succeeded.
    pub recovered: bool,
    /// By when it was over. If the requests ended first, that is only the client's next success.
    pub(super) served: Option<Time>,
    /// The first operation that the client sent in vain.
    pub operation: Option<OperationId>,
    /// When the client began to wait, or the outage of its region in which it did.
    asked: Time,
    /// When the client first waited in the same outage. A service that fails only some requests interrupts a client again and again.
    outage: Time,
    /// Whether it is the rest of a wait in which the client was cut off.
    is_rest: bool,
    /// The times in which the client was cut off, if its wait continued after them.
    cuts: Vec<Range<Time>>,
    /// The length of the whole wait, without the times in which the client was cut off.
    pub(super) reachable: Duration,
}

impl Interruption {
    /// Its length.
    #[must_use]
    pub const fn length(&self) -> Duration {
        self.span.end.since(self.span.start)
    }

    /// The wait on a clock that runs only in this window. A cut of the client turns that clock back as it does the whole wait.
    /// The time before the client asked counts at most as long as it then waited: one slow request does not show an outage before it.
    #[must_use]
    pub fn within(&self, window: &Range<Time>) -> Range<Time> {
        let mut start = window.start;
        for cut in self.cuts.iter().filter(|cut| cut.end > window.start && cut.start < window.end) {
            start = (start + cut.end.since(cut.start.max(window.start)) * 2).min(cut.end);
        }
        let end = self.span.end.min(window.end);
        start.max(self.span.start).max(shown_from(self.asked, end))..end
    }

    /// How long it may have lasted, if requests ended before it did. `None` if it may never have ended.
    pub(super) fn length_at_most(&self) -> Option<Duration> {
        Some(self.served?.since(self.span.start))
    }
}

/// The outages of each client, and its shorter waits for a new leader, in order of time. The second list has the whole waits
/// of which a cut has taken a part.
pub(super) fn interruptions(
    samples: &[Sample],
    demands: &SortedMap<ClientId, Demand>,
    regions: &SortedMap<String, Demand>,
    measured: &Measured,
    cut_off: &[(ClientId, Range<Time>)],
    limits: &Limits,
) -> [Vec<Interruption>; 2] {
    let mut sent: SortedMap<ClientId, Vec<&Sample>> = SortedMap::new();
    for sample in samples.iter().filter(|sample| sample.sent.is_some()) {
        sent.entry(sample.client).or_default().push(sample);
    }
    let (mut all, mut cut) = (Vec::new(), Vec::new());
    for (&client, demand) in demands {
        let sent = sent.get(&client).map_or(&[][..], Vec::as_slice);
        let away: Vec<&Range<Time>> =
            cut_off.iter().filter(|(own, _)| *own == client).map(|(_, span)| span).collect();
        let waits_for_leader = |gap: &Gap| {
            let elected =
                measured.failovers.iter().filter_map(|failover| failover.cause.and(failover.elected));
            gap.length() > limits.prompt()
                && elected.into_iter().any(|at| (gap.from..=gap.until).contains(&at))
        };
        let region = sent.first().and_then(|sample| regions.get(&sample.label.region));
        // The latest outage of the client: its beginning and end, and its longest interruption.
        let mut latest: Option<(Range<Time>, Duration)> = None;
        for gap in demand.gaps.iter().filter(|gap| gap.is_outage || waits_for_leader(gap)) {
            let (before, during) =
                sent.split_at(sent.partition_point(|it| it.completed.is_some_and(|at| at <= gap.from)));
            let last_served = before.iter().rev().find(|sample| sample.ok).and_then(|sample| sample.sent);
            let onset = last_served.unwrap_or(Time::ZERO).max(limits.resumed_before(gap.from))
                ..(gap.from + limits.prompt()).min(gap.until);
            // A client that sends rarely sees only a part of an outage. The other clients of its region show the rest.
            let outages = region.map_or(&[][..], |region| &region.gaps);
            let failed = last_failure(gap, during);
            let (began, ended) = (outage_at(outages, gap.from), outage_at(outages, failed));
            let certain = ended.map_or(gap.certain, |outage| gap.certain.max(shown_until(outage)));
            let asked = began.map_or(gap.from, |outage| outage.from);
            let (cause, span) = match trigger(measured, &onset, gap) {
                Some(cause) => {
                    let (hit, end) = (measured.events.span(cause).0, certain.max(onset.end));
                    // A client that asks long after the service is back for others has not waited since the fault.
                    let shown = shown_from(asked, end);
                    let is_back = shown.since(hit) > limits.long && served_between(samples, hit..shown);
                    (Some(cause), if is_back { shown } else { hit }..end)
                }
                None => (latest_before(measured, gap.until), gap.from..certain),
            };
            let is_back =
                gap.ended == GapEnd::Served || ended.is_some_and(|outage| outage.ended == GapEnd::Served);
            let operation = during.first().and_then(|sample| sample.id);
            let successes_before = |at: Time| demand.served.partition_point(|&served| served < at);
            let served = if is_back {
                Some(ended.map_or(span.end, |outage| span.end.max(outage.until)))
            } else {
                demand.served.get(successes_before(gap.until)).copied()
            };
            let relapse = latest.take().filter(|(earlier, longest)| {
                successes_before(gap.from).saturating_sub(successes_before(earlier.end)) < STEADY
                    || gap.from.since(earlier.end) < *longest
            });
            let (outage, longest) =
                relapse.map_or((gap.from, Duration::ZERO), |(it, longest)| (it.start, longest));
            latest = Some((outage..gap.until, longest.max(span.end.since(span.start))));
            let whole = Interruption {
                client,
                cause,
                reachable: span.end.since(span.start),
                span,
                served,
                recovered: is_back || gap.ended != GapEnd::Never,
                operation,
                asked,
                outage,
                is_rest: false,
                cuts: Vec::new(),
            };
            let parts = reachable_parts(&whole, &away, limits);
            cut.extend((parts.first() != Some(&whole)).then_some(whole));
            all.extend(parts);
        }
    }
    sort_by_key(&mut all, |interruption| (interruption.span.start, interruption.client));
    [all, cut]
}

/// The earliest beginning of an outage that a wait from `asked` to `end` shows.
fn shown_from(asked: Time, end: Time) -> Time {
    Time::ZERO + asked.since(Time::ZERO).saturating_sub(end.since(asked))
}

/// Whether a request was both due and answered in this time. `samples` are in order of their due times.
fn served_between(samples: &[Sample], span: Range<Time>) -> bool {
    let later = &samples[samples.partition_point(|it| it.due <= span.start)..];
    later
        .iter()
        .take_while(|it| it.due < span.end)
        .any(|it| !it.local && it.served().is_some_and(|at| at < span.end))
}

/// When the last request of a gap was due that did not end it at once. `during` are the requests from its beginning on.
fn last_failure(gap: &Gap, during: &[&Sample]) -> Time {
    during.iter().take_while(|sample| sample.due < gap.certain).last().map_or(gap.from, |sample| sample.due)
}

fn outage_at(gaps: &[Gap], at: Time) -> Option<&Gap> {
    gaps[..gaps.partition_point(|gap| gap.from <= at)]
        .last()
        .filter(|gap| gap.is_outage && at < shown_until(gap))
}

/// The end of an outage of a region, or of its last failure if the clients then paused for most of it.
fn shown_until(outage: &Gap) -> Time {
    if outage.until.since(outage.certain) > outage.certain.since(outage.from) {
        outage.certain
    } else {
        outage.until
    }
}

/// The cause that began between the last success of a client and its first failure. The loss of a leader comes first, then the largest crash.
fn trigger(measured: &Measured, onset: &Range<Time>, gap: &Gap) -> Option<Cause> {
    let events = &measured.events;
    let ends_term = |cause: Cause| measured.failovers.iter().any(|failover| failover.cause == Some(cause));
    let fits = |&cause: &Cause| {
        let (begin, end) = events.span(cause);
        let mut failovers = measured.failovers.iter().filter(|failover| failover.cause == Some(cause));
        let lasts =
            end >= gap.from || failovers.any(|failover| failover.elected.is_none_or(|at| at >= gap.from));
        (onset.start..=onset.end).contains(&begin) && (lasts || is_restart(events, cause))
    };
    events
        .causes()
        .filter(fits)
        .max_by_key(|&cause| (ends_term(cause), weight(events, cause), events.span(cause).0))
}

/// How many nodes went down when a cause began, and whether it is a fault: its name tells more than that of the downtime.
fn weight(events: &ClusterEvents, cause: Cause) -> (usize, bool) {
    let begin = events.span(cause).0;
    (events.downs.iter().filter(|down| down.from == begin).count(), matches!(cause, Cause::Fault(_)))
}

/// Whether an operator restarted a node. That takes no time, but the new version stays.
fn is_restart(events: &ClusterEvents, cause: Cause) -> bool {
    let (begin, end) = events.span(cause);
    begin == end && !matches!(cause, Cause::Fault(_))
}

fn latest_before(measured: &Measured, at: Time) -> Option<Cause> {
    let events = &measured.events;
    let earlier = events.causes().filter(|&cause| events.span(cause).0 < at && !is_restart(events, cause));
    earlier.max_by_key(|&cause| (events.span(cause).0, matches!(cause, Cause::Fault(_))))
}

/// The parts of an interruption in which its client was not cut off. After a cut, the wait continues where it was, less the length of the cut.
/// A part that is no longer than a retry is left out.
fn reachable_parts(whole: &Interruption, away: &[&Range<Time>], limits: &Limits) -> Vec<Interruption> {
    let (mut parts, mut rest) = (Vec::new(), whole.clone());
    // Until when the client's time is accounted for.
    let (mut counted, mut reachable) = (whole.span.start, whole.length());
    for away in away.iter().filter(|away| away.start < whole.span.end && away.end > whole.span.start) {
        let (from, until) = (away.start.max(counted), away.end.max(counted).min(whole.span.end));
        let (waited, cut) = (from.since(rest.span.start), until.since(from));
        if cut >= waited || until == whole.span.end {
            parts.push(Interruption {
                span: rest.span.start..from,
                recovered: true,
                served: Some(from),
                ..rest.clone()
            });
            (rest.span.start, rest.is_rest) = (until, cut >= limits.long);
        } else {
            rest.span.start += cut * 2;
            rest.cuts.push(from..until);
        }
        (counted, reachable) = (until, reachable.saturating_sub(cut));
    }
    parts.push(rest);
    parts.iter_mut().for_each(|part| part.reachable = reachable);
    parts.retain(|part| part == whole || part.length() >= limits.long);
    parts
}

/// Sets the recovery time of each failover to that of the client that waited longest.
pub(super) fn update_failovers(
    failovers: &mut [Failover],
    interruptions: &[Interruption],
    samples: &[Sample],
) {
    for failover in failovers {
        let is_hit = |it: &&Interruption| match failover.cause {
            Some(_) => it.cause == failover.cause,
            None => (it.span.start..=it.span.end).contains(&failover.lost),
        };
        let hit = interruptions.iter().filter(is_hit);
        failover.rto = match hit.clone().map(Interruption::length).max() {
            Some(longest) => {
                let most =
                    hit.map(Interruption::length_at_most).try_fold(longest, |most, one| Some(most.max(one?)));
                Rto { at_least: longest, at_most: most }
            }
            None => {
                let later = samples.iter().filter(|sample| sample.sent.is_some_and(|at| at >= failover.lost));
                Rto {
                    at_least: Duration::ZERO,
                    at_most: later.filter_map(Sample::served).min().map(|at| at.since(failover.lost)),
                }
            }
        };
    }
}

/// The longest interruption of each client by each cause, or in each outage without a cause. A client that was cut off did not wait
/// for a recovery, so the rest of its wait counts only if it is the longest of all.
pub(super) fn recoveries(interruptions: &[Interruption]) -> Vec<&Interruption> {
    let mut longest: SortedMap<(ClientId, u8, u64), &Interruption> = SortedMap::new();
    let most = interruptions.iter().map(Interruption::length).max();
    for one in interruptions.iter().filter(|one| !one.is_rest || Some(one.length()) == most) {
        let key = match one.cause {
            Some(Cause::Fault(fault)) => (one.client, 0, fault as u64),
            Some(Cause::Down(down)) => (one.client, 1, down as u64),
            None => (one.client, 2, one.outage.as_nanos()),
        };
        let known = longest.entry(key).or_insert(one);
        if one.length() > known.length() {
            *known = one;
        }
    }
    let mut all: Vec<&Interruption> = longest.into_values().collect();
    sort_by_key(&mut all, |one| (one.span.start, one.client));
    all
}

impl Interruption {
    /// By when the wait was certainly over.
    #[must_use]
    pub fn served_by(&self) -> Time {
        self.served.unwrap_or(Time::MAX)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The client waits from 5 s to 34 s, and is cut off from 24 s to 33 s. So 20 s of waiting, less a cut of 9 s, count.
    #[test]
    fn a_window_that_begins_during_a_cut_counts_only_the_time_after_it() {
        let at = |seconds| Time::ZERO + Duration::from_secs(seconds);
        let (client, span, cuts) = (ClientId(0), at(23)..at(34), Vec::from_iter([at(24)..at(33)]));
        let wait = Interruption {
            client,
            cause: None,
            span,
            recovered: true,
            served: None,
            asked: at(5),
            outage: at(5),
            operation: None,
            is_rest: false,
            cuts,
            reachable: Duration::from_secs(20),
        };
        let within = |from| wait.within(&(at(from)..at(40)));
        assert_eq!([0, 10, 20, 29].map(within), [23, 28, 33, 33].map(|from| at(from)..at(34)));
        let idle_until = |asked| {
            Interruption { span: at(0)..at(10), asked: at(asked), cuts: Vec::new(), ..wait.clone() }
                .within(&(at(0)..at(40)))
                .start
        };
        assert_eq!([1, 5, 9].map(idle_until), [0, 0, 8].map(at));
    }
}
