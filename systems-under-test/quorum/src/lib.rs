//! Quorum replication: registers without a leader. Each key has N replicas, and the client coordinates its own operations.
//!
//! ```text
//! client                         replicas of the key          other nodes
//!   │── get ─────────────────────────▶│                            │
//!   │◀──────────────── R versions ────│                            │
//!   │── put a greater version ───────▶│                            │
//!   │◀──────── W acknowledgements ────│                            │
//!   │── put, if a replica is silent ──┼───────────────────────────▶│  keeps a hint
//!                                     │◀──────────────── hand-off ─│
//! ```
//!
//! **Promises.** In [`Mode::Abd`] each key is linearizable. In [`Mode::Strict`] a read returns nothing older than the last completed
//! write. In every mode a node acknowledges only what is on its disk, a deleted value never returns to a replica, and when faults have
//! ended all replicas converge to the greatest version.
//!
//! **Assumptions.** The nodes are fixed, and disks keep what they have synced. No promise depends on clocks or on a limit of delays.
//!
//! Sources: Attiya, Bar-Noy and Dolev, *Sharing memory robustly in message-passing systems* (JACM 1995), with several writers as in Lynch
//! and Shvartsman (FTCS 1997); DeCandia et al., *Dynamo* (SOSP 2007), for sloppy quorums, hints, read repair and anti-entropy.
//!
//! Not included: compare-and-swap, which needs consensus; siblings for concurrent writes; Merkle trees; compaction of the journal.
//!
//! # Scenarios
//!
//! Each key has `replicas` nodes, and clients wait for `read-quorum` and `write-quorum` of them. The workload has reads, writes and deletes:
//! `[workload.custom]` takes `keys` and `rate`.
//!
//! | `mode` | a read returns | check |
//! |---|---|---|
//! | `abd` | the latest write, also compared with other reads | `linearizable` |
//! | `strict` | nothing older than the last completed write | `regular` |
//! | `sloppy` | any written value: other nodes count in place of silent replicas, so any nodes that make a quorum must serve | `replicas-converge` |
//!
//! The figures count what read repair, hinted hand-off and anti-entropy have repaired. Tombstones are purged only when all nodes have agreed that no
//! older copy can arrive, so they stay while a node is down. `quorum/tombstone-purged-by-age` is the planted bug with a fixed grace period instead.

mod operation;
mod settings;
mod ring;
mod message;
mod client;
mod storage;
mod replica;
mod horizon;
mod system;
mod conditions;
mod bugs;
mod monitors;
mod judges;

pub use bugs::QuorumBug;
pub use operation::{Content, RegisterOp, RegisterRet};
pub use settings::{Mode, Settings};
pub use system::Quorum;

use stormglass_subject::{AddEngines, AnySystem, KernelOnly};

/// The systems of this crate, on the kernel.
#[must_use]
pub fn systems() -> Vec<AnySystem> {
    systems_on(&KernelOnly)
}

/// The systems of this crate, on the kernel and on these engines.
#[must_use]
pub fn systems_on(engines: &impl AddEngines) -> Vec<AnySystem> {
    vec![engines.add_to(judges::subject()).described_by::<Settings>().erased()]
}
