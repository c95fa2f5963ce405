//! The monitoring loop: monitor, detect, decide, fail over, verify.
//!
//! `docs/reference/systems/deployment.md` has the rules.

mod directory;
mod observer;
mod votes;
mod failover;
mod traffic;
mod alerts;
mod controller;

pub(crate) use alerts::Alert;
pub(crate) use controller::Controller;
pub(crate) use directory::{Change, Directory};
pub(crate) use observer::Report;
pub(crate) use observer::{PROBED_KEY, is_probe, time_of_probe};
