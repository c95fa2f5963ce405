//! Reads the histories of other tools.
#![allow(clippy::unwrap_used, reason = "tests")]

mod histories;
mod input;
mod parse_errors;
mod seeds;
