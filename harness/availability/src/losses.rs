//! Lost writes: those that the system reports, and those that reads reveal.

use std::collections::{BTreeMap, BTreeSet};

use stormglass_core::history::OperationId;
use stormglass_core::time::{Duration, Time};

use super::cluster_events::Cause;
use super::measure::Measured;
use super::sample::Sample;

/// The acknowledged writes that one failover or one fault lost.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct Loss {
    /// The writes. Empty if the system reports only numbers.
    pub writes: Vec<OperationId>,
    /// How many there are.
    pub count: u64,
    /// The recovery point: the time from the first lost write to the moment of the loss. A system that reports the writes knows that moment: it
    /// is its last lost write. Otherwise it is the fault, or the last lost write if that is later.
    pub period: Duration,
    /// When the first and the last write were acknowledged.
    pub acknowledged: Option<(Time, Time)>,
}

impl Loss {
    /// These writes, in order of their acknowledgements, which were lost at `moment` or with the last of them.
    fn of(writes: &[(Time, OperationId)], moment: Time) -> Option<Loss> {
        let (first, last) = (writes.first()?.0, writes.last()?.0);
        Some(Loss {
            writes: writes.iter().map(|&(_, id)| id).collect(),
            count: writes.len() as u64,
            period: moment.max(last).since(first),
            acknowledged: Some((first, last)),
        })
    }

    /// The loss in a few words.
    pub(super) fn describe(&self) -> String {
        match (self.count, self.acknowledged) {
            (_, None) => "as the system reports".to_owned(),
            (1, Some((at, _))) => format!("1 write, acknowledged at {at}"),
            (count, Some((first, last))) => format!("{count} writes, acknowledged from {first} to {last}"),
        }
    }
}

/// All losses of a run. The failovers get the same numbers.
pub(super) fn losses(
    measured: &mut Measured,
    samples: &[Sample],
    reported: &[Vec<(Time, OperationId)>],
) -> Vec<Loss> {
    let known: BTreeSet<OperationId> = reported.iter().flatten().map(|&(_, id)| id).collect();
    let revealed = |ids: &[OperationId]| {
        let new: BTreeSet<&OperationId> = ids.iter().filter(|id| !known.contains(id)).collect();
        let writes =
            samples.iter().filter_map(|sample| sample.served().zip(sample.id.filter(|id| new.contains(id))));
        let mut writes: Vec<(Time, OperationId)> = writes.collect();
        writes.sort_unstable();
        writes
    };
    add_writes_of_former_leaders(measured, samples);
    let mut losses = Vec::new();
    for failover in &mut measured.failovers {
        let loss = Loss::of(&revealed(&failover.lost_writes), failover.lost);
        (failover.lost_writes, failover.rpo) =
            loss.clone().map(|loss| (loss.writes, loss.period)).unwrap_or_default();
        losses.extend(loss);
    }
    let events = &measured.events;
    let mut by_next_fault: BTreeMap<Option<Time>, Vec<(Time, OperationId)>> = BTreeMap::new();
    for (at, id) in revealed(&measured.lost_without_failover) {
        let later = events.downs.iter().map(|down| down.from).filter(|&from| from >= at);
        by_next_fault.entry(later.min()).or_default().push((at, id));
    }
    losses.extend(
        by_next_fault.iter().filter_map(|(fault, writes)| Loss::of(writes, fault.unwrap_or(Time::ZERO))),
    );
    measured.lost_without_failover.retain(|id| !known.contains(id));
    for loss in reported.iter().filter_map(|writes| Loss::of(writes, Time::ZERO)) {
        let first = loss.acknowledged.map(|(first, _)| first);
        let next = measured
            .failovers
            .iter()
            .position(|failover| failover.elected.is_none_or(|at| Some(at) >= first));
        if let Some(failover) =
            next.or(measured.failovers.len().checked_sub(1)).map(|index| &mut measured.failovers[index])
        {
            failover.lost_writes.extend(&loss.writes);
            failover.rpo = failover.rpo.max(loss.period);
        }
        losses.push(loss);
    }
    losses
}

/// A leader that is cut off can acknowledge writes after its successor was elected. They are part of the same loss.
fn add_writes_of_former_leaders(measured: &mut Measured, samples: &[Sample]) {
    for index in 0..measured.failovers.len() {
        let Some(until) = last_acknowledgement(measured, index) else { continue };
        let elected = measured.failovers[index].elected;
        let is_between = |sample: &&Sample| elected < sample.served() && sample.served() <= Some(until);
        let between: BTreeSet<OperationId> =
            samples.iter().filter(is_between).filter_map(|it| it.id).collect();
        let (earlier, later) = measured.failovers.split_at_mut(index + 1);
        let others = later.iter_mut().map(|failover| &mut failover.lost_writes);
        for writes in others.chain([&mut measured.lost_without_failover]) {
            earlier[index].lost_writes.extend(writes.extract_if(.., |id| between.contains(id)));
        }
    }
}

/// Until when the old leader of a failover may have acknowledged writes: while it ran under the fault that cost it the lead. `None` if a
/// fault has also ended the term of a later leader in that time, because that one can have lost the same writes.
fn last_acknowledgement(measured: &Measured, index: usize) -> Option<Time> {
    let (failover, events) = (&measured.failovers[index], &measured.events);
    let fault = failover.cause.filter(|cause| matches!(cause, Cause::Fault(_)))?;
    let downs = events.downs.iter().filter(|down| down.node == failover.from && down.from >= failover.lost);
    let until = downs.map(|down| down.from).fold(events.span(fault).1, Time::min);
    let mut later = measured.failovers[index + 1..].iter();
    (!later.any(|next| next.cause.is_some() && next.lost <= until)).then_some(until)
}
