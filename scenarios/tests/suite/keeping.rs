//! A kept failure fails until its bug is fixed, and says when a pass shows nothing. The inputs are in `snapshots/inputs/kept`.

use std::fs;
use std::sync::OnceLock;

use stormglass::App;
use stormglass_cli::kept;
use stormglass_scenarios::{library, registry};
use tempfile::{TempDir, tempdir};

use crate::installed::{read, run};

const INPUTS: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/../snapshots/inputs/kept");
const SCENARIO: &str = "scenarios/mine/early.toml";
const KEPT: &str = "snapshots/regressions/mine.toml";
const BUG: &str = "bug = \"read-local-leader\"\n";

const RAFT: &str = r#"
name = "mine/early"
about = "Reads are fresh."
system = "raft"
bug = "read-local-leader"
checks = ["linearizable"]
params = { election-timeout-min = "150ms", election-timeout-max = "300ms", heartbeat-interval = "50ms", check-quorum = false }
cluster.clients = 6
workload.kv = { rate = 60, keys = 1, mix = { read = 6, write = 1, cas = 0 } }
phases.chaos = "4s"
nemesis.faults = ["isolate"]
"#;

fn write(folder: &TempDir, file: &str, text: &str) {
    let path = folder.path().join(file);
    fs::create_dir_all(path.parent().unwrap()).unwrap();
    fs::write(path, text).unwrap();
}

#[track_caller]
fn edit(folder: &TempDir, file: &str, old: &str, new: &str) {
    let text = read(folder, file);
    assert!(text.contains(old), "`{old}` is not in {text}");
    write(folder, file, &text.replace(old, new));
}

#[track_caller]
fn shows(folder: &TempDir, line: &str, code: i32, phrases: &[&str]) -> String {
    let output = run(folder, line, code);
    for phrase in phrases {
        assert!(output.contains(phrase), "`{phrase}` is not in the output of `{line}`:\n{output}");
    }
    output
}

/// The command that keeps the first failure of the scenario.
fn keep_line(folder: &TempDir) -> String {
    let report = run(folder, "run mine/early --seeds 100 --no-shrink --set expect=violated --jobs 1", 0);
    let seed = report.split_once("--seed ").unwrap().1.split_whitespace().next().unwrap();
    format!("keep mine/early --seed {seed} --name mine")
}

/// A failure of Raft that is kept like that of a user: its plan must pass.
fn kept_raft() -> TempDir {
    static TEXT: OnceLock<String> = OnceLock::new();
    let folder = tempdir().unwrap();
    write(&folder, SCENARIO, RAFT);
    let text = TEXT.get_or_init(|| {
        shows(&folder, &keep_line(&folder), 0, &["miss it with a chance of less than 0.1%"]);
        read(&folder, KEPT)
    });
    write(&folder, KEPT, text);
    edit(&folder, KEPT, "expect = { violated-by = [\"linearizable\"] }", "expect = \"ok\"");
    folder
}

#[test]
fn it_fails_after_an_edit_and_passes_with_evidence_after_the_fix() {
    let folder = kept_raft();
    shows(&folder, &format!("replay {KEPT}"), 1, &["this is the recorded digest"]);
    edit(&folder, SCENARIO, "150ms", "250ms");
    let report = shows(
        &folder,
        "run --kept",
        1,
        &["exact plan of this kept failure passes", "in election-timeout-min"],
    );
    assert_eq!(run(&folder, "run --kept", 1), report);
    let plan = report.lines().find(|line| line.starts_with(" replay ")).unwrap().rsplit(' ').next().unwrap();
    shows(&folder, &format!("replay {plan}"), 1, &["linearizable"]);

    edit(&folder, KEPT, BUG, "");
    shows(&folder, "run --kept", 0, &["runs when kept; now 0 of", "1 of 1 as expected"]);
    shows(&folder, &format!("replay {KEPT}"), 0, &["this is not the run that was kept"]);
    let text = read(&folder, KEPT);
    shows(&folder, "keep --renew", 0, &["needs no renewal"]);
    assert_eq!(read(&folder, KEPT), text);
}

#[test]
fn it_is_stale_without_its_situation_until_it_is_renewed() {
    let folder = kept_raft();
    edit(&folder, SCENARIO, "150ms", "9s");
    edit(&folder, SCENARIO, "300ms", "10s");
    shows(
        &folder,
        "run --kept",
        3,
        &["STALE", "does not show that its bug is fixed", &format!("keep --renew {KEPT}")],
    );
    shows(&folder, "run --kept --format junit", 3, &["kept/mine", "<error", "keep --renew"]);
    shows(&folder, "run --kept --format github", 3, &["::error file=snapshots/regressions/mine.toml"]);

    std::fs::write(folder.path().join("compose.yaml"), "services: {}").unwrap();
    shows(&folder, "run compose.yaml --kept", 2, &["`compose.yaml` is not the file of a kept failure"]);

    edit(&folder, KEPT, BUG, "");
    shows(&folder, "keep --renew", 0, &["renewed"]);
    shows(&folder, "run --kept", 0, &["did not fail when renewed"]);
    edit(&folder, KEPT, "system = \"raft\"\n", &format!("system = \"raft\"\n{BUG}"));
    run(&folder, "run --kept", 1);
}

