//! Active replication: a sequencer puts operations in a total order, and every replica executes and answers each of them.
//!
//! `docs/reference/systems/replication.md` describes how it works, and what it promises.

mod part;
mod settings;
mod message;
mod replica;
mod sequencer;
mod delivery;
mod view_change;
mod conditions;
mod bugs;
mod monitors;

pub use bugs::ActiveBug;
pub use message::{Event, Message};
pub use part::Active;
pub use settings::Settings;
