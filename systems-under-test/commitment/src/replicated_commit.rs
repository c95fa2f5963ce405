//! Two-phase commit whose coordinator and participants are Raft groups. It implements a bank with several shards.
//!
//! **Promise.** A transaction commits in all of its shards or in none, and transactions are strictly serializable. Unlike
//! classic two-phase commit, it does not block when a node of the coordinator dies for good: the next leader finds every
//! open transaction in the log, and finishes it.
//!
//! **Assumptions.** Progress needs a majority of the coordinator's group and of each shard. Disks keep what they have
//! synced. Messages are lost, duplicated, delayed and reordered. Clocks may be arbitrarily wrong.
//!
//! ```text
//!  client       coordinator (n1 n2 n3)           shards (n1 n2 n3), (n4 n5 n6)
//!    │── Request ──────▶│                                 │
//!    │                  │▓ Begin                          │
//!    │                  │── Prepare ─────────────────────▶│  wait for locks
//!    │                  │                                 │▓ Prepare: lock, reserve the money
//!    │                  │◀──────────────────────── Voted ─┤
//!    │                  │▓ Decide  ← the first one counts │
//!    │◀── Reply ────────│── Finish ──────────────────────▶│
//!    │                  │                                 │▓ Finish: unlock
//!    │                  │◀───────────────────── Finished ─┤
//!    │                  │▓ Forget                         │
//!
//!    ▓ committed in the group's log before anything below it is sent
//! ```
//!
//! Leaders send only what their group has committed, so a deposed leader does no harm. A message goes to the last known
//! leader of a group, and its repetitions go to all members. The coordinator prepares conflicting transactions in the
//! order of its log, so participants can wait for locks without deadlocks.
//!
//! Sources: Gray and Lamport, *Consensus on Transaction Commit* (ACM TODS 31(1), 2006), for consensus in place of the
//! coordinator's disk; Corbett et al., *Spanner* (OSDI 2012), section 4.2.1, for two-phase commit over replicated groups.
//! Despite its name, this is not the protocol of Mahmoud et al. (VLDB 2013), which runs consensus over two-phase commit.
//!
//! | part of the protocol | where |
//! |---|---|
//! | the coordinator: its replicated state, and its leader | `decisions`, `coordinator` |
//! | a participant: its replicated state, and its leader | `shard`, `participant` |
//! | two Rafts in one node | `node` |
//! | groups, and the shards of an operation | `layout`, `types` |
//! | planted bugs, invariants | `bugs`, `monitors` |
//!
//! Not included: a shard never forgets the outcome of a transaction, and a transaction in one shard also takes both phases.

mod system;
mod settings;
mod types;
mod layout;
mod message;
mod event;
mod node;
mod decisions;
mod coordinator;
mod shard;
mod participant;
mod client;
mod bugs;
mod conditions;
mod monitors;

pub use bugs::ReplicatedCommitBug;
pub use client::ClientSession;
pub use decisions::{DecisionCommand, Decisions};
pub use event::Event;
pub use message::{Message, Timer};
pub use node::GroupNode;
pub use settings::Settings;
pub use shard::{Shard, ShardCommand};
pub use system::ReplicatedCommit;
pub use types::{Operation, Status};
