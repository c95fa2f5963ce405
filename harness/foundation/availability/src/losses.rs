//! Lost writes: those that the system reports, and those that reads reveal.
//!
//! `docs/reference/measures.md` has the rules.

use std::collections::BTreeSet;

use stormglass_core::history::OperationId;
use stormglass_core::time::{Duration, Time};

use super::attribution::{Culprit, attribute};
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
    let mut revealed = attribute(measured, samples, &known);
    let mut losses = Vec::new();
    for (index, failover) in measured.failovers.iter_mut().enumerate() {
        let loss = Loss::of(&revealed.remove(&Culprit::Failover(index)).unwrap_or_default(), failover.lost);
        (failover.lost_writes, failover.rpo) =
            loss.clone().map(|loss| (loss.writes, loss.period)).unwrap_or_default();
        losses.extend(loss);
    }
    measured.lost_without_failover = revealed.values().flatten().map(|&(_, id)| id).collect();
    measured.lost_without_failover.sort_unstable();
    for (culprit, writes) in revealed {
        losses
            .extend(Loss::of(&writes, if let Culprit::Downtime(from) = culprit { from } else { Time::ZERO }));
    }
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
