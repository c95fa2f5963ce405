//! Two-phase commit whose coordinator and participants are Raft groups. It implements a bank with several shards.
//!
//! `docs/reference/systems/commit.md` describes how it works, and what it promises.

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
