//! Replication protocols as systems under test.
//!
//! | protocol | orders operations | replies | replaces failed nodes |
//! |---|---|---|---|
//! | [`passive`] | the primary | the primary | an arbiter |
//! | [`active`] | the sequencer | all replicas; the client compares | a majority of the replicas |
//! | [`chain`] | the head | any member of the chain | a master |
//!
//! Each is a [`Protocol`](stormglass_kit::Protocol), and replicates any [`StateMachine`](stormglass_kit::StateMachine).
//!
//! # Design
//!
//! **Active replicas execute before the order is final.** Each replica replies as soon as the entry is on its disk, and the client waits for equal replies of a majority in one view. If replicas executed only
//! stable entries, any single reply would do, and the protocol would test little that Raft does not.
//!
//! **Members of a chain read under a lease.** The papers assume that a failed server stops. Under partitions a removed member may still be running, so it reads alone only while it has a lease from
//! the master. Without one, reads go through the log: a master that is down costs latency and repairs, but an intact chain continues.

pub mod passive;
pub mod active;
pub mod chain;
mod common;
mod judges;

use stormglass_kit::Replicated;
use stormglass_state_machines::KeyValueStore;
use stormglass_subject::{AddEngines, AnySystem, KernelOnly, linearizable_kv};

pub use common::{Entry, Epoch, Position, Timer, Transfer};

/// A key-value store with a primary and backups.
///
/// ```
/// use stormglass_core::prelude::*;
/// use stormglass_replication::PassiveKv;
/// use stormglass_replication::passive::{Mode, Settings};
///
/// let mut passive = PassiveKv::new(Settings { mode: Mode::Asynchronous, ..Settings::default() })?;
/// assert!(passive.plant("ack-before-send"));
/// # Ok::<(), SettingsError>(())
/// ```
pub type PassiveKv = Replicated<passive::Passive<KeyValueStore>>;

/// A key-value store whose replicas all execute and answer each operation.
pub type ActiveKv = Replicated<active::Active<KeyValueStore>>;

/// A key-value store on a chain of replicas.
pub type ChainKv = Replicated<chain::Chain<KeyValueStore>>;

/// The systems of this crate, on the kernel.
#[must_use]
pub fn systems() -> Vec<AnySystem> {
    systems_on(&KernelOnly)
}

/// The systems of this crate, on the kernel and the given engines.
#[must_use]
pub fn systems_on(engines: &impl AddEngines) -> Vec<AnySystem> {
    vec![
        engines.add_to(judges::passive()).described_by::<passive::Settings>().erased(),
        engines
            .add_to(linearizable_kv::<ActiveKv>().serving_with_a_majority())
            .described_by::<active::Settings>()
            .erased(),
        engines.add_to(judges::chain()).described_by::<chain::Settings>().erased(),
    ]
}
