//! Tests of the command as a process: its name, its pipes, its signals.
#![cfg(unix)]

use std::io::{BufRead, BufReader, Read, pipe};
use std::os::unix::process::CommandExt;
use std::process::{Command, Stdio};
use std::time::Duration;

use crate::support::stormglass;

pub(crate) fn command(arguments: &[&str]) -> Command {
    let mut command = Command::new(env!("CARGO_BIN_EXE_stormglass"));
    command.args(arguments).env_remove("STORMGLASS_COMMAND");
    command
}

/// `head` closes the pipe before everything is printed. Every command then exits silently, as after SIGPIPE.
#[test]
fn a_closed_pipe_ends_every_command_quietly() {
    let folder = tempfile::tempdir().unwrap();
    let pages = folder.path().to_str().unwrap();
    for arguments in [
        &["--help"][..],
        &["list", "faults"],
        &["schema"],
        &["explain", "raft/storm", "--seed", "0"],
        &["replay", "raft/storm", "--seed", "0", "--trace"],
        &["replay", "raft/storm", "--seed", "0", "--format", "perfetto"],
        &["replay", "raft/storm", "--seed", "0", "--at", "2s"],
        &["run", "raft/storm", "--seeds", "2", "--html", pages],
        &["run", "raft/storm", "--seeds", "2", "--format", "junit"],
        &["bugs", "raft/ack-before-fsync", "--searches", "1"],
        &["model", "availability"],
    ] {
        let (reader, writer) = pipe().unwrap();
        drop(reader);
        let ended = command(arguments).stdout(writer).stderr(Stdio::piped()).output().unwrap();
        let error = String::from_utf8_lossy(&ended.stderr);
        // A busy machine adds lines of progress.
        assert!(error.lines().all(|line| line.starts_with('[')), "{arguments:?}: {error}");
        // Clap prints the help, and treats a closed pipe as success.
        let expected = if arguments == ["--help"] { 0 } else { 141 };
        assert_eq!(ended.status.code(), Some(expected), "{arguments:?}");
    }
}

/// `timeout` sends SIGTERM to the process and then to its group. The sweep stops once, and prints its results.
#[test]
fn a_terminated_sweep_prints_its_results() {
    let folder = tempfile::tempdir().unwrap();
    let scenarios = folder.path().join("scenarios");
    std::fs::create_dir_all(scenarios.join("raft")).unwrap();
    std::fs::write(scenarios.join("raft/endless.toml"), ENDLESS).unwrap();
    // Kept plans run before the sweep. The line about them shows that the signal handlers are installed.
    let scenarios = scenarios.to_str().unwrap();
    let kept = folder.path().join("snapshots/regressions/one.toml");
    stormglass(&[
        "--folder",
        scenarios,
        "explain",
        "raft/endless",
        "--seed",
        "0",
        "--save",
        kept.to_str().unwrap(),
    ])
    .unwrap();
    let plan = std::fs::read_to_string(&kept).unwrap();
    std::fs::write(&kept, plan.replacen("format = 4\n", "format = 4\nexpect = \"ok\"\n", 1)).unwrap();

    // Waits twice as long each time, until a run completes even on a slow machine.
    let mut waits = (0..).map(|power| Duration::from_millis(10 << power));
    let results = waits.find_map(|wait| {
        let results = terminated(&["--folder", scenarios, "run", "--all"], wait);
        results.contains("raft/endless").then_some(results)
    });
    assert!(results.unwrap().contains("; 0 of 1 scenarios were not started"));
}

/// The output of a sweep that is terminated this long after its kept plan has run.
#[allow(clippy::disallowed_methods, reason = "the process that is terminated runs in real time")]
fn terminated(arguments: &[&str], wait: Duration) -> String {
    let mut sweep = command(arguments).stdout(Stdio::piped()).stderr(Stdio::null()).spawn().unwrap();
    let mut output = BufReader::new(sweep.stdout.take().unwrap());
    let kept = output.by_ref().lines().map(Result::unwrap).find(|line| line.starts_with("kept plans"));
    assert_eq!(kept.as_deref(), Some("kept plans: 1 of 1 as expected"));
    std::thread::sleep(wait);
    let process = sweep.id().to_string();
    // `timeout` sends a second signal, which may arrive at any moment. The id stays taken until `wait`.
    let mut signals =
        Command::new("sh").args(["-c", "while kill -TERM $0; do :; done", &process]).spawn().unwrap();
    let mut results = String::new();
    output.read_to_string(&mut results).unwrap();
    signals.kill().unwrap();
    signals.wait().unwrap();
    assert!(results.contains("stopped after"), "{results}");
    assert_eq!(sweep.wait().unwrap().code(), Some(3), "{results}");
    results
}

const ENDLESS: &str = r#"
name = "raft/endless"
about = "Clients read what they wrote, in more runs than anyone waits for."
system = "raft"
seeds = 1_000_000_000_000

[workload.kv]
rate = 10
"#;

