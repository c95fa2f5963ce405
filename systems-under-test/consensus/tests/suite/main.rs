//! Raft in the kernel, without a scenario.
#![allow(clippy::unwrap_used, reason = "tests")]

mod catch_up;
mod idle;
