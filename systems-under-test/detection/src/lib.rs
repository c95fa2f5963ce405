//! Failure detection: heartbeats, probes, phi accrual, and gossip with suspicion and incarnations.
//!
//! `docs/reference/systems/detection.md` describes how it works, and what it promises.

mod detector;
mod observer_clock;
mod service;
mod bugs;

pub use bugs::DetectionBug;
pub use detector::Detector;
pub use observer_clock::ObserverClock;
pub use service::Watcher;

use stormglass_core::op::request::RequestOp;
use stormglass_subject::{AddEngines, AnySystem, KernelOnly, Migrations, SystemUnderTest};

/// The systems of this crate, on the kernel.
#[must_use]
pub fn systems() -> Vec<AnySystem> {
    systems_on(&KernelOnly)
}

/// The systems of this crate, on the kernel and on these engines.
#[must_use]
pub fn systems_on(engines: &impl AddEngines) -> Vec<AnySystem> {
    let migrations = Migrations::new()
        .depends_on("timeout", "method", |method| {
            matches!(method.and_then(|name| name.as_str()), Some("heartbeats" | "probes"))
        })
        .depends_on("threshold", "method", |method| {
            method.and_then(|name| name.as_str()) == Some("phi-accrual")
        })
        .depends_on("suspicion", "method", |method| method.is_none_or(|name| name.as_str() == Some("gossip")))
        .depends_on("relays", "method", |method| method.is_none_or(|name| name.as_str() == Some("gossip")));
    // The other operations are for one member.
    let subject = SystemUnderTest::<service::Detection>::unjudged().serving(|_, absence, op| {
        matches!(op, RequestOp::Serve { .. }) && absence.working(absence.cluster().nodes()) > 0
    });
    vec![engines.add_to(subject.with_migrations(migrations)).described_by::<service::Settings>().erased()]
}
