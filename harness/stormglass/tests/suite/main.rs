//! What the crate adds to those that it re-exports.
#![allow(clippy::unwrap_used, reason = "tests")]

mod histories;
mod proptests;
mod reach;
mod upgrade;
#[path = "../shop/mod.rs"]
mod shop;
