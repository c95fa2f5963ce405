//! Multi-Paxos: a replicated state machine, after Lamport, *Paxos Made Simple* (2001), §3 "Implementing a State Machine". "§" refers
//! to this paper. [`paxos`](crate::paxos) shows the algorithm for a single value.
//!
//! `docs/reference/systems/paxos.md` describes how it works, and what it promises.
//!
//! # Design
//!
//! **Multi-Paxos changes its acceptors after a window.** A change takes effect `window` instances later, as in *Paxos Made Simple*, and the leader then repeats phase 1. Unlike with a stop sign, no chosen
//! command is ever discarded, so the invariants of a single instance stay as they are.

mod prelude;
mod part;
mod settings;
mod types;
mod message;
mod event;
mod replica;
mod acceptor;
mod take_over;
mod leader;
mod learner;
mod trimming;
mod reconfiguration;
mod bugs;
mod conditions;
mod monitors;

pub use bugs::MultiPaxosBug;
pub use event::Event;
pub use message::{Message, Timer};
pub use part::{MultiPaxos, MultiPaxosSetup};
pub use settings::Settings;
pub use types::{Proposal, Snapshot};