#[test]
fn the_file_depends_neither_on_the_jobs_nor_on_an_earlier_minimizing() {
    let folder = tempdir().unwrap();
    write(&folder, SCENARIO, RAFT);
    let keep = keep_line(&folder);
    run(&folder, &keep.replace("keep", "replay").replace("--name mine", "--shrink"), 1);
    assert!(!run(&folder, &format!("{keep} --jobs 1"), 0).contains(" shrunk "));
    let text = read(&folder, KEPT);
    fs::remove_dir_all(folder.path().join("target")).unwrap();
    shows(&folder, &format!("{keep} --jobs 3"), 0, &[" shrunk "]);
    assert_eq!(read(&folder, KEPT), text);
}

#[test]
fn a_damaged_or_newer_file_is_an_error_with_its_place() {
    let folder = kept_raft();
    edit(&folder, KEPT, BUG, "");
    let (text, app) = (read(&folder, KEPT), App::new(registry(), library()));
    let error = |text: &str| {
        write(&folder, KEPT, text);
        let error = kept::judge(&app, &folder.path().join(KEPT)).expect_err(text);
        assert!(error.starts_with("error: ") && error.contains("mine.toml"), "{error}");
        error
    };
    text.trim_end().match_indices('\n').for_each(|(end, _)| drop(error(&text[..end])));
    for (old, new, phrase) in [
        ("kept-format = 1", "kept-format = 2", "a newer Stormglass"),
        ("kept-format = 1", "", "`kept-format` is missing"),
        ("\nslack =", "\nslak =", "slack"),
        ("runs = ", "runs = 999999", "too many runs"),
        ("failed = ", "failed = 99999", "impossible"),
        ("form = \"storm\"", "form = \"points\"", "twice"),
    ] {
        let error = error(&text.replacen(old, new, 1));
        assert!(error.contains(phrase), "{error}");
    }
}

#[cfg(unix)]
#[test]
fn an_interrupted_keep_leaves_the_file() {
    use std::io::{BufRead, BufReader};
    use std::process::{Command, Stdio};

    let folder = kept_raft();
    let text = read(&folder, KEPT);
    // Without the bug in its forms, a renewal with this effort does not end.
    edit(&folder, KEPT, &text[text.find("\n# Tests run the plan").unwrap()..], "");
    edit(&folder, KEPT, "kept-format = 1\n", "");
    edit(&folder, KEPT, BUG, "");
    let text = read(&folder, KEPT);
    let mut command = Command::new(env!("CARGO_BIN_EXE_stormglass"));
    command
        .args(["keep", "--renew", "--effort", "100000", "--jobs", "1"])
        .current_dir(&folder)
        .env("CARGO_PKG_NAME", "other");
    let mut child = command.stdout(Stdio::null()).stderr(Stdio::piped()).spawn().unwrap();
    let mut lines = BufReader::new(child.stderr.take().unwrap()).lines();
    assert!(lines.any(|line| line.unwrap().contains("measuring")));
    assert!(
        Command::new("sh").args(["-c", &format!("kill -INT {}", child.id())]).status().unwrap().success()
    );
    assert!(!child.wait().unwrap().success());
    assert_eq!(read(&folder, KEPT), text);
}

#[test]
fn an_older_file_gets_nearby_runs_and_is_upgraded() {
    // With the fix, the first plan ends before anything is committed.
    for (input, code, result) in [
        ("raft-ends-too-soon.toml", 3, ["UNDECIDED", "the check had nothing to judge"]),
        ("raft-other-heartbeat.toml", 0, ["nearby runs pass", "seeds of its scenario show no violation"]),
    ] {
        let (folder, text) = (tempdir().unwrap(), read(INPUTS, input));
        write(&folder, KEPT, &text);
        shows(&folder, &format!("replay {KEPT}"), 1, &["Its exact run passes, but nearby run"]);
        shows(&folder, "run --kept", 1, &["but nearby run"]);
        shows(&folder, "keep --renew", 0, &["renewed", "measured it failed"]);
        shows(&folder, &format!("replay {KEPT}"), 1, &["this is the recorded digest"]);

        write(&folder, KEPT, &text.replace("\nbug =", "\n# bug ="));
        shows(&folder, "run --kept", code, &result);
        shows(&folder, "keep --renew", 0, &["taken to be fixed"]);
        assert!(read(&folder, KEPT).contains("\n# bug ="));
        run(&folder, "run --kept", 0);
    }
}

