//! Monitors for the invariants of passive replication. They read the events, the memory and the disks of all nodes, including the disks of
//! crashed nodes.
//!
//! Monitors compare the digests of logs, so each comparison takes constant time.

mod one_primary_per_epoch;
mod log_matching;
mod level_on_disks;
mod acknowledged_survive;
mod losses_explained;
mod epochs_never_regress;
mod epochs_on_disk;
mod replicas_equal;
mod level_restored;
mod min_in_sync;

use stormglass_core::prelude::*;
use stormglass_kit::monitors::{Claim, EqualStates, Monitored, PromisesOnDisk, StateAt, log_kept, violated};
use stormglass_kit::{Embeds, Group, GroupView, PartMonitor, Protocol, StateMachine};

use super::{Event, Lsn, Mode, Passive, Settings};
use crate::common::{Log, epoch_on_disk};

/// New monitors for one run.
pub(super) fn all<M: StateMachine, S: Embeds<Passive<M>>>(
    settings: &Settings,
    group: &Group,
) -> Vec<Box<dyn Monitor<S>>> {
    let recovery = Passive::<M>::recovers_within(settings, 0, 0).expect("no node has stopped");
    let mut monitors = vec![
        one_primary_per_epoch::OnePrimaryPerEpoch::default().lift(group),
        log_matching::LogMatching::default().lift(group),
        EqualStates::default().lift(group),
        epochs_on_disk::EpochsOnDisk::default().lift(group),
        PromisesOnDisk.lift(group),
        level_on_disks::LevelOnDisks::default().lift(group),
        acknowledged_survive::AcknowledgedSurvive::default().lift(group),
        losses_explained::LossesExplained::default().lift(group),
        epochs_never_regress::EpochsNeverRegress::default().lift(group),
        replicas_equal::ReplicasEqual::new(settings.failover_after * 2).lift(group),
        log_kept(durable_log::<M>, |event| matches!(event, Event::Rewound { .. })).lift(group),
        level_restored::LevelRestored::new(settings.mode, recovery).lift(group),
    ];
    if let Mode::Synchronous { min_in_sync } = settings.mode {
        monitors.push(min_in_sync::MinInSync::new(min_in_sync).lift(group));
    }
    monitors
}

impl<M: StateMachine> Monitored for Passive<M> {
    fn claim(event: &Event<M::Command>) -> Option<Claim> {
        match *event {
            Event::Appended { last, digest, state } => {
                Some(Claim::Tentative(StateAt { index: last.lsn, log: digest, state }))
            }
            Event::Sealed { epoch } => Some(Claim::Promised(epoch.0)),
            _ => None,
        }
    }

    fn promise_on_disk(node: NodeId, group: &dyn GroupView<Self>) -> u64 {
        epoch_on_disk(group.disk(node), group.folder())
    }

    fn promise_in_memory(&self) -> Option<u64> {
        Some(self.replica()?.epoch().0)
    }

    fn applied(&self) -> Option<Lsn> {
        self.replica().map(|replica| replica.files.log.last_index())
    }
}

/// The log of a replica; `None` if the replica is down.
fn log_of<M: StateMachine>(group: &dyn GroupView<Passive<M>>, id: NodeId) -> Option<&Log<M::Command>> {
    group.part(id)?.replica().map(|replica| &replica.files.log)
}

/// The log of a running replica, and the index up to which it must keep it.
fn durable_log<M: StateMachine>(node: &Passive<M>) -> Option<(&Log<M::Command>, Lsn)> {
    let files = &node.replica()?.files;
    Some((&files.log, files.durable()))
}
