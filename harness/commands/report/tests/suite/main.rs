//! Tests of reports, in one binary.
#![allow(clippy::unwrap_used, reason = "tests")]

mod comparison;
mod page;
mod synthetic_run;
