//! Runs scenarios with real programs: `sh`, and the `python3` of the system.
#![cfg(all(target_os = "linux", target_arch = "x86_64"))]
#![allow(clippy::unwrap_used, reason = "tests")]

mod built_in_clients;
mod changes;
mod client_programs;
mod mistakes;
mod nodes;
mod progress;
mod reports;
mod support;
mod workloads;
mod faults;
