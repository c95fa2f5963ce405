//! A highly available lock service with sessions and fencing tokens, as a system under test.
//!
//! `docs/reference/systems/lock.md` describes how it works, and what it promises.

mod system;
mod settings;
mod message;
mod event;
mod node;
mod client;
mod resource;
mod conditions;
mod bugs;
mod monitors;
mod judges;
mod migrations;

pub use bugs::LockBug;
pub use client::LockClient;
pub use event::{Event, Executed};
pub use message::{Message, Timer};
pub use node::LockNode;
pub use resource::Resource;
pub use settings::Settings;
pub use system::Lock;

use stormglass_subject::{AddEngines, AnySystem, KernelOnly};

/// The systems of this crate, on the kernel.
#[must_use]
pub fn systems() -> Vec<AnySystem> {
    systems_on(&KernelOnly)
}

/// The systems of this crate, on the kernel and on these engines.
#[must_use]
pub fn systems_on(engines: &impl AddEngines) -> Vec<AnySystem> {
    vec![engines.add_to(judges::subject()).described_by::<Settings>().erased()]
}
