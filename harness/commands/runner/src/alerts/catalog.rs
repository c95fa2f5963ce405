//! The metrics that rules can read.

use std::collections::{BTreeMap, BTreeSet};

use stormglass_core::time::Time;
use stormglass_plan::plan::Plan;
use stormglass_subject::Simulation;

use crate::alerts::clients::{BUCKET, COUNT, PENDING, REQUESTS, SUM, bounds};

/// How often a run is scraped to find its metrics.
const SCRAPES: u64 = 200;

/// The description of a metric.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct MetricInfo {
    /// Its name.
    pub name: &'static str,
    /// Its labels, without those that the scraper adds.
    pub labels: BTreeSet<&'static str>,
    /// What it measures. Empty if its system does not say.
    pub help: String,
}

impl MetricInfo {
    /// The metrics of every system: `up`, and those of clients.
    #[must_use]
    pub fn common() -> Vec<MetricInfo> {
        let info = |name, labels: &[&'static str], help: &str| MetricInfo {
            name,
            labels: labels.iter().copied().collect(),
            help: help.to_owned(),
        };
        vec![
            info("up", &[], "0 while a node is down or paused, else 1"),
            info(
                REQUESTS,
                &["operation", "outcome"],
                "the requests of clients that have ended as `ok` or `error`",
            ),
            info(PENDING, &["operation"], "the requests that are due and have not ended"),
            info(BUCKET, &["operation", "le"], "the successes within `le` seconds from when they were due"),
            info(SUM, &["operation"], "the total latency of all successes"),
            info(COUNT, &["operation"], "the number of successes"),
        ]
    }

    /// The values of the label `le` in the histogram of clients.
    #[must_use]
    pub fn buckets() -> Vec<String> {
        bounds().into_iter().chain(["+Inf".to_owned()]).collect()
    }

    /// Runs a simulation to its end, and returns the metrics that its nodes have exposed, by name.
    pub fn of_nodes(plan: &Plan, simulation: &mut dyn Simulation) -> Vec<MetricInfo> {
        let mut found: BTreeMap<&str, BTreeSet<&str>> = BTreeMap::new();
        for scrape in 0..=SCRAPES {
            simulation.run_until(Time::ZERO + plan.timeline.end.since(Time::ZERO) / SCRAPES * scrape);
            for metric in plan.cluster.nodes().iter().filter_map(|&node| simulation.metrics(node)).flatten() {
                found.entry(metric.name).or_default().extend(metric.labels.iter().map(|&(label, _)| label));
            }
        }
        let help = |name| simulation.metric_help(name).unwrap_or_default().to_owned();
        found.into_iter().map(|(name, labels)| MetricInfo { name, labels, help: help(name) }).collect()
    }
}
