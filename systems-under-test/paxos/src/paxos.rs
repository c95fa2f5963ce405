//! Paxos: several servers agree on one value, after Lamport, *Paxos Made Simple* (2001), §2. "§" refers to this paper.
//! [`multi_paxos`](crate::multi_paxos) replicates a state machine with it.
//!
//! `docs/reference/systems/paxos.md` describes how it works, and what it promises.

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
