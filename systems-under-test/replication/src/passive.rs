//! Passive replication: one primary executes operations, and backups store its log.
//!
//! `docs/reference/systems/replication.md` describes how it works, and what it promises.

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
