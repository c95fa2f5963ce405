//! Tests of alerting rules. Those that need `promtool` are listed as ignored, and `just alerts-test` runs them.
#![cfg(unix)]

mod clients;
mod exceptions;
mod rule_files;
mod unchecked;

use std::fs;

use stormglass::plan::kind::Kind;
use stormglass_scenarios::{library, registry};
use tempfile::TempDir;

use crate::process::command;

const SCENARIO: &str = r#"
name = "raft/paging"
about = "A node that does not answer causes an alert."
system = "raft"
seeds = 2
workload.kv.rate = 5
fault = [
  { at = "3s", lasts = "5s", inject = { crash = { target = "leader" } } },
  { at = "14.5s", lasts = "4s", inject = { pause = { target = "one" } } },
]

[alerts]
rules = "rules.yml"
resolve-within = "2s"
fires = [
  { alert = 'Down{instance="$instance"}', during = "crash", within = "3s" },
  { alert = "Down", during = "pause", within = "3s" },
]
"#;

const CORRECT: &str = "expr: up == 0, for: 2s";
const LATE: &str = "expr: up == 0, for: 4s";

/// A folder with the scenario `drill.toml`, and the alert `Down` in `rules.yml`.
fn folder(scenario: &str, rule: &str) -> TempDir {
    let folder = tempfile::tempdir().unwrap();
    fs::write(folder.path().join("drill.toml"), scenario).unwrap();
    let rules = format!("groups: [{{ name: nodes, rules: [{{ alert: Down, {rule} }}] }}]");
    fs::write(folder.path().join("rules.yml"), rules).unwrap();
    folder
}

/// Asserts the exit code of a command line, and a part of its output, which it returns. The line may begin with variables, as in a shell.
#[track_caller]
fn check(folder: &TempDir, line: &str, (code, expected): (i32, &str)) -> String {
    let (variables, words): (Vec<&str>, Vec<&str>) = line.split(' ').partition(|word| word.contains('='));
    let mut command = command(&words);
    if !variables.is_empty() {
        command
            .env_remove("STORMGLASS_PROMTOOL")
            .envs(variables.iter().filter_map(|one| one.split_once('=')));
    }
    let output = command.current_dir(folder).output().unwrap();
    let text = String::from_utf8([output.stdout, output.stderr].concat()).unwrap();
    assert!(
        output.status.code() == Some(code) && text.contains(expected),
        "{line}: {}\n{text}",
        output.status
    );
    text
}

#[test]
#[ignore = "needs promtool: just alerts-test"]
fn rules_must_fire_in_time_resolve_and_be_quiet_without_faults() {
    for (rule, expected) in [
        (CORRECT, (0, "17.000s    alert Down{instance=")),
        (LATE, (1, "must fire within 3s of the crash at 3.000s")),
        ("expr: min(up) == 0", (1, "6.000s: failed: Down{instance=")),
        ("expr: 'min_over_time(up[5s]) == 0'", (1, "no alert may fire from 2s after the crash ended")),
        ("expr: up", (1, "no alert may fire before the first fault")),
        ("expr: up == 0 or time() == 5 * min(up)", (1, "no alert may fire in the same run without faults")),
        ("expr: up ===", (2, "could not parse expression")),
    ] {
        check(&folder(SCENARIO, rule), "alerts drill.toml --seed 0", expected);
    }
}

#[test]
#[ignore = "needs promtool: just alerts-test"]
fn run_checks_a_sample_of_the_seeds_and_alerts_checks_all() {
    let folder = folder(SCENARIO, LATE);
    check(&folder, "run drill.toml", (1, "VIOLATED 1 of 2: alerts at seed 0"));
    check(&folder, "alerts drill.toml", (1, "VIOLATED 2 of 2: alerts at seed 0"));
    check(&folder, "run drill.toml --seeds 1..2", (0, "ok; alerts NOT CHECKED"));
}

#[test]
#[ignore = "needs promtool: just alerts-test"]
fn other_rules_can_replace_those_of_the_scenario() {
    let folder = folder(&SCENARIO.replace("rules.yml", "missing.yml"), CORRECT);
    check(&folder, "alerts drill.toml --rules rules.yml", (0, "ok; alerts checked in 2 of 2"));
}

