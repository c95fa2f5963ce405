//! Failure detection: heartbeats, probes, phi accrual, and gossip with suspicion and incarnations.
//!
//! A detector is *complete* if it reports every crashed node, and *accurate* if it reports no other. Without a bound on delays, no
//! detector is both (Chandra and Toueg, *Unreliable failure detectors for reliable distributed systems*, JACM 1996). These are always
//! complete, and accurate once the network is timely again.
//!
//! [`Detector`] and [`ObserverClock`] do no I/O and set no timers, so any system can contain them. A [`Watcher`] has a detector for each node, and
//! brings monitors along.
//!
//! The folder `service` shows how to use them.
//!
//! # The system `detection`
//!
//! Its members watch each other, and pass requests to the members that they trust.
//!
//! | `method` | a peer has failed when | messages per member and `period` |
//! |---|---|---|
//! | `heartbeats` | it has sent no new heartbeat for `timeout` | n − 1 |
//! | `probes` | it has answered no new probe for `timeout` | 2 (n − 1) |
//! | `phi-accrual` | its silence has a probability of 10^−`threshold`, judged by recent intervals | n − 1 |
//! | `gossip` | it missed a probe, also through `relays`, and did not refute within `suspicion` | 2, without faults |
//!
//! ```sh
//! stormglass run detection/heartbeats-drill detection/gossip-drill --seeds 3
//! ```
//!
//! | figure | meaning |
//! |---|---|
//! | detection time | from a crash until an observer declares it: the mean of a run, and the longest |
//! | completeness | the share of crashes that observers noticed, without those that ended too soon to be noticed |
//! | accuracy | the share of rounds in which an observer trusted a running peer |
//! | false alarms | how often a member was declared failed that had not crashed, also if it was paused or cut off |
//!
//! No bound in true time holds for an observer that is paused. So the checks `completeness` and `accuracy` count the observer's own rounds, and hold
//! under any faults. A scenario with known faults can also set `detection-at-most` and `false-alarms-at-most` in `[params]`, as the drills do.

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
