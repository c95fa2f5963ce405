//! Lost writes: those that the system reports, and those that reads reveal.
//!
//! A write is lost if the service that survives lacks it, even if the write returns later with its node.
//!
//! Reads reveal such writes, whatever the system reports. This holds for the reads during each fault, and after a fault that destroys more data than the
//! system is meant to survive. But a read reveals a loss only until the key is written again, so with few keys, most losses are missed. In a drill, the table
//! of checks counts the overwritten keys, and a bound that their writes may exceed is undecided.
//!
//! A system should report its losses from a monitor, with `Monitor::retractions`, as `deployment`, `cross-region`, `backup` and `passive-replication` do.
//! Figures that a monitor calls `lost writes` and `RPO` are judged too. In either case, the bounds need `SystemUnderTest::lost_writes_found_by`.
//!
//! A reported loss ends with its last write. A loss that reads reveal ends with the fault, or with its last write if that is later. If a client repeats
//! a write whose loss was reported, the writes that it overwrites are not lost.
//!
//! Programs report no losses. Reads do not show what took a write, so the first of these rules that applies decides to which loss it belongs:
//!
//! 1. If the previous write of the same client is lost too, both belong to one loss. A crash between them ends this if it hit the old leader or, without
//!    leaders, if the client got an error.
//! 2. A write belongs to the first failover whose old leader can have acknowledged it: until the next election, or while that leader was cut off and no
//!    fault hit a later one. So a loss without a fault is charged to a later failover, with a long RPO.
//! 3. Without such a failover, it belongs to the next crash of any node, or to one that happened while its answer was on the way.
//!    In a system with leaders, such a loss violates every bound on losses.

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