#[test]
fn without_promtool_alerts_never_pass_silently() {
    let planted = folder(&format!("expect.violated-by = ['alerts']{SCENARIO}"), LATE);
    check(&planted, "PATH= run drill.toml", (2, "promtool is not installed"));
    let folder = folder(SCENARIO, CORRECT);

    check(&folder, "PATH= alerts drill.toml", (3, "NOT CHECKED"));
    check(&folder, "STORMGLASS_PROMTOOL=missing run drill.toml", (2, "`missing` cannot be run"));
    check(&folder, "STORMGLASS_PROMTOOL=false run drill.toml", (2, "promtool cannot test the rules"));
}

#[test]
fn a_test_can_be_saved_without_promtool() {
    let folder = folder(SCENARIO, CORRECT);
    check(&folder, "PATH= alerts drill.toml --seed 0 --save tests/drill.yml", (0, "promtool test rules"));
    let test = fs::read_to_string(folder.path().join("tests/drill.yml")).unwrap();
    assert!(
        test.starts_with("rule_files: ['../rules.yml']") && test.contains("'1 1 1 0 0 0 0 0 1 "),
        "{test}"
    );
    check(&folder, "alerts drill.toml --seed 0 --save rules.yml", (2, "contains the rules"));
}

#[test]
fn the_series_of_a_lost_region_go_stale_and_its_counters_restart() {
    let folder = tempfile::tempdir().unwrap();
    check(&folder, "alerts deployment/region-loss --seed 0 --save test.yml", (0, "saved"));
    let test = fs::read_to_string(folder.path().join("test.yml")).unwrap();
    let mut counters = test.split("series: '").filter(|series| series.starts_with("served_total"));
    let (before, after) = counters.find_map(|series| series.split_once(" stale _ ")).unwrap();
    let last: u64 = before.rsplit(' ').next().unwrap().parse().unwrap();
    let first: u64 = after.split(' ').find_map(|value| value.parse().ok()).unwrap();
    assert!(first < last, "{before} stale {after}");
}

#[test]
fn assertions_that_cannot_be_tested_are_rejected() {
    for (old, new, error) in [
        ("rules.yml", "missing.yml", "cannot be read"),
        ("[alerts]", "[alerts]\ninterval = '0s'", "cannot be scraped"),
        ("[alerts]", "[alerts]\ninterval = '4s'", "at least the interval"),
        ("$instance", "$region", "unknown variable"),
        ("\"Down\"", "\"Down{\"", "is not an alert"),
        ("\"pause\"", "\"isolate\"", "no isolate hits a node"),
        ("\"2s\"", "\"20s\"", "after the last scrape"),
    ] {
        check(
            &folder(&SCENARIO.replace(old, new), CORRECT),
            "alerts drill.toml --seed 0 --save t.yml",
            (2, error),
        );
    }
    check(&folder("", ""), "alerts raft/storm", (2, "asserts nothing about alerts"));
}

#[test]
fn every_drill_that_loses_a_region_tests_the_alerts() {
    let (library, registry) = (library(), registry());
    for name in library.names().unwrap().iter().filter(|name| name.starts_with("deployment/")) {
        let scenario = library.load(name, &registry).unwrap().scenario;
        let loses_region = scenario.faults.iter().any(|fault| fault.inject.kind() == Kind::RegionOutage);
        let mut expected = scenario.alerts.iter().flat_map(|alerts| &alerts.fires);
        let is_tested = expected.any(|alert| alert.during == Kind::RegionOutage);
        assert!(is_tested || !loses_region || scenario.bug.is_some(), "{name} needs a table [alerts]");
    }
}

#[test]
#[ignore = "needs promtool: just alerts-test"]
fn the_tour_shows_the_loss_of_a_region() {
    let folder = tempfile::tempdir().unwrap();
    fs::create_dir(folder.path().join("deployment")).unwrap();
    for file in ["deployment/region-loss.toml", "deployment/alerts.yml"] {
        fs::copy(library().folder().join(file), folder.path().join(file)).unwrap();
    }
    check(&folder, "PATH= --folder . run --seeds 1", (2, "promtool is not installed"));
    let tour = check(&folder, "--folder . run --seeds 1", (0, "alert RegionDown{region=\"east\"} fires"));
    let mut lines = tour.lines();
    for step in [
        "region-outage east",
        "fails over",
        "appoints",
        "points DNS",
        "verified",
        "fails back",
        " RPO ",
        " RTO ",
    ] {
        assert!(lines.any(|line| line.contains(step)), "{step}\n{tour}");
    }
    assert!(tour.lines().count() < 40, "{tour}");
}
