//! Invariants on epochs and failovers.

mod epochs;
pub(crate) mod failovers;
mod on_disk;
mod takeovers;
mod copies_kept;
mod standbys_ready;

use stormglass_consensus::raft::Raft;
use stormglass_core::monitor::Monitor;
use stormglass_kit::Protocol;
use stormglass_kit::monitors::violation;
use stormglass_state_machines::Directory;

use crate::Failover;
use crate::members::CONTROLLERS;
use crate::settings::Settings;

/// New monitors for one run.
pub(crate) fn all(settings: Settings) -> Vec<Box<dyn Monitor<Failover>>> {
    let mut monitors: Vec<Box<dyn Monitor<Failover>>> = vec![
        Box::new(epochs::OneWriterPerEpoch::default()),
        Box::new(epochs::MountedOnce::default()),
        Box::new(epochs::EpochsGrow::default()),
        Box::new(on_disk::EpochsOnDisk::default()),
        Box::new(takeovers::TakeoverComplete::default()),
        Box::new(failovers::MajoritySuspects::new(settings)),
        Box::new(failovers::NoFlapping::new(settings)),
    ];
    monitors.extend(Raft::<Directory>::monitors(&settings.raft, &CONTROLLERS));
    monitors.push(Box::new(copies_kept::CopiesKept::default()));
    monitors.push(Box::new(standbys_ready::StandbysReady::new(&settings)));
    monitors
}
