//! Tests of systems on all engines. They are one program, so that each system is compiled and linked once.
#![allow(clippy::unwrap_used, reason = "tests")]

mod bugs;
mod families;
mod kinds;
mod pages;
mod panics_and_hangs;
mod raft;
mod restarts;
mod soak;
mod table;
mod verdicts;
