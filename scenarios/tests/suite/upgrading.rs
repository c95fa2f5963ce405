//! What the command does with older files, and what it tells the user.

use std::fs;
use std::process::Command;

const OLD: &str = "../snapshots/releases/32b6899";
const UNMET: &str = "../snapshots/older_plans/expects-a-violation.toml";

/// The exit code, standard output and standard error.
fn stormglass(arguments: &[&str]) -> (i32, String, String) {
    let ended = Command::new(env!("CARGO_BIN_EXE_stormglass")).args(arguments).output().unwrap();
    let text = |bytes| String::from_utf8(bytes).unwrap();
    (ended.status.code().unwrap(), text(ended.stdout), text(ended.stderr))
}

#[test]
fn plans_with_former_names_open_with_a_warning() {
    for (file, warning) in [
        ("older-check.toml", "the check `granted-to-the-living` was replaced by `held-by-the-living`"),
        ("older-bug.toml", "the bug `token-volatile` was removed"),
    ] {
        let (code, _, errors) = stormglass(&["replay", &format!("../snapshots/older_plans/{file}")]);
        // These plans are of an older model, and have no scenario.
        assert!(code == 3 && errors.contains(&format!("{file}: {warning}")), "{code}: {errors}");
    }
}

#[test]
fn scenarios_find_their_bugs_under_the_new_names() {
    for name in [
        "balancing/bug-no-panic",
        "lock/bug-dead-waiter",
        "lock/bug-newest-first",
        "lock/bug-queued-twice",
        "lock/bug-release-unowned",
    ] {
        let (code, table, errors) =
            stormglass(&["run", &format!("{OLD}/scenarios/{name}.toml"), "-j1", "--no-shrink"]);
        assert!(code == 0 && errors.contains("was replaced by"), "{table}{errors}");
    }
}

#[test]
fn a_scenario_of_a_removed_bug_fails_and_says_why() {
    let file = format!("{OLD}/scenarios/lock/bug-lost-wake-up.toml");
    let (code, _, errors) = stormglass(&["run", &file, "--seeds", "1", "--no-shrink"]);
    assert!(code == 1 && errors.contains("this run has no planted bug"), "{code}: {errors}");
}

#[test]
fn a_removed_setting_is_ignored_with_a_warning() {
    let (code, _, errors) =
        stormglass(&["explain", "lock/storm", "--seed", "0", "--set", "params.reserve=4"]);
    assert!(code == 0 && errors.contains("the setting `reserve` was removed"), "{code}: {errors}");
}

#[test]
fn replay_reports_a_missing_violation_in_every_format() {
    let warning = "no longer shows what it expects: the run does not violate `linearizable`";
    let (code, page, _) = stormglass(&["replay", UNMET]);
    assert!(code == 3 && page.contains(warning), "{code}: {page}");
    for format in ["json", "perfetto", "shiviz", "html"] {
        let (code, export, errors) = stormglass(&["replay", UNMET, "--format", format]);
        assert!(code == 3 && errors.contains(warning) && !export.contains(warning), "{format}: {errors}");
    }
}

#[test]
fn replay_does_not_warn_about_a_plan_that_shows_its_violation() {
    let (code, page, errors) = stormglass(&["replay", &format!("{OLD}/plans/raft-bug-no-dedupe-0.toml")]);
    assert!(code == 1 && !page.contains("NOT AS EXPECTED") && errors.is_empty(), "{page}{errors}");
}

#[test]
fn the_last_line_of_run_counts_kept_plans_with_a_missing_violation() {
    let folder = tempfile::tempdir().unwrap();
    for (from, to) in
        [("raft/storm.toml", "scenarios/raft/storm.toml"), (UNMET, "snapshots/regressions/unmet.toml")]
    {
        let to = folder.path().join(to);
        fs::create_dir_all(to.parent().unwrap()).unwrap();
        fs::copy(from, to).unwrap();
    }
    let scenarios = folder.path().join("scenarios");
    let (code, text, _) =
        stormglass(&["--folder", scenarios.to_str().unwrap(), "run", "--seeds", "1", "--no-shrink"]);
    assert!(code == 1 && text.ends_with("virtual time; 1 kept plan NOT as expected\n"), "{text}");
}

#[test]
fn former_json_fields_agree_with_their_successors() {
    let first_line = |arguments: &[&str]| -> serde_json::Value {
        serde_json::from_str(stormglass(arguments).1.lines().next().unwrap()).unwrap()
    };
    let event = first_line(&["replay", UNMET, "--format", "json"]);
    assert!(event["whom"].is_string() && event["whom"] == event["address"], "{event}");
    let result = first_line(&["run", "raft/storm", "--seeds", "1", "--format", "json"]);
    let time: std::time::Duration = serde_json::from_value(result["virtual-time"].clone()).unwrap();
    assert!((result["virtual-seconds"].as_f64().unwrap() - time.as_secs_f64()).abs() < 0.001, "{result}");
}
