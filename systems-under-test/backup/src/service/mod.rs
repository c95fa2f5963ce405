//! The system `backup`: a key-value service on one server, which recovers from disasters by restoring a backup elsewhere.
//!
//! `docs/reference/systems/backup.md` describes how it works, and what it promises.

mod settings;
mod message;
mod system;
mod node;
mod server;
mod standby;
mod primary;
mod lease;
mod refusals;
mod journal;
mod client;
mod client_recovery;
mod redo_judge;
mod monitors;
mod prediction;

pub use client::BackupClient;
pub use message::{Reply, ServiceEvent, ServiceMessage, ServiceTimer};
pub use node::BackupNode;
pub use settings::{Location, Settings};
pub use system::Backup;
pub(crate) use system::subject;
