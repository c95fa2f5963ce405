//! Failure detection and failover between two replicas, without a single point of failure, as a system under test.
//!
//! `docs/reference/systems/failover.md` describes how it works, and what it promises.
//!
//! # Design
//!
//! **A failover's epoch belongs to one incarnation of a replica.** A replica that restarts must be appointed again. Otherwise the new process would execute requests that were meant for the old one.
//!
//! **A failover's resource has three copies, a lock's resource one.** The failover group cannot serve without its resource, so mounts and stores need a majority of copies. These need no Raft of their own: the directory
//! has already chosen the only writer. The resources of the lock service belong to its clients, and locks are granted while they are down.

mod system;
mod settings;
mod members;
mod message;
mod event;
mod node;
mod detector;
mod controller;
mod replica;
mod resource;
mod log;
mod client;
mod conditions;
mod bugs;
mod monitors;
mod promises;

pub use bugs::FailoverBug;
pub use client::FailoverClient;
pub use event::Event;
pub use message::{Boot, Epoch, Message, Opinion, Status, Store, Timer, Version, Write};
pub use node::FailoverNode;
pub use settings::Settings;
pub use system::Failover;

use stormglass_consensus::raft::unused_when_embedded;
use stormglass_subject::{AddEngines, AnySystem, KernelOnly, Migrations, linearizable_kv};

/// The systems of this crate, on the kernel.
#[must_use]
pub fn systems() -> Vec<AnySystem> {
    systems_on(&KernelOnly)
}

/// The systems of this crate, on the kernel and on these engines.
#[must_use]
pub fn systems_on(engines: &impl AddEngines) -> Vec<AnySystem> {
    let migrations = unused_when_embedded(Migrations::new(), Some("raft."));
    let subject =
        linearizable_kv::<Failover>().serving_in_run(|run, absence, _| promises::is_owed(run, absence));
    vec![engines.add_to(subject.with_migrations(migrations)).described_by::<Settings>().erased()]
}
