//! No file, setting or planted bug is skipped in silence.
#![cfg(unix)]

use std::fs;
use std::path::{Path, PathBuf};

use tempfile::TempDir;

use crate::process::command;

/// Not in this crate, because every TOML file in its folders is a shipped scenario.
fn inputs() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("../snapshots/inputs/skipped")
}

/// Asserts the exit code of a command line in a folder, and returns all its output.
#[track_caller]
fn run(folder: &Path, line: &str, code: i32) -> String {
    let mut command = command(&line.split(' ').collect::<Vec<_>>());
    // With this variable, the command would read the scenarios of the checkout.
    let output = command.env_remove("CARGO_PKG_NAME").current_dir(folder).output().unwrap();
    let text = String::from_utf8([output.stdout, output.stderr].concat()).unwrap();
    assert_eq!(output.status.code(), Some(code), "{line}\n{text}");
    text
}

/// A folder `scenarios` with a scenario that passes, and this file.
fn folder_with(file: &str, text: &str) -> TempDir {
    let folder = tempfile::tempdir().unwrap();
    let passes = fs::read_to_string(inputs().join("flat/scenarios/raft/passes.toml")).unwrap();
    for (file, text) in [("raft/passes.toml", &passes[..]), (file, text)] {
        let path = folder.path().join("scenarios").join(file);
        fs::create_dir_all(path.parent().unwrap()).unwrap();
        fs::write(path, text).unwrap();
    }
    folder
}

fn failing(name: &str) -> String {
    fs::read_to_string(inputs().join("flat/scenarios/fails.toml"))
        .unwrap()
        .replace("\"fails\"", &format!("'{name}'"))
}

#[test]
fn a_scenario_directly_in_the_folder_runs() {
    let report = run(&inputs(), "run --all --no-shrink --folder flat/scenarios", 1);
    assert!(report.contains("fails") && report.contains("1 scenario NOT as expected"), "{report}");
}

#[test]
fn a_scenario_runs_at_any_depth_and_with_any_case_of_its_extension() {
    for (file, name) in
        [("top.TOML", "top"), ("raft/a/b/deep.Toml", "raft/a/b/deep"), ("v1.2/a.b.toml", "v1.2/a.b")]
    {
        let folder = folder_with(file, &failing(name));
        assert!(run(folder.path(), "run --all --no-shrink", 1).contains(name));
        assert!(run(folder.path(), "list scenarios", 0).contains(name));
        run(folder.path(), "fleet run * --out night", 0);
        assert!(run(folder.path(), "fleet report night --no-shrink", 1).contains(name));
    }
}

#[test]
fn a_file_that_only_looks_like_a_scenario_is_named() {
    let plan = fs::read_to_string(inputs().join("expects-a-violation.toml")).unwrap();
    let (scenario, yaml) = (failing("raft/fails"), "name: raft/fails\nsystem: raft\n".to_owned());
    for (file, text) in [
        ("raft/fails.toml.txt", &scenario),
        ("raft/fails.tml", &scenario),
        ("raft/fails", &scenario),
        ("raft/fails.yaml", &yaml),
        ("plan.toml", &plan),
    ] {
        let (folder, warning) = (folder_with(file, text), format!("{file}` is left out"));
        for (line, code) in [("run --all", 2), ("list scenarios", 0), ("fleet run * --out night", 2)] {
            assert!(run(folder.path(), line, code).contains(&warning), "{file}: {line}");
        }
        assert!(run(folder.path(), "run raft/passes", 0).contains("everything as expected"));
    }
}

#[test]
fn files_of_other_tools_are_no_scenarios_but_a_broken_one_is_an_error() {
    for (file, text) in [
        ("Cargo.toml", "[package]\nname = 'storms'"),
        ("raft/README.md", "# Drills"),
        ("raft/.#a.toml", ""),
        ("target/stormglass/raft.a-0.toml", "format = 2"),
    ] {
        assert!(
            run(folder_with(file, text).path(), "run --all", 0).contains("everything as expected"),
            "{file}"
        );
    }
    assert!(run(folder_with("top.toml", "system = 'raft").path(), "run --all", 2).contains("top.toml"));
}

#[test]
fn a_replay_says_that_the_expected_violation_is_missing() {
    let page = run(&inputs(), "replay expects-a-violation.toml", 3);
    assert!(page.contains("NOT AS EXPECTED") && page.contains("does not violate `linearizable`"), "{page}");
}

/// The digest shows that the warning is true.
#[test]
fn a_setting_or_bug_without_effect_gets_a_warning_and_changes_nothing() {
    let folder = tempfile::tempdir().unwrap();
    let replay = |scenario: &str, set: &str| {
        let text = run(folder.path(), &format!("replay {scenario} --seed 0{set}"), 0);
        let digest = text.lines().find(|line| line.starts_with(" digest ")).unwrap().to_owned();
        (digest, text.contains("` has no effect"))
    };
    for (scenario, values) in [
        (
            "lock/storm",
            "params.raft.client-deadline=10ms params.raft.client-attempt-timeout=5ms bug=raft/learner-vote-counts",
        ),
        ("failover/storm", "params.raft.client-deadline=10ms params.raft.max-drift-ppm=900000"),
        ("dns/storm", "params.raft.client-deadline=10ms params.raft.snapshot-chunk=1"),
        ("replicated-commit/storm", "params.raft.client-deadline=10ms"),
        ("cross-region/storm", "params.store.raft.client-deadline=10ms"),
        ("deployment/storm", "bug=raft/learner-vote-counts bug=raft/checksum-header-only"),
        ("detection/gossip-drill", "params.threshold=2"),
        ("raft/snapshots", "params.max-drift-ppm=900000"),
    ] {
        let (digest, warns) = replay(scenario, "");
        assert!(!warns, "{scenario}");
        for value in values.split(' ') {
            assert_eq!(
                replay(scenario, &format!(" --set {value}")),
                (digest.clone(), true),
                "{scenario}: {value}"
            );
        }
    }
    assert!(!replay("raft/leases", "").1);
}

#[test]
fn the_former_name_of_the_panic_mode_opens_with_a_warning() {
    let frozen = Path::new(env!("CARGO_MANIFEST_DIR")).join("../snapshots/releases/120c6c1");
    let report = run(&frozen, "run scenarios/balancing/bug-panic-sticky.toml", 0);
    assert!(
        report.contains("the check `panic` was replaced by `panic-mode`") && report.contains("found by"),
        "{report}"
    );
}

#[test]
fn the_tour_of_a_clone_leaves_no_file_out() {
    assert_eq!(stormglass_scenarios::library().left_out().len(), 0);
}
