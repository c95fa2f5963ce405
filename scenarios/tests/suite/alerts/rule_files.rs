//! Files of rules as people have them. The leader is down from 3 s to 8 s, and a node is paused from 14.5 s to 18.5 s.

use std::fs;
use std::process::Command;

use tempfile::TempDir;

use super::{SCENARIO, check};

const SEED: &str = "alerts drill.toml --seed 0";
const DOWN: &str = "{ alert: Down, expr: up == 0, for: 2s }";

fn folder(scenario: &str, rules: &str) -> TempDir {
    let folder = super::folder(scenario, "");
    fs::write(folder.path().join("rules.yml"), rules).unwrap();
    folder
}

/// One group with these keys and rules.
fn group(keys: &str, rules: &str) -> String {
    format!("groups: [{{ name: nodes, {keys} rules: [{rules}] }}]")
}

/// A scenario with only the crash, which lasts 12 s.
fn long_crash(within: &str, resolve_within: &str) -> String {
    let lines = SCENARIO.lines().filter(|line| !line.contains("pause"));
    let text = lines.collect::<Vec<_>>().join("\n").replace("\"5s\"", "\"12s\"");
    let text = text.replace("resolve-within = \"2s\"", &format!("resolve-within = '{resolve_within}'"));
    text.replace("within = \"3s\"", &format!("within = '{within}'"))
}

/// When the alert `Down` fires and resolves, in seconds.
fn changes(timeline: &str) -> Vec<f64> {
    let lines = timeline.lines().filter(|line| line.contains(" alert Down"));
    lines.map(|line| line.trim().split_once('s').unwrap().0.parse().unwrap()).collect()
}

#[test]
#[ignore = "needs promtool: just alerts-test"]
fn the_order_of_groups_does_not_change_the_verdict() {
    let recording = "{ name: z, rules: [{ record: down, expr: up == 0 }] }";
    let alerting = "{ name: a, rules: [{ alert: Down, expr: down, for: 2s }] }";
    for groups in [[recording, alerting], [alerting, recording]] {
        let folder = folder(SCENARIO, &format!("groups: [{}]", groups.join(", ")));
        // In a random order, the alert is late for the pause about once in eight tests.
        check(&folder, "alerts drill.toml --seeds 12", (0, "alerts checked in 12 of 12"));
        check(&folder, &format!("{SEED} --save test.yml"), (0, "saved"));
        assert!(
            fs::read_to_string(folder.path().join("test.yml"))
                .unwrap()
                .contains("group_eval_order: ['z', 'a']")
        );
    }
}

/// In the worst phase, a group that is evaluated every 4 s first sees the crash after 3 s, and `for` ends at a later evaluation.
#[test]
#[ignore = "needs promtool: just alerts-test"]
fn an_alert_must_be_in_time_in_the_worst_phase_of_its_group() {
    for (keys, wait, latest) in [
        ("interval: 4s,", "0s", 3),
        ("interval: 4s,", "1s", 7),
        ("interval: 4s,", "4s", 7),
        ("query_offset: 3s,", "1s", 4),
        ("interval: 2s, query_offset: 2s,", "0s", 3),
        ("interval: 500ms,", "2s", 2),
    ] {
        let rules = group(keys, &format!("{{ alert: Down, expr: up == 0, for: {wait} }}"));
        check(&folder(&long_crash(&format!("{latest}s"), "4s"), &rules), SEED, (0, "passed"));
        check(&folder(&long_crash(&format!("{}s", latest - 1), "4s"), &rules), SEED, (1, "must fire within"));
    }
    let rules = group("interval: 1m,", "{ alert: Down, expr: up == 0 }");
    check(&folder(SCENARIO, &rules), SEED, (1, "the group `nodes` is evaluated every 60s"));
    let rules = group("interval: 4s,", "{ alert: Down, expr: up == 0 }");
    check(&folder(&long_crash("3s", "2s"), &rules), SEED, (1, "no alert may fire from 2s after"));
}

