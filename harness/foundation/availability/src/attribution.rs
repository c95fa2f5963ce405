//! Which lost writes belong to one loss. Reads reveal that a write is gone, but not what took it.
//!
//! Bounds judge each loss alone, so a loss that is split by mistake can pass a bound that it exceeds.

use std::collections::BTreeSet;

use stormglass_core::history::OperationId;
use stormglass_core::id::ClientId;
use stormglass_core::sorted::SortedMap;
use stormglass_core::time::Time;

use super::cluster_events::Cause;
use super::measure::Measured;
use super::sample::Sample;

/// What has lost a write.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Culprit {
    /// The failover with this index.
    Failover(usize),
    Unknown,
    /// The downtime of a node that began at this time.
    Downtime(Time),
}

/// The latest acknowledged write of one client and kind, if it is lost.
struct Streak {
    culprit: Culprit,
    acknowledged: Time,
}

/// The lost writes of each culprit, in order of their acknowledgements. `known` are those that the system has reported itself.
pub(super) fn attribute(
    measured: &Measured,
    samples: &[Sample],
    known: &BTreeSet<OperationId>,
) -> SortedMap<Culprit, Vec<(Time, OperationId)>> {
    let mut losses: SortedMap<Culprit, Vec<(Time, OperationId)>> = SortedMap::new();
    let lost = &measured.events.lost - known;
    if lost.is_empty() {
        return losses;
    }
    let mut completed: Vec<(Time, OperationId, &Sample)> =
        samples.iter().filter_map(|sample| Some((sample.completed?, sample.id?, sample))).collect();
    completed.sort_unstable_by_key(|&(at, id, _)| (at, id));
    let mut streaks: SortedMap<(ClientId, &str), Streak> = SortedMap::new();
    let mut last_errors: SortedMap<ClientId, Time> = SortedMap::new();
    for (at, id, sample) in completed {
        let key = (sample.client, sample.label.kind.as_str());
        if !sample.ok {
            last_errors.insert(sample.client, at);
        } else if let (streak, true) = (streaks.remove(&key), lost.contains(&id)) {
            let last_error = last_errors.get(&sample.client).copied();
            let culprit = streak
                .filter(|streak| continues(streak, at, last_error, measured))
                .map(|streak| streak.culprit)
                .or_else(|| in_flight(sample, measured).find(|culprit| losses.contains_key(culprit)))
                .unwrap_or_else(|| by_time(at, measured));
            losses.entry(culprit).or_default().push((at, id));
            streaks.insert(key, Streak { culprit, acknowledged: at });
        }
    }
    losses
}

/// A client that loses one write after another still uses the same server, unless that one may have gone down in between.
fn continues(streak: &Streak, at: Time, last_error: Option<Time>, measured: &Measured) -> bool {
    let has_failed = last_error >= Some(streak.acknowledged);
    let mut downs =
        measured.events.downs.iter().filter(|down| (streak.acknowledged..at).contains(&down.from));
    match streak.culprit {
        Culprit::Failover(index) => !downs.any(|down| down.node == measured.failovers[index].from),
        Culprit::Unknown | Culprit::Downtime(_) => !has_failed || downs.next().is_none(),
    }
}

/// The downtimes that began while the answer to a write may have been on its way.
fn in_flight(sample: &Sample, measured: &Measured) -> impl Iterator<Item = Culprit> {
    let starts = measured.events.downs.iter().map(|down| down.from);
    starts.filter(|&from| (sample.sent..sample.completed).contains(&Some(from))).map(Culprit::Downtime)
}

/// The first failover whose old leader can have acknowledged a write at this time, or else the next downtime.
fn by_time(at: Time, measured: &Measured) -> Culprit {
    let can_have = |&index: &usize| {
        measured.failovers[index].elected.is_none_or(|elected| at <= elected)
            || Some(at) <= cut_off_until(measured, index)
    };
    let next_down = || measured.events.downs.iter().map(|down| down.from).filter(|&from| from >= at).min();
    let failover = (0..measured.failovers.len()).find(can_have).map(Culprit::Failover);
    failover.or_else(|| next_down().map(Culprit::Downtime)).unwrap_or(Culprit::Unknown)
}

/// Until when the old leader of a failover ran under the fault that cost it the lead. `None` if a fault has also ended the term of a later
/// leader in that time, because that one can have lost the same writes.
fn cut_off_until(measured: &Measured, index: usize) -> Option<Time> {
    let (failover, events) = (&measured.failovers[index], &measured.events);
    let fault = failover.cause.filter(|cause| matches!(cause, Cause::Fault(_)))?;
    let downs = events.downs.iter().filter(|down| down.node == failover.from && down.from >= failover.lost);
    let until = downs.map(|down| down.from).fold(events.span(fault).1, Time::min);
    let mut later = measured.failovers[index + 1..].iter();
    (!later.any(|next| next.cause.is_some() && next.lost <= until)).then_some(until)
}
