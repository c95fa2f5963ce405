//! Tests of the kernel with small systems that observe all faults.
//!
//! They are one binary, so that shared code is compiled only once.

#![allow(clippy::unwrap_used, reason = "tests")]

mod clocks;
mod common;
mod monitored_run;
mod crowds;
mod determinism;
mod disk_faults;
mod disks;
mod ledger;
mod links;
mod machines;
mod network;
mod observing;
mod operating_system;
mod operations;
mod process;
mod recovery;
mod regions;
mod storm;
mod targets;
mod triggers;
mod external_world;