/// The oracle is promtool itself: it evaluates the unchanged rules every 2 s, which is the first phase of this test.
#[test]
#[ignore = "needs promtool: just alerts-test"]
fn rewritten_rules_fire_when_promtool_fires_at_that_interval() {
    let recorded = "{ record: down, expr: up == bool 0 }, { record: limit, expr: 3 }";
    for alert in [
        "expr: down == 1, for: 3s",
        "expr: down == 1, keep_firing_for: 1s",
        "expr: 'sum_over_time(down[5s]) >= scalar(limit)'",
    ] {
        let rules = group("interval: 2s,", &format!("{recorded}, {{ alert: Down, {alert} }}"));
        let scenario = long_crash("10s", "6s");
        let slow = check(&folder(&scenario, &rules), SEED, (0, "fires"));
        let plain = folder(&scenario.replace("[alerts]", "[alerts]\ninterval = '2s'"), &rules);
        assert!(!check(&plain, &format!("{SEED} --save test.yml"), (0, "saved")).contains("a copy"));
        assert_eq!(changes(&slow), changes(&check(&plain, SEED, (0, "fires"))), "{alert}");
    }
}

#[test]
#[ignore = "needs promtool: just alerts-test"]
fn resources_of_kubernetes_are_tested() {
    let resource = |rules: &str| {
        let spec = group("partial_response_strategy: warn,", rules);
        format!("{{ apiVersion: monitoring.coreos.com/v1, kind: PrometheusRule, spec: {{ {spec} }} }}")
    };
    let (recording, alerting) =
        (resource("{ record: down, expr: up == 0 }"), resource(&DOWN.replace("up == 0", "down")));
    for rules in [
        resource(DOWN),
        format!("---\n{alerting}\n---\nkind: Service\n---\n{recording}\n"),
        format!("kind: List\nitems:\n- {alerting}\n- {recording}\n"),
    ] {
        check(&folder(SCENARIO, &rules), SEED, (0, "5.000s    alert Down"));
        check(&folder(SCENARIO, &rules.replace("2s", "4s")), SEED, (1, "must fire within 3s"));
    }
    check(
        &folder(SCENARIO, &resource("{ alert: Down, expr: up === }")),
        SEED,
        (2, "could not parse expression"),
    );
}

#[test]
#[ignore = "needs promtool: just alerts-test"]
fn a_saved_test_of_rewritten_rules_has_the_same_verdict() {
    for (interval, passes) in [("2s", true), ("1m", false)] {
        let folder =
            folder(SCENARIO, &group(&format!("interval: {interval},"), "{ alert: Down, expr: up == 0 }"));
        check(&folder, &format!("{SEED} --save test.yml"), (0, "a copy of the rules, test.rules.yml"));
        let promtool = std::env::var_os("STORMGLASS_PROMTOOL").unwrap_or("promtool".into());
        let output =
            Command::new(promtool).args(["test", "rules", "test.yml"]).current_dir(&folder).output().unwrap();
        let text = String::from_utf8([output.stdout, output.stderr].concat()).unwrap();
        assert_eq!((output.status.success(), text.contains("must fire within")), (passes, !passes), "{text}");
    }
}

#[test]
#[ignore = "needs promtool: just alerts-test"]
fn only_unrelated_and_declared_alerts_may_always_fire() {
    let declared = "annotations: { stormglass_always_firing: 'true' }";
    for (rule, expected) in [
        ("alert: Watchdog, expr: vector(1)", (0, "read no series of this system: Watchdog")),
        (r#"alert: ApiDown, expr: 'absent(up{job="api"} == 1)'"#, (0, r#"no node exposes: up{job="api"}"#)),
        (&format!("alert: Alive, expr: count(up) > 0, {declared}"), (0, "passed")),
        ("alert: Alive, expr: count(up) > 0", (1, "no alert may fire before the first fault")),
        (r#"alert: Typo, expr: 'absent(up{instanse="n1"})'"#, (1, r#"no node exposes: up{instanse="n1"}"#)),
    ] {
        check(&folder(SCENARIO, &group("", &format!("{DOWN}, {{ {rule} }}"))), SEED, expected);
    }
    let expected_and_constant = group("", &format!("{{ alert: Down, expr: up, {declared} }}"));
    check(&folder(SCENARIO, &expected_and_constant), SEED, (1, "no alert may fire before the first fault"));
}

#[test]
#[ignore = "needs promtool: just alerts-test"]
fn series_that_no_node_exposes_are_named() {
    let silent = "{ record: errors, expr: 'rate(errors_total[5s])' }, { alert: Burn, expr: errors > 0 }";
    let passing = folder(SCENARIO, &group("", &format!("{DOWN}, {silent}")));
    for line in [SEED, "alerts drill.toml", "run drill.toml", "replay drill.toml --seed 0"] {
        check(&passing, line, (0, "the rules read series that no node exposes: errors_total\n"));
    }
    let misspelt = folder(SCENARIO, &group("", "{ alert: Down, expr: upp == 0 }"));
    check(&misspelt, SEED, (1, "the rules read series that no node exposes: upp"));
}
