//! Quorum replication: registers without a leader. Each key has N replicas, and the client coordinates its own operations.
//!
//! `docs/reference/systems/quorum.md` describes how it works, and what it promises.

mod operation;
mod settings;
mod ring;
mod message;
mod client;
mod storage;
mod replica;
mod horizon;
mod system;
mod conditions;
mod bugs;
mod monitors;
mod judges;

pub use bugs::QuorumBug;
pub use operation::{Content, RegisterOp, RegisterRet};
pub use settings::{Mode, Settings};
pub use system::Quorum;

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
