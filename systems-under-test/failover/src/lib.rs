//! Failure detection and failover between two replicas, without a single point of failure, as a system under test.
//!
//! ```text
//!   clients ── where? ──▶ controllers (n1 n2 n3)      Raft replicates the directory: members, epoch, primary.
//!      │                    ▲            │            Each controller also observes the replicas;
//!      │ requests           │ heartbeats │ probes,    the leader polls all three, and appoints the primary.
//!      │ for an epoch       │            ▼ promote
//!      └────────────────▶ replicas (n4 n6)
//!                           │ mounts and stores, with the epoch
//!                           ▼
//!                         resource (copies n5 n7 n8)  Each copy rejects earlier epochs. A majority must confirm.
//! ```
//!
//! **Promises.** Clients see a single copy, under pauses, partitions and restarts. In each epoch at most one
//! incarnation of one replica writes, and none of its stores succeeds once a later primary has mounted a majority of the
//! resource (fencing). That primary starts with every acknowledged store. Epochs increase, and are committed in the
//! directory before they are announced. A primary loses its appointment only if it restarts, or if a majority of
//! observers has received nothing from it for the detection time. One incarnation of a controller starts only a limited
//! number of failovers in a time window. Within this limit the group is available while one replica, a majority of the
//! controllers and a majority of the copies work: the loss of the primary costs detection and takeover, and the loss of
//! any other node nothing.
//!
//! **Assumptions.** Nodes may restart, but keep their disks. Clocks matter only for liveness. The group needs five nodes
//! to serve, and eight to survive the loss of any node.
//!
//! Sources: Chandra and Toueg, *Unreliable failure detectors for reliable distributed systems* (JACM 1996), for failure
//! detection with timeouts; Lin et al., *PacificA* (MSR-TR-2008-25), for the directory; Lipcon, *Quorum-Journal Design*
//! (HDFS-3077), for fencing at a majority of copies; and the incidents named in `bugs`.
//!
//! Reading order: `members`, `message`, `detector`, `controller`, `replica`, `resource` with its `log`, `client`; then
//! `monitors` and `bugs`.
//!
//! Not included: replicas with their own data (see the replication systems), load balancing between replicas.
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
