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
//! # Names of alerts
//!
//! In `fires`, `resolves` and `quiet`, an alert that no rule can produce is an error: an unknown name, a misspelled `severity="pgae"`, or a label that an aggregation
//! removes. A value that the series of the run lack, or one wrong alternative in `a|b`, is reported as advice. A label from a template may have any value.
//! A rule that loses the label in `instance="$instance"` violates the check instead.
//!
//! # Files of rules
//!
//! `rules` names a file for Prometheus, or one with resources of the kind `PrometheusRule`. It may have several documents and lists, as
//! `kubectl get prometheusrules -o yaml` prints them. Resources of other kinds are skipped.
//!
//! | in a group | in the test |
//! |---|---|
//! | its place in the file | It has no effect. A group is evaluated after the groups whose series it reads. In production, it may see their results one interval later. |
//! | `interval` | The group is evaluated only that often. Prometheus derives the phase from a hash, so the assertions must hold in up to ten evenly spaced phases. In one of them, the group just misses the first fault. |
//! | `query_offset` | Its alerts see data that is this old. So do alerts that read what the group records. |
//!
//! `promtool` ignores intervals and cannot read resources, so Stormglass gives it a rewritten copy of such rules. `--save` writes that copy next to the
//! test.
//!
//! # Alerts that always fire
//!
//! An alert that reads no series of the system may fire at any time, and the report names it. Examples are a `Watchdog` with `expr: vector(1)`, and
//! `absent(up{job="apiserver"})`. Declare any other alert that is meant to fire without a fault with an annotation:
//!
//! ```yaml
//! - alert: ClusterIsMonitored
//!   expr: count(up) > 0
//!   annotations:
//!     stormglass_always_firing: "true"
//! ```
//!
//! An alert in `fires` is never exempt.
//!
//! # Metrics of clients
//!
//! Every system has these metrics, including real programs. They count the same requests as the figures `errors` and `p99`.
//!
//! | metric | meaning |
//! |---|---|
//! | `stormglass_requests_total` | The requests that have ended. The label `outcome` is `ok` or `error`. |
//! | `stormglass_requests_pending` | The requests that are due and have not ended. A client that never gives up shows an outage only here, until it gets its answer. |
//! | `stormglass_request_duration_seconds_bucket`, `_sum`, `_count` | A histogram of the time from when a successful request was due to its answer. Its buckets range from `le="0.001"` to `le="300.0"`. |
//!
//! They have the labels `job` and `operation`, and with a topology the `region` of the client. No fault resets them or makes them stale. A request that waits
//! behind a blocked one is an error as soon as its client gives up on a request that it sent in the meantime.
//!
//! A test contains only those that its rules select by name, so save it again when the rules begin to read another. If your rules use other names, add a
//! recording rule such as `{ record: http_requests_total, expr: stormglass_requests_total }`.
//!
//! # Metrics of nodes
//!
//! A node exposes counters and gauges in `Node::metrics`, such as `Metric::new("requests_total", count).label("outcome", "ok")`. The scraper adds the series
//! `up` and the labels `job` (the system) and `instance`; with a topology also `region` and `zone`. While a node is down or paused, `up` is 0 and its other
//! series are stale. After a restart, counters in memory begin at zero. `System::metric_help` gives a metric its description in `list metrics`.
//!
//! If rules select a series that neither nodes nor clients expose in a tested seed, the report and the failure page name the selector. A regular expression counts as
//! matching, unless it is a list such as `a|b`.
//!
//! The scraper is outside of the simulated network: it reaches both sides of a partition. Alertmanager is not simulated.
//!
//! # Without promtool
//!
//! Alerts that were not checked never count as passed.
//!
//! | where | unchecked alerts |
//! |---|---|
//! | the tour | One line says that they were left out. |
//! | `run`, `compare`, `hunt`, `fleet report` | They exit with 2. A shipped scenario runs, and its alerts are an accepted finding. |
//! | `--format json` | Such a scenario has `"not-checked": ["alerts"]`. |
//! | `cargo test`, nextest | They are a failing test `NAME::alerts`, and `testing::check` fails. |
//! | `alerts` | The command exits with 3. |
//!
//! `STORMGLASS_PROMTOOL` names another program. With this variable, a missing one is an error for shipped scenarios too.
//!
//! `fleet report` tests the alerts of the first seed. Engines other than the kernel test none, and report that. A failure of alerts is not minimized.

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
