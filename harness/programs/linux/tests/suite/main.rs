//! Tests of the model of Linux with the C programs in `tests/probes`.
//!
//! They are one binary, so that shared code is compiled only once.

#![cfg(all(target_os = "linux", target_arch = "x86_64"))]
#![allow(clippy::unwrap_used, reason = "tests")]

mod support;
mod conformance;
mod copies;
mod determinism;
mod disks;
mod limits;
mod network;
mod reference;
mod visits;

use std::alloc::System;

use stormglass_linux::visit::{Shareable, prepare_visits};

prepare_visits!();

#[global_allocator]
static ALLOCATOR: Shareable<System> = Shareable(System);
