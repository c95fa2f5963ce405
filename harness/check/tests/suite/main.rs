//! The checkers against brute force, and against histories with known verdicts.
#![allow(clippy::unwrap_used, reason = "tests")]

mod histories;
#[cfg(feature = "isolation")]
mod isolation;
mod linearizability;
