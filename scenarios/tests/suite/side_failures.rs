//! Failures outside the seeds of a scenario fail the command, and every format of its report.

use std::fs;

use tempfile::{TempDir, tempdir};

use crate::installed::{read, run};

/// A folder with the scenario `raft/mine`, which has these additional keys.
fn folder_with(keys: &str) -> TempDir {
    let folder = tempdir().unwrap();
    let text = format!(
        "name = 'raft/mine'\nabout = 'Mine.'\nsystem = 'raft'\nseeds = 2\nphases.chaos = '2s'\n{keys}\n[workload.kv]"
    );
    write(&folder, "scenarios/raft/mine.toml", &text);
    folder
}

fn write(folder: &TempDir, file: &str, text: &str) {
    let file = folder.path().join(file);
    fs::create_dir_all(file.parent().unwrap()).unwrap();
    fs::write(file, text).unwrap();
}

#[track_caller]
fn assert_every_format_fails(folder: &TempDir, command: &str, entry: &str, totals: &str) {
    for (format, expected) in [
        ("text", format!("; {totals} NOT as expected")),
        ("junit", format!("<testcase name=\"{entry}\"")),
        ("json", format!("\"scenario\":\"{entry}\"")),
        ("github", format!("title={entry} seed ")),
    ] {
        let report = run(folder, &format!("{command} --format {format}"), 1);
        assert!(report.contains(&expected) && !report.contains("everything as expected"), "{report}");
    }
}

#[test]
fn a_failure_that_needs_no_bug_does_not_show_the_bug() {
    let folder = folder_with("bug = 'read-local-leader'\nexpect = 'violated'\navailability.p99 = '1us'");
    run(&folder, "fleet run raft/mine --out night", 0);
    for command in ["run", "run raft/mine", "fleet report night"] {
        assert_every_format_fails(&folder, command, "correct/raft/mine", "1 correct version");
    }
    assert!(run(&folder, "bugs raft/read-local-leader --searches 1", 1).contains("also fails without"));
}

#[test]
fn different_results_for_the_same_seeds_fail_the_report_of_a_fleet() {
    let folder = folder_with("");
    run(&folder, "fleet run raft/mine --out night", 0);
    assert!(run(&folder, "fleet report night", 0).contains("everything as expected"));
    let other = read(&folder, "night/results/raft/mine/0-2.json");
    write(&folder, "night/results/raft/mine/0-2.conflict.json", &other);
    assert_every_format_fails(&folder, "fleet report night", "repeated/raft/mine/0..2", "1 repeated range");
    let of_other_build = read(&folder, "night/manifest.json").replace("\"build\":\"", "\"build\":\"other ");
    write(&folder, "night/manifest.json", &of_other_build);
    assert!(run(&folder, "fleet report night", 1).contains("NOT REPLAYED"));
    assert_every_format_fails(&folder, "fleet report night", "repeated/raft/mine/0..2", "1 repeated range");
}

#[test]
fn a_kept_plan_in_a_subfolder_is_reported_with_its_seed_and_bug() {
    let folder = folder_with("");
    let outdated = include_str!("../../../snapshots/releases/32b6899/plans/lock-bug-token-volatile-0.toml");
    write(&folder, "snapshots/regressions/old/reads.toml", outdated);
    assert_every_format_fails(&folder, "run", "kept/old/reads", "1 kept plan");
    let report = run(&folder, "run --format json", 1);
    assert!(report.contains("\"seed\":0") && report.contains("\"bug\":\"token-volatile\""), "{report}");
}
