//! Scenarios and plans: reading, drawing, saving, and error messages.

#![allow(clippy::unwrap_used, reason = "tests")]

mod bank;
mod drawn_plans;
mod page;
mod requests;
mod storms;
