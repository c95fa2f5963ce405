//! Chain replication with apportioned queries (CRAQ), a hybrid: one replica orders the updates, as in passive replication, and all
//! replicas execute them and answer clients, as in active replication.
//!
//! # Guarantees
//! - The system is linearizable, and executes each operation once.
//! - An update is committed when the tail has stored it. Then it is on the disks of all members of the chain.
//! - It is available while the master and one member with the whole log are running. Removed replicas rejoin at the tail.
//!
//! # Assumptions
//! - Nodes can crash and restart. Disks keep all synced data. Messages can be lost, duplicated and delayed.
//! - Monotonic clocks drift by at most [`Settings::max_drift_ppm`]. Only reads depend on this.
//! - The node with the lowest id is the master, and there are at most 16 replicas. While the master is down, an intact chain continues,
//!   but a broken one is not repaired.
//!
//! # Protocol
//! ```text
//!  update   client ── Request ──▶ any member ── Relay ──▶ head
//!           head ── Forward ──▶ middle ── Forward ──▶ tail ── Forward ──▶ spares    each when the entry is on its disk
//!           head ◀──── Ack ──── middle ◀──── Ack ──── tail                          the client's member replies when the Ack passes
//!
//!  read     client ◀─ Request, Reply ─▶ any member                                  clean: no uncommitted entry affects it
//!                                       any member ◀─ VersionQuery, Version ─▶ tail dirty: the tail says what is committed
//!
//!  repair   replicas ── Report ──▶ master ── Configured e, lease ──▶ replicas       a member is removed after its lease has ended
//! ```
//! Each change of the chain starts an epoch, and the head sends a no-op down the new chain. A new tail that has this entry has all
//! earlier ones, so no member commits or reads before it has stored it.
//!
//! | part | where | source |
//! |---|---|---|
//! | updates, acknowledgements | `propagation` | van Renesse and Schneider, *Chain Replication for Supporting High Throughput and Availability* (2004), §3 |
//! | failed members, extending the chain | `master`, `replica` | the same, §3.2 |
//! | clean and dirty reads | `requests` | Terrace and Freedman, *Object Storage on CRAQ* (2009), §2.3 |
//! | leases, because a silent member may be alive | `master`, `requests` | Gray and Cheriton, *Leases* (1989) |
//!
//! In scenarios the head has the role `leader`. The others are `follower`, `tail`, `spare` and `master`.
//!
//! Not implemented: a replicated master, several chains, snapshots in several messages.

mod part;
mod settings;
mod configuration;
mod message;
mod master;
mod replica;
mod propagation;
mod requests;
mod conditions;
mod bugs;
mod monitors;

pub use bugs::ChainBug;
pub use configuration::Configuration;
pub use message::{Event, Message, Operation, Report};
pub use part::Chain;
pub use settings::Settings;
