//! A highly available lock service with sessions and fencing tokens, as a system under test.
//!
//! ```text
//! client              servers (n1 n2 n3, Raft)           resource (n4 …)
//!   │── open ─────────────▶│                                 │
//!   │◀──── session 7 ──────│   ends after 1 s of silence     │
//!   │── keep-alive ───────▶│                                 │
//!   │── acquire ──────────▶│   a queue for each lock         │
//!   │◀──── token 12 ───────│   tokens always increase        │
//!   │── use, token 12 ─────┼────────────────────────────────▶│  rejected if it
//!   │◀─────────────────────┼─────────────── accepted ────────│  has seen a greater one
//!   │── release ──────────▶│
//! ```
//!
//! **Promises.** *Resource safety* holds under pauses, delays, restarts and wrong clocks: a resource never accepts a token after a
//! greater one, and accepts a token only from the client that it was granted to. *Advisory exclusion* holds in the order of the log: a
//! lock is not granted again before its last grant has ended, either by release or because the session ended. Two clients can still both
//! believe that they hold a lock. The tokens make that harmless. *Availability*: the service works while a majority of its servers does.
//!
//! **Assumptions.** Clocks run at the same rate within 1 % (needed for exclusion in the view of clients, not for safety). Disks keep what
//! they have synced. The resources are not part of the service, and each is a single node. While one is down, its locks are still
//! granted and released, but their uses time out.
//!
//! Sources: Gray and Cheriton, *Leases* (SOSP 1989); Burrows, *The Chubby lock service* (OSDI 2006), for sessions and sequencers; Hunt et
//! al., *ZooKeeper* (ATC 2010), for locks as ordered queues; Kleppmann, *How to do distributed locking* (2016), for fencing.
//!
//! The locks and sessions are a state machine, [`LockTable`](stormglass_state_machines::LockTable), and Raft replicates it. This crate adds
//! the clients, the resources and the monitors. Reading order: `node`, `client`, `resource`; then `monitors` and `bugs`.
//!
//! Not included: shared (reader) locks, delegation of locks. A new leader gives every session its full time to live again, so repeated
//! elections delay the end of a session.

mod system;
mod settings;
mod message;
mod event;
mod node;
mod client;
mod resource;
mod conditions;
mod bugs;
mod monitors;
mod judges;
mod migrations;

pub use bugs::LockBug;
pub use client::LockClient;
pub use event::{Event, Executed};
pub use message::{Message, Timer};
pub use node::LockNode;
pub use resource::Resource;
pub use settings::Settings;
pub use system::Lock;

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
