//! Tests the alerting rules of Prometheus with the metrics of simulated runs.
//!
//! ```text
//! run with faults ─────scrape──▶ series ──┐
//! same seed, no faults ─scrape─▶ series ──┼──▶ RuleTest ──promtool test rules──▶ Verdict
//! [alerts] and faults ──▶ expectations ───┘
//! ```
//!
//! This crate neither parses nor evaluates rules: only the real `promtool` does.

mod series;
mod scrape;
mod expectation;
mod rule_test;
mod promtool;
mod check;
mod checked_case;

pub use check::{AlertCheck, needs_promtool};
pub use checked_case::checked;
pub use promtool::{INSTALL, Promtool};
pub use rule_test::RuleTest;
