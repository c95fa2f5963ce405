//! Looking inside programs: stacks, commands on a node, calls, and changes of files.

use std::fs;
use std::io::Write;
use std::process::{Command, Stdio};

use tempfile::{TempDir, tempdir};

use crate::installed::run;

const SCENARIO: &str = r#"
name = "probe"
about = "It runs."
system = "programs"
workload.kv.rate = 2
params.recovers-within = "500ms"
phases = { warm-up = "1s", chaos = "4s", settle = "1s" }
client = { protocol = "http", wait = "1s", read.request = "GET /{key}", write.request = "PUT /{key}", cas.request = "PUT /{key}" }
[program.probe]
nodes = 2
command = ["./probe", "MODE"]
ready = "up"
limits.computing = "200ms"
files."/data/greeting" = "hello from {name}\n"
"#;

/// A folder with the probe, and a scenario that starts it with this argument.
pub(crate) fn probe(mode: &str) -> TempDir {
    let folder = tempdir().unwrap();
    fs::write(folder.path().join("probe.c"), include_str!("inside/probe.c")).unwrap();
    fs::write(folder.path().join("probe.toml"), SCENARIO.replace("MODE", mode)).unwrap();
    let built =
        Command::new("cc").args(["-g", "-pthread", "-o", "probe", "probe.c"]).current_dir(&folder).status();
    assert!(built.unwrap().success());
    folder
}

/// The text with single spaces, so that the lines of a stack can be matched at once.
fn flat(text: &str) -> String {
    text.split_whitespace().collect::<Vec<_>>().join(" ")
}

/// Runs a script on n2 from 2 s on. Returns its status and all that it has printed.
fn exec(folder: &TempDir, script: &str, input: &str, options: &[&str]) -> (i32, String) {
    let mut command = Command::new(env!("CARGO_BIN_EXE_stormglass"));
    command.args("replay probe.toml --seed 0 --at 2s --node n2 --exec".split(' ')).arg(script).args(options);
    command.current_dir(folder).stdin(Stdio::piped()).stdout(Stdio::piped()).stderr(Stdio::piped());
    let mut child = command.spawn().unwrap();
    _ = child.stdin.take().unwrap().write_all(input.as_bytes());
    let output = child.wait_with_output().unwrap();
    (output.status.code().unwrap(), String::from_utf8([output.stdout, output.stderr].concat()).unwrap())
}

#[test]
fn each_thread_has_its_call_and_its_stack() {
    let folder = probe("count");
    let line = "replay probe.toml --seed 0 --at 2s --node n1 --stacks";
    let stacks = run(&folder, line, 0);
    let (first, second) = stacks.split_once("thread 102").unwrap();
    assert!(first.contains("n1 at 2.000s has 2 threads") && first.contains("waits in futex("), "{stacks}");
    assert!(flat(first).contains(" main "), "{stacks}");
    assert!(second.contains("time=100ms)") && flat(second).contains("usleep count"), "{stacks}");
    assert_eq!(run(&folder, line, 0), stacks);
}

#[test]
fn crashes_loops_and_deadlocks_are_reported_with_their_stacks() {
    for (mode, code, parts) in [
        ("crash", 1, &["the stack of thread 101 of probe: write_to main"][..]),
        ("abort", 1, &["raise abort main"]),
        ("loop", 3, &["in an endless loop", "in [program.probe] loop_for_ever main"]),
        ("lock", 1, &["on n1 at the end, thread 102 of probe waits for a lock", "mutex_lock lock_backwards"]),
    ] {
        let page = flat(&run(&probe(mode), "replay probe.toml --seed 0", code));
        assert!(parts.iter().all(|part| page.contains(part)), "{mode}: {page}");
    }
    let page = run(&probe("count"), "replay probe.toml --seed 0", 1);
    assert!(page.contains("recovers") && !page.contains("waits for a lock"), "{page}");
}

#[test]
fn a_command_has_the_files_the_time_and_the_faults_of_its_node() {
    let folder = probe("count");
    let expected = (7, "hello from n2\n42\n".to_owned());
    assert_eq!(exec(&folder, "cat greeting; date +%S; exit 7", "", &[]), expected);
    assert_eq!(
        exec(&folder, "sh", "cat greeting\nsleep 1\ndate +%S\n", &[]),
        (0, "hello from n2\n43\n".to_owned())
    );
    for unsynced in ["nothing", "everything"] {
        let crash =
            format!("fault=[{{at='3s',lasts='1s',inject.crash={{target='n2',unsynced='{unsynced}'}}}}]");
        let (status, text) = exec(&folder, "sleep 5", "", &["--set", &crash]);
        assert!(status == 3 && text.contains("the command was killed at 3.000s"), "{text}");
    }
    let (status, text) = exec(&folder, "sleep 500", "", &[]);
    assert!(status == 3 && text.contains("before the command did"), "{text}");
}

#[test]
fn a_wrong_place_is_refused() {
    let folder = probe("count");
    for (options, error) in [
        ("--at 2s --node n3 --stacks", "there is no node n3; the nodes are n1, n2"),
        ("--at 1h --stacks", "the run ends at"),
        ("--at 2s --node c0 --exec ls", "c0 is a client"),
        ("--at 2s --node n1 --node n2 --exec ls", "only one --node"),
        ("--at 2s --node n1 --gdb --process nobody", "the processes are 101 (probe)"),
        ("--at 2s --stacks --exec ls --node n1", "cannot be used with"),
        ("--stacks", "--at"),
    ] {
        let text = run(&folder, &format!("replay probe.toml --seed 0 {options}"), 2);
        assert!(text.contains(error), "{options}: {text}");
    }
    assert!(run(&folder, "replay raft/storm --seed 0 --pcap packets", 2).contains("--pcap needs programs"));
}

#[test]
fn calls_and_changes_of_files_have_names() {
    let folder = tempdir().unwrap();
    let scenario = r#"
        name = "files"
        about = "It writes."
        system = "programs"
        fault = [{ at = "1s", lasts = "1s", inject.crash = { target = "n1", unsynced = "everything" } }]
        phases = { warm-up = "500ms", chaos = "2s", settle = "0s" }
        [program.files]
        nodes = 1
        ready = "up"
        command = ["sh", "-c", "mkdir -p d; echo one >d/a; sync d/a d; mv d/a d/b; echo up; cat nothing; sleep 100"]"#;
    fs::write(folder.path().join("files.toml"), scenario).unwrap();
    let log = run(&folder, "replay files.toml --seed 0 --log calls,disk", 3);
    for line in [
        r#"openat(dirfd=AT_FDCWD, path="d/a", flags=O_WRONLY|O_CREAT|O_TRUNC, mode=0666) = 3</data/d/a>"#,
        r#"write(fd=1</data/d/a>, buf="one\n", count=4) = 4"#,
        r#"path="nothing", flags=O_RDONLY, mode=0000) = ENOENT (No such file or directory)"#,
        "write bytes 0..4 of /data/d/a",
        "the sync of /data/d/a ends",
        "rename /data/d/a to /data/d/b",
        "power loss: lost the renaming of /data/d/a to /data/d/b, made at 0.",
    ] {
        assert!(log.contains(line), "`{line}` is missing in:\n{log}");
    }
}
