//! The storage of one machine, as systems under test.
//!
//! - [`checkpoint`]: a write-ahead log with checkpoints, for any state machine. It survives crashes.
//! - [`volume`]: mirrored and parity volumes, below any system. They survive damaged and lost drives.

pub mod checkpoint;
pub mod volume;

mod sealed;
#[cfg(test)]
mod tests;

use stormglass_consensus::RaftKv;
use stormglass_consensus::raft::{self, dependent_settings};
use stormglass_state_machines::KeyValueStore;
use stormglass_subject::{AddEngines, AnySystem, KernelOnly, Migrations, linearizable_kv};

/// The systems of this crate, on the kernel.
#[must_use]
pub fn systems() -> Vec<AnySystem> {
    systems_on(&KernelOnly)
}

/// The systems of this crate, on the kernel and on these engines.
#[must_use]
pub fn systems_on(engines: &impl AddEngines) -> Vec<AnySystem> {
    let migrations = dependent_settings(Migrations::new(), "");
    vec![
        engines
            .add_to(linearizable_kv::<checkpoint::Checkpointed<KeyValueStore>>())
            .described_by::<checkpoint::Settings>()
            .erased(),
        engines
            .add_to(
                linearizable_kv::<volume::OnVolume<RaftKv>>()
                    .serving_with_a_majority()
                    .with_migrations(migrations),
            )
            .described_by::<volume::OnVolume<raft::Settings>>()
            .erased(),
    ]
}
