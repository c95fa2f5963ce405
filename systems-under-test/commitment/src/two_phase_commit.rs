//! Two-phase commit with presumed abort. It implements a bank whose accounts are distributed over the participants.
//!
//! `docs/reference/systems/commit.md` describes how it works, and what it promises.

mod system;
mod settings;
mod types;
mod message;
mod event;
mod node;
mod coordinator;
mod participant;
mod session;
mod client;
mod record;
mod bugs;
mod conditions;
mod monitors;
#[cfg(test)]
mod tests;

pub use bugs::CommitBug;
pub use client::ClientSession;
pub use event::Event;
pub use message::Message;
pub use node::CommitNode;
pub use settings::Settings;
pub use system::TwoPhaseCommit;
pub use types::{Sequence, TxnId};
