//! Passive replication: one primary executes operations, and backups store its log.
//!
//! # Guarantees
//! - Every acknowledgement contains a durability [`Level`]. No promotion loses an operation above [`Level::Primary`]. An operation at
//!   [`Level::Primary`] can be lost if its primary does not take part in the next promotion.
//! - Only one node acknowledges operations in each epoch.
//! - In synchronous mode, the system is linearizable.
//!
//! # Assumptions
//! - Nodes can crash and restart. Disks keep all synced data.
//! - Messages can be lost, duplicated and delayed. Clocks can be wrong: safety does not depend on time.
//! - There is one arbiter. While it is down, no primary can be promoted.
//!
//! # Protocol
//! ```text
//!                      arbiter ── Seal e ──▶ replicas           the primary of epoch e − 1 has not reported for too long
//!                      arbiter ◀─ Sealed e, last ── replicas    e is on their disks: they accept nothing from e − 1 any more
//!   (on its disk: e, p) arbiter ── Configured e, p ──▶ replicas  p is the eligible replica with the most advanced log
//!
//!  client ── Request ──▶ p ── Append e ──▶ backups              the log; the first entry of an epoch is a no-op
//!  client ◀─ Reply, level ── p ◀─ Appended e, matched ── backups  when the entries are on their disks
//! ```
//! An old primary rejoins as a backup. It removes the entries that the new primary does not have, and rebuilds its state from the rest
//! of the log.
//!
//! | part | where | source |
//! |---|---|---|
//! | failure detection, sealing, promotion | `arbiter`, `configuration` | PacificA §2.2, with one node as configuration manager; pg_auto_failover |
//! | order of operations, levels, acknowledgements | `primary` | MySQL's semi-synchronous, PostgreSQL's `synchronous_commit` |
//! | the in-sync set | `in_sync` | PacificA §2.3; Kafka |
//! | sending, storing and rewinding the log | `stream`, `backup` | Kafka KIP-101: epochs find the common prefix, never a high watermark |
//! | state, exactly-once execution | [`ExactlyOnce`](stormglass_kit::ExactlyOnce) | Liskov and Cowling, *Viewstamped Replication Revisited* (2012), §4.1, client table |
//! | the log, in memory and on disk; the client | [`stormglass_kit`] | |
//! | planted bugs | `bugs` | see `mirrors` of each bug |
//! | monitors for the invariants | `monitors` | |
//!
//! The most important rule: **a node sends a message that promises durability only after the sync of that data has completed.**
//! Message and timer handlers change only memory. Then `persist_and_respond` writes the changes, starts syncs, and sends the messages
//! whose data is durable.
//!
//! Not implemented: reads from backups, a second arbiter, snapshots, membership changes.

mod part;
mod settings;
mod types;
mod message;
mod event;
mod arbiter;
mod configuration;
mod replica;
mod primary;
mod in_sync;
mod stream;
mod backup;
mod conditions;
mod bugs;
mod monitors;

pub use crate::common::ReplicaSet;
pub use bugs::PassiveBug;
pub use event::Event;
pub use message::{Configuration, Message, ReplicaRole, Timer};
pub use part::Passive;
pub use settings::{Mode, Settings};
pub use types::{Acknowledged, Command, Entry, Epoch, Level, Lsn, Position, Sequence};
