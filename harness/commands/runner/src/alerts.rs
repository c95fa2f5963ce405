//! Tests the alerting rules of Prometheus with the metrics of simulated runs.
//!
//! ```text
//! run with faults ─────scrape──▶ series ──┐
//! same seed, no faults ─scrape─▶ series ──┼──▶ RuleTest ──promtool test rules──▶ Verdict
//! [alerts] and faults ──▶ expectations ───┘
//! ```
//!
//! Only the real `promtool` evaluates rules. This crate reads when they are evaluated, and which series they select.
//!
//! `docs/reference/alerts.md` has the rules.

mod selector;
mod yaml;
mod rules;
mod schedule;
mod coverage;
mod label_values;
mod alert_labels;
mod series;
mod clients;
mod scrape;
mod catalog;
mod validation;
mod expectation;
mod rule_test;
mod promtool;
mod check;
mod checked_case;

pub use catalog::MetricInfo;
pub use check::{AlertCheck, needs_promtool};
pub use checked_case::checked;
pub use promtool::{INSTALL, Promtool};
pub use rule_test::RuleTest;
