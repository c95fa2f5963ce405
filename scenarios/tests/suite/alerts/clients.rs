//! The metrics of clients.

use std::fs;

use stormglass::plan::engine::Tracing;
use stormglass::prelude::*;
use stormglass_files::Source;
use stormglass_scenarios::registry;

use super::{CORRECT, check, folder};

/// All nodes are down from second 20 to second 50, in which far more requests become due than the clients can send.
const OUTAGE: &str = r#"
name = "raft/outage"
about = "Clients see an outage."
system = "raft"
workload.kv.rate = 40
phases.chaos = "80s"
fault = [{ at = "20s", lasts = "30s", inject = { crash = { target = "all" } } }]

[alerts]
rules = "rules.yml"
resolve-within = "20s"
fires = [{ alert = "Down", during = "crash", within = "10s" }]
"#;

fn saved(rule: &str) -> String {
    let folder = folder(OUTAGE, rule);
    check(&folder, "alerts drill.toml --seed 0 --save test.yml", (0, "saved"));
    fs::read_to_string(folder.path().join("test.yml")).unwrap()
}

/// The sum of the series that contain this text, in a second of the run with faults, or at its end.
fn sum(test: &str, text: &str, second: usize) -> u64 {
    let series = test.split("  - name:").nth(1).unwrap().split("- series: ").skip(1);
    let values =
        series.filter(|series| series.contains(text)).map(|series| series.split('\'').nth(3).unwrap());
    values.map(|values| values.split(' ').take(second + 1).last().unwrap().parse::<u64>().unwrap()).sum()
}

#[test]
fn counters_and_histograms_agree_with_the_plan_and_the_measures() {
    let test = saved(r#"expr: '{__name__=~"stormglass_.*"}'"#);
    let scenario = Source::new("outage", OUTAGE).scenario(&["raft"]).unwrap();
    let case = registry().get("raft").unwrap().case(&scenario).unwrap().measuring();
    let report = case.run(Seed(0), Tracing::Off).unwrap();
    let whole = report.availability.unwrap().unwrap().whole().clone();
    let total = |text: &str| sum(&test, text, 1_000);
    assert_eq!(["\"ok\"", "+Inf", "_count"].map(total), [whole.served; 3]);
    assert_eq!(["requests_total", "_pending"].map(total), [whole.invoked, 0]);

    for (name, share) in [("p50", 0.5), ("p99", 0.99)] {
        let percentile = report.common_figures.iter().find(|figure| figure.name == name).unwrap().value;
        for bound in stormglass_runner::alerts::MetricInfo::buckets() {
            let is_reached = total(&format!("le=\"{bound}\"")) as f64 >= share * whole.served as f64;
            assert_eq!(is_reached, percentile <= bound.parse().unwrap(), "{name} and {bound}");
        }
    }

    // Errors count during the outage, although the clients have not yet sent most of these requests.
    let (plan, _) = case.start(Seed(0)).unwrap();
    let second = |seconds| Time::ZERO + Duration::from_secs(seconds);
    let due = |until| {
        plan.operations.iter().filter(|it| second(20) < it.at && it.at <= second(until)).count() as u64
    };
    let unserved = |second| sum(&test, "\"error\"", second) + sum(&test, "_pending", second);
    assert_eq!(sum(&test, "\"error\"", 19), 0);
    assert!(sum(&test, "\"error\"", 49) >= due(39));
    assert_eq!(unserved(49) - unserved(21), due(49) - due(21));
}

#[test]
fn only_rules_that_name_them_see_the_series_of_clients() {
    assert!(!saved(r#"expr: '{job="raft"} == 0'"#).contains("stormglass_"));
}

#[test]
#[ignore = "needs promtool: just alerts-test"]
fn rules_about_errors_and_latency_fire_and_resolve() {
    let line = "alerts drill.toml --seed 0";
    let errors = r#"expr: 'sum(rate(stormglass_requests_total{outcome="error"}[8s])) > 1'"#;
    check(&folder(OUTAGE, errors), line, (0, "alert Down resolves"));
    let slow = OUTAGE.replace(r#"crash = { target = "all" }"#, "delay = { add = { constant = '40ms' } }");
    let slow = slow.replace("crash", "delay").replace("rate = 40", "rate = 5");
    let latency = "expr: 'histogram_quantile(0.5, sum by (le) (rate(stormglass_request_duration_seconds_bucket[5s]))) > 0.1'";
    check(&folder(&slow, latency), line, (0, "alert Down resolves"));
    check(
        &folder(OUTAGE, &errors.replace("error", "failed")),
        line,
        (1, r#"exposes: stormglass_requests_total{outcome="failed"}"#),
    );
}

#[test]
fn the_metrics_of_systems_and_scenarios_are_listed() {
    let folder = folder(OUTAGE, CORRECT);
    let all = check(&folder, "list metrics", (0, "the requests that a balancer has answered"));
    assert!(!all.contains("warning"), "{all}");
    check(&folder, "list metrics deployment/one-region", (0, "probe_success"));
    assert!(
        !check(&folder, "list metrics raft drill.toml", (0, "stormglass_requests_total"))
            .contains("probe_success")
    );
    check(&folder, "list metrics rfat", (2, "rfat"));
}
