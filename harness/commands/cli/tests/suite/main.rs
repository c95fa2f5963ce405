//! Commands that need no shipped system.
#![allow(clippy::unwrap_used, reason = "tests")]

mod check;
mod corpora;
mod model;
mod modules;
mod run;
