//! Active replication: a sequencer puts operations in a total order, and every replica executes and answers each of them.
//!
//! # Guarantees
//! - The system is linearizable, and executes each operation once, also across view changes and state transfers.
//! - A client accepts a result only when it is *stable*: a majority has sent it in the same view. Then the operation is on their disks,
//!   and every later view keeps it at its place.
//! - It is available while a majority can reach each other and the clients.
//!
//! # Assumptions
//! - Nodes can crash and restart. Disks keep all synced data. The state machine is deterministic.
//! - Messages can be lost, duplicated and delayed. Clocks can be wrong: safety does not depend on time.
//!
//! # Protocol
//! ```text
//!  client ── Request ──▶ s ── Order v ──▶ replicas     s is the sequencer of view v: replica number v mod n
//!  client ◀───────── Reply v ──────────── replicas     each executes at once, and replies when the entry is on its disk
//!                        s ◀─ Stored v ── replicas     with a majority the entry is stable, and the next Order says so
//!
//!  replicas ── Suspect v ──▶ replicas                  s is silent; a majority of suspicions ends the view
//!  replicas ── ViewChange v + 1, last ──▶ replicas     v + 1 is on their disks: they accept nothing from s any more
//!        s' ── Fetch ──▶ r ── Fetched ──▶ s'           r has the most advanced log of a majority
//!        s' ── Order v + 1 ──▶ replicas                they roll back what s' does not have
//! ```
//! A replica has two states: a tentative one after its whole log, and a stable one. A rollback starts from the stable state. Snapshots
//! of it replace the start of the log, and bring a replica up to date that is far behind.
//!
//! | part | where | source |
//! |---|---|---|
//! | all replicas execute, the client votes | `delivery` | Schneider, *Implementing Fault-Tolerant Services Using the State Machine Approach* (1990) |
//! | tentative execution, rollback | `delivery` | Castro and Liskov, *Practical Byzantine Fault Tolerance* (1999), §5.1, here for crashes only |
//! | total order | `sequencer` | Défago, Schiper and Urbán, *Total Order Broadcast and Multicast Algorithms* (2004), §4.1 |
//! | view change, state transfer | `view_change` | Liskov and Cowling, *Viewstamped Replication Revisited* (2012), §4.2, §5.2, §5.3 |
//!
//! Unlike in Viewstamped Replication, views and logs are on disk, and entries carry their view. So all replicas may lose power at once.
//!
//! Not implemented: membership changes, snapshots in several messages.

mod part;
mod settings;
mod message;
mod replica;
mod sequencer;
mod delivery;
mod view_change;
mod conditions;
mod bugs;
mod monitors;

pub use bugs::ActiveBug;
pub use message::{Event, Message};
pub use part::Active;
pub use settings::Settings;
