//! How the migrations that a system declares change a scenario.

use stormglass::NameKind::{Bug, Check, Point, Setting};
use stormglass::{Migrations, Scenario};
use stormglass_files::Source;

fn scenario(lines: &str) -> Scenario {
    let text = format!("name = 'a/b'\nabout = 'A test.'\nsystem = 'a'\nworkload.kv = {{}}\n{lines}");
    Source::new("b.toml", text).scenario(&["a"]).unwrap_or_else(|errors| panic!("{errors}"))
}

/// Asserts that `old` becomes `new`, with warnings that contain these phrases.
#[track_caller]
fn check(old: &str, new: &str, phrases: &[&str]) {
    let migrations = Migrations::new()
        .replaced(Check, "first", "second")
        .replaced(Check, "second", "third")
        .removed(Check, "gone", "it always held")
        .removed(Bug, "fixed", "its code is gone")
        .replaced(Setting, "timers.beat", "raft.heartbeat")
        .replaced(Point, "saved", "stored");
    let mut migrated = scenario(old);
    let warnings = migrations.apply_to_scenario(&mut migrated);
    assert_eq!(migrated, scenario(new));
    assert_eq!(warnings.len(), phrases.len(), "{warnings:?}");
    assert!(warnings.iter().zip(phrases).all(|(warning, phrase)| warning.contains(phrase)), "{warnings:?}");
}

#[test]
fn current_names_and_names_of_another_kind_stay() {
    let lines = "checks = ['third']\nbug = 'first'\nparams.timers.other = 1";
    check(lines, lines, &[]);
}

#[test]
fn a_check_is_replaced_in_both_lists_as_often_as_declared() {
    let lines = |name| format!("checks = ['{name}']\nexpect.violated-by = ['other', '{name}']");
    check(&lines("first"), &lines("third"), &["by `second`", "by `third`"]);
}

#[test]
fn a_removal_never_relaxes_the_expectation() {
    let expect = "expect.violated-by = ['gone']";
    check(&format!("bug = 'fixed'\n{expect}"), expect, &["no run can violate it", "no planted bug"]);
}

#[test]
fn a_removal_never_leaves_a_run_without_checks() {
    check("checks = ['gone']", "", &["it always held", "uses all checks"]);
    check("checks = ['gone', 'third']", "checks = ['gone', 'third']", &["it always held"]);
}

#[test]
fn a_setting_moves_unless_its_successor_is_set() {
    let new = "params.raft.heartbeat = 2";
    check("params.timers.beat = 2", new, &["by `raft.heartbeat`"]);
    check(&format!("params.timers.beat = 1\n{new}"), new, &["is ignored"]);
}

#[test]
fn a_point_is_replaced_in_faults() {
    let fault = |point| {
        format!(
            "[[fault]]\nat = '3s'\nlasts = '1s'\ninject.crash-at-point = {{ target = 'one', point = '{point}' }}"
        )
    };
    check(&fault("saved"), &fault("stored"), &["by `stored`"]);
}
