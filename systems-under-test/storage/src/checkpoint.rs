//! One server that keeps any state machine in a write-ahead log with checkpoints, and recovers by itself.
//!
//! `docs/reference/systems/checkpoint.md` describes how it works, and what it promises.

mod system;
mod server;
mod store;
mod recovery;
mod monitors;
mod conditions;
mod bugs;

pub use bugs::CheckpointBug;
pub use server::Server;
pub use system::{Checkpointed, Event, Message, Settings, Timer};

type Setup = stormglass_kit::Setup<Settings, CheckpointBug>;
