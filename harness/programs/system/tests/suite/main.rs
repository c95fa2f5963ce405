//! Runs scenarios with real programs: `sh`, and the `python3` of the system.
#![cfg(all(target_os = "linux", target_arch = "x86_64"))]
#![allow(clippy::unwrap_used, reason = "tests")]

mod assertions;
mod built_in_clients;
mod changes;
mod client_programs;
mod exchanges;
mod mistakes;
mod nodes;
#[cfg(feature = "databases")]
mod probes;
mod progress;
mod reports;
mod scripts;
#[path = "../../../../simulation/explore/tests/suite/imports.rs"]
mod imports;
mod structure;
mod supervision;
mod support;
mod test_commands;
mod triggers;
mod volumes;
mod workloads;
mod faults;
