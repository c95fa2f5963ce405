//! Load balancers as systems under test.
//!
//! They depend only on the interface of `stormglass-core`; `judges` holds the checks on their histories.
//!
//! `docs/reference/systems/balancing.md` describes how it works, and what it promises.
//!
//! # Design
//!
//! **A balancer judges probes by the time at which they were sent.** A reply proves only that the server was alive at some time after the probe was sent. Counting from that time keeps the bound on using dead
//! servers after any pause and any delay.
//!
//! **A balancer reports how it distributed requests.** These reports are part of the history, as an operator would see them, and a statistical test judges them.

pub mod balancer;
mod judges;
mod goodput;
mod figures;

use stormglass_subject::{AddEngines, AnySystem, KernelOnly};

/// The systems of this crate, on the kernel.
#[must_use]
pub fn systems() -> Vec<AnySystem> {
    systems_on(&KernelOnly)
}

/// The systems of this crate, on the kernel and on these engines.
#[must_use]
pub fn systems_on(engines: &impl AddEngines) -> Vec<AnySystem> {
    vec![engines.add_to(judges::subject()).described_by::<balancer::Settings>().erased()]
}