/// Commands that the output suggests begin with the name that the user typed.
#[test]
fn suggested_commands_begin_with_the_name_that_was_typed() {
    let replayed = |command: &mut Command| {
        let output = command.args(["replay", "raft/storm", "--seed", "0"]).output().unwrap();
        let page = String::from_utf8(output.stdout).unwrap();
        page.lines().find_map(|line| line.strip_prefix(" replay   ")).unwrap().to_owned()
    };
    let words = "replay raft/storm --seed 0";
    assert_eq!(replayed(command(&[]).arg0("storms")), format!("storms {words}"));
    assert_eq!(
        replayed(command(&[]).env("STORMGLASS_COMMAND", "just storms")),
        format!("just storms {words}")
    );
    // Cargo runs this test in the folder of the package that contains the command.
    assert_eq!(replayed(&mut command(&[])).replace(" --profile edit", ""), format!("cargo run -- {words}"));
    let usage = command(&["rpelay"]).arg0("./storms").output().unwrap();
    let usage = String::from_utf8(usage.stderr).unwrap();
    assert!(usage.contains("Usage: ./storms [OPTIONS] [COMMAND]"), "{usage}");
}

/// The only run would take minutes.
#[test]
#[cfg(target_os = "linux")]
fn a_terminated_sweep_does_not_wait_for_a_long_run() {
    let (results, error) =
        signalled(&["run"], "seeds = 1\nphases.chaos = '200h'\nworkload.kv.rate = 1", "-TERM");
    assert!(error.contains("SIGTERM: stopping within"), "{error}");
    assert!(results.contains("INTERRUPTED, 1 seeds not run"), "{results}");
}

#[test]
#[cfg(target_os = "linux")]
fn an_interrupted_sweep_does_not_wait_for_a_long_run() {
    let (results, _) = signalled(&["run"], "seeds = 1\nphases.chaos = '200h'\nworkload.kv.rate = 1", "-INT");
    assert!(results.contains("INTERRUPTED, 1 seeds not run"), "{results}");
}

#[test]
#[cfg(target_os = "linux")]
fn an_interrupted_hunt_does_not_wait_for_a_long_run() {
    let (results, _) =
        signalled(&["hunt", "--for=1h"], "phases.chaos = '200h'\nworkload.kv.rate = 1", "-INT");
    assert!(results.contains("stopped; the same command continues with seed 0,"), "{results}");
}

#[test]
#[cfg(target_os = "linux")]
fn an_interrupted_scenario_is_not_called_a_failure() {
    let (results, _) = signalled(&["run"], "seeds = 1_000_000_000_000\nworkload.kv.rate = 10", "-INT");
    assert!(results.contains("; 1 scenario INTERRUPTED\n") && !results.contains("as expected"), "{results}");
}

/// Both outputs of a command for a scenario of Raft with these keys. It gets a signal as soon as a seed runs.
#[cfg(target_os = "linux")]
#[allow(clippy::disallowed_methods, reason = "the process that gets the signal runs in real time")]
fn signalled(words: &[&str], keys: &str, signal: &str) -> (String, String) {
    let folder = tempfile::tempdir().unwrap();
    let scenario = format!("name = 'long'\nabout = 'It is stopped.'\nsystem = 'raft'\n{keys}");
    std::fs::write(folder.path().join("long.toml"), scenario).unwrap();
    let mut sweep = command(&[words, &["long.toml", "-j1"]].concat());
    let mut sweep = sweep.current_dir(&folder).stdout(Stdio::piped()).stderr(Stdio::piped()).spawn().unwrap();
    let process = sweep.id().to_string();
    let has_worker = || {
        let threads = std::fs::read_dir(format!("/proc/{process}/task")).unwrap().flatten();
        let mut names = threads.flat_map(|thread| std::fs::read_to_string(thread.path().join("comm")));
        names.any(|name| name.trim() == stormglass_explore::sweep::WORKER)
    };
    while sweep.try_wait().unwrap().is_none() && !has_worker() {
        std::thread::sleep(std::time::Duration::from_millis(1));
    }
    Command::new("sh").args(["-c", "kill $0 $1", signal, &process]).status().unwrap();
    let output = sweep.wait_with_output().unwrap();
    let [results, error] = [output.stdout, output.stderr].map(|text| String::from_utf8(text).unwrap());
    assert_eq!(output.status.code(), Some(3), "{results}{error}");
    (results, error)
}

#[test]
fn a_limit_of_time_says_what_it_has_left_out() {
    let run = |scenarios: &[&str]| {
        let output =
            command(&[&["run", "--seeds=0..100000000", "--for=3s"], scenarios].concat()).output().unwrap();
        (String::from_utf8(output.stdout).unwrap(), output.status.code())
    };
    let (results, code) = run(&["paxos/storm", "raft/storm"]);
    assert!(results.contains("the limit of time has left out 9"), "{results}");
    assert!(code == Some(3) && results.contains("1 of 2 scenarios were not started"), "{results}");
    let (results, code) = run(&["paxos/storm"]);
    assert!(code == Some(0) && results.contains("the limit of time has left out 9"), "{results}");
}
