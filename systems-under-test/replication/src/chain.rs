//! Chain replication with apportioned queries (CRAQ), a hybrid: one replica orders the updates, as in passive replication, and all
//! replicas execute them and answer clients, as in active replication.
//!
//! `docs/reference/systems/replication.md` describes how it works, and what it promises.

mod part;
mod settings;
mod configuration;
mod message;
mod master;
mod replica;
mod propagation;
mod requests;
mod conditions;
mod bugs;
mod monitors;

pub use bugs::ChainBug;
pub use configuration::Configuration;
pub use message::{Event, Message, Operation, Report};
pub use part::Chain;
pub use settings::Settings;
