//! Three-phase commit: two-phase commit with a phase in between, so that no transaction waits for a failed coordinator.
//! It implements the same bank as two-phase commit.
//!
//! `docs/reference/systems/commit.md` describes how it works, and what it promises.

mod system;
mod settings;
mod types;
mod message;
mod event;
mod node;
mod coordinator;
mod site;
mod termination;
mod client;
mod record;
mod bugs;
mod conditions;
mod monitors;
#[cfg(test)]
mod tests;

pub use bugs::ThreePhaseBug;
pub use client::ClientRequests;
pub use event::Event;
pub use message::Message;
pub use node::BankNode;
pub use settings::{Settings, Variant};
pub use system::ThreePhaseCommit;
pub use types::{Election, Report, SiteState, Transaction, TxnId};

/// What a node or a client can do in one step.
type Cx<'a> = stormglass_core::context::Context<'a, ThreePhaseCommit>;