#[cfg(all(target_os = "linux", target_arch = "x86_64"))]
#[test]
fn an_answer_in_two_writes_hides_nothing_and_a_fix_in_the_scenario_counts() {
    let folder = tempdir().unwrap();
    write(&folder, SCENARIO, &read(INPUTS, "store/early.toml"));
    write(&folder, "server.py", &read(INPUTS, "store/server.py"));
    run(&folder, &keep_line(&folder), 0);
    edit(&folder, "server.py", "PIECES = 1", "PIECES = 2");
    shows(&folder, "run --kept", 1, &["linearizable"]);
    edit(&folder, SCENARIO, "\"early\"]", "\"none\"]");
    shows(&folder, "run --kept", 0, &["follows its scenario in program.store.command"]);
    edit(&folder, KEPT, "\nfollows =", "\n# follows =");
    run(&folder, "run --kept", 1);
    write(&folder, "server.py", "raise SystemExit(1)");
    assert!(!run(&folder, "run --kept", 3).contains("STALE"));
}

#[cfg(all(target_os = "linux", target_arch = "x86_64"))]
#[test]
#[ignore = "takes many runs: just long-test"]
fn long_a_higher_threshold_fails_or_is_stale() {
    let folder = tempdir().unwrap();
    write(&folder, SCENARIO, &read(INPUTS, "compaction/early.toml"));
    write(&folder, "server.py", &read(INPUTS, "compaction/server.py"));
    run(&folder, &keep_line(&folder), 0);
    edit(&folder, "server.py", "8, False", "13, False");
    shows(&folder, "run --kept", 1, &["linearizable"]);
    edit(&folder, "server.py", "13, False", "1000, False");
    shows(&folder, "run --kept", 3, &["STALE", "no file was renamed"]);
    edit(&folder, "server.py", "1000, False", "8, True");
    run(&folder, "run --kept", 0);
}

#[test]
fn a_written_fault_names_the_node_of_its_point() {
    let folder = tempdir().unwrap();
    let page = read(concat!(env!("CARGO_MANIFEST_DIR"), "/../docs"), "reference/search.md");
    let faults = page.split("```").nth(1).unwrap().trim_start_matches("toml");
    write(&folder, SCENARIO, &(RAFT.replace(BUG, "").replace("nemesis", "# nemesis") + faults));
    let trace = run(&folder, "replay mine/early --seed 0 --trace", 0);
    let hit = |kind: &str| &trace.split_once(&format!("{kind} begins on ")).expect(kind).1[..11];
    assert!(hit("crash").ends_with("(leader)") && hit("crash")[..2] == hit("isolate")[..2]);
    edit(&folder, SCENARIO, "isolate.target = \"@writer\"", "isolate.target = \"@reader\"");
    shows(&folder, "run mine/early", 2, &["no node is ever named `reader`", "early.toml:"]);
}

/// With the default of a written setting, even correct code may fail.
#[test]
fn a_minimized_plan_keeps_the_written_settings() {
    let folder = tempdir().unwrap();
    write(
        &folder,
        SCENARIO,
        &(RAFT.replace(BUG, "").replace("\"50ms", "\"40ms") + "availability.unavailable-at-most = \"100ms\""),
    );
    let replay =
        keep_line(&folder).replace("keep", "replay").replace("--name mine", "--shrink --save plan.toml");
    run(&folder, &replay, 1);
    assert!(read(&folder, "plan.toml").contains("heartbeat-interval = \"40ms\""));
}

#[test]
fn the_first_file_that_keep_writes_guards_against_the_failure() {
    let folder = tempdir().unwrap();
    write(&folder, SCENARIO, RAFT);
    let mut command = std::process::Command::new(env!("CARGO_BIN_EXE_stormglass"));
    command.args(keep_line(&folder).split(' ')).current_dir(&folder).env("CARGO_PKG_NAME", "other");
    let mut child = command.stdout(std::process::Stdio::null()).spawn().unwrap();
    while !folder.path().join(KEPT).exists() {
        assert!(child.try_wait().unwrap().is_none() || folder.path().join(KEPT).exists());
        std::thread::yield_now();
    }
    child.kill().and_then(|()| child.wait()).unwrap();
    run(&folder, "run --kept", 0);
    shows(&folder, "keep --renew", 0, &[" renewed ", " measured it fail"]);
}
