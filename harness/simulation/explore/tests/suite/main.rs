//! Tests of sweeps, single seeds and minimization, with systems of a few lines.
//!
//! All tests are in one binary, so that shared code is compiled once.

#![allow(clippy::unwrap_used, reason = "tests")]

mod copies;
mod costly;
mod engines;
mod held_locks;
mod oracle;
mod recording;
mod recovery;
mod serving;
mod shrinking;
mod imports;
mod structure;
mod stuck;
mod sweeps;
