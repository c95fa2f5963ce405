//! Failure detection: heartbeats, probes, phi accrual, and gossip with suspicion and incarnations.
//!
//! A detector is *complete* if it reports every crashed node, and *accurate* if it reports no other. Without a bound on delays, no
//! detector is both (Chandra and Toueg, *Unreliable failure detectors for reliable distributed systems*, JACM 1996). These are always
//! complete, and accurate once the network is timely again.
//!
//! [`Detector`] and [`ObserverClock`] do no I/O and set no timers, so any system can contain them.

mod detector;
mod observer_clock;
mod bugs;

pub use bugs::DetectionBug;
pub use detector::Detector;
pub use observer_clock::ObserverClock;
