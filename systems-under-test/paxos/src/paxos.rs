//! Paxos: several servers agree on one value, after Lamport, *Paxos Made Simple* (2001), §2. "§" refers to this paper.
//! [`multi_paxos`](crate::multi_paxos) replicates a state machine with it.
//!
//! Clients propose values for a *decree* and learn which value was chosen. Each decree is an independent run of the algorithm.
//!
//! # Guarantees
//! - "Only a value that has been proposed may be chosen", "only a single value is chosen", and a client "never learns that a value has been
//!   chosen unless it actually has been" (§2.1).
//! - If a majority of the servers is running and connected, every client learns the chosen value soon.
//!
//! # Assumptions
//! - Servers can crash and restart. Disks keep all synced data.
//! - Messages can be lost, duplicated, delayed and reordered. Clocks can be wrong: safety does not depend on time.
//!
//! # Protocol
//! Every server is a proposer and an acceptor. *n* is the number of a proposal, a [`Ballot`](crate::Ballot).
//!
//! ```text
//!  client ── Propose v ──▶ proposer
//!                          proposer ── Prepare n ──▶ all acceptors                   phase 1a
//!                          proposer ◀─ Promise n, accepted ── a majority             phase 1b: n is on their disks
//!                          proposer ── Accept n, v' ──▶ all acceptors                phase 2a: v' is what phase 1 reported, or else v
//!                          proposer ◀─ Accepted n ── a majority                      phase 2b: v' is on their disks, and so it is chosen
//!  client ◀─ Chosen v' ─── proposer
//! ```
//!
//! | part | where | source |
//! |---|---|---|
//! | phases 1b and 2b | `acceptor` | §2.2 |
//! | phases 1a and 2a | `proposer` | §2.2 |
//! | a server: both of them, and their messages | `server` | §2.5 |
//! | a client retries after a random time, so that proposers do not block each other forever | `client` | §2.4 |
//! | planted bugs | `bugs` | see `mirrors` of each bug |
//! | monitors for the invariants; the judge of client histories | `monitors`, `judge` | §2.1, §2.2 |
//!
//! The proposer is the only learner of its proposal (§2.3). To learn what was chosen earlier, a client proposes a value of its own.

mod system;
mod settings;
mod operation;
mod message;
mod event;
mod node;
mod server;
mod acceptor;
mod proposer;
mod client;
mod bugs;
mod conditions;
mod monitors;
pub(crate) mod judge;

pub use acceptor::Proposal;
pub use bugs::PaxosBug;
pub use client::PaxosClient;
pub use event::Event;
pub use message::{Message, Timer};
pub use node::PaxosNode;
pub use operation::{Chosen, Propose};
pub use settings::Settings;
pub use system::Paxos;
