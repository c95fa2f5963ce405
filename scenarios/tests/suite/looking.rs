//! Tests of the views of a run: at a point in time, event by event, and in external tools.

use std::collections::BTreeMap;
use std::io::Write;
use std::process::{Command, Stdio};

use crate::support::{snapshots, stormglass};
use serde_json::Value;
use stormglass::prelude::Duration;
use stormglass_cli::exit::ExitStatus;

/// A short scenario, to keep its pages short.
const SHORT: &str = r#"
name = "short"
about = "A leader that dies is followed by another."
system = "raft"

[cluster]
nodes = 3
clients = 1

[workload.kv]
rate = 5
keys = 1

[phases]
chaos = "2s"
settle = "2s"
finish = "500ms"

[[fault]]
at = "1s"
lasts = "1s"
inject = { crash = { target = "leader" } }
"#;

fn short() -> (tempfile::TempDir, String) {
    let folder = tempfile::tempdir().expect("there is room for a folder");
    let file = folder.path().join("short.toml");
    std::fs::write(&file, SHORT).expect("the folder is there");
    let file = file.to_str().expect("a temporary path is text").to_owned();
    (folder, file)
}

fn exported(format: &str) -> String {
    let (_folder, file) = short();
    let (text, status) =
        stormglass(&["replay", &file, "--seed", "1", "--format", format]).expect("the run can be shown");
    assert_eq!(status, ExitStatus::Ok);
    text
}

/// The JSON output has one line for each event, in order of time, and is the same every time.
#[test]
fn the_json_output_contains_all_events() {
    let text = exported("json");
    assert_eq!(exported("json"), text);
    let records: Vec<Value> = text.lines().map(|line| serde_json::from_str(line).unwrap()).collect();
    let at: Vec<Duration> =
        records.iter().map(|record| record["at"].as_str().unwrap().parse().unwrap()).collect();
    assert!(at.is_sorted());
    let kinds =
        ["start", "send", "deliver", "timer", "sync", "event", "invoke", "complete", "fault", "crash"];
    for kind in kinds {
        assert!(records.iter().any(|record| record["kind"] == kind), "{kind}");
    }
}

/// In the Perfetto trace every arrow has a start, spans that begin also end, and hosts have names.
#[test]
fn the_perfetto_trace_is_valid() {
    let page: Value = serde_json::from_str(&exported("perfetto")).unwrap();
    let events = page["traceEvents"].as_array().unwrap();
    let of = |phase: &'static str| events.iter().filter(move |event| event["ph"] == phase);
    let ts = |event: &Value| event["ts"].as_f64().unwrap();
    let sent: BTreeMap<&str, f64> = of("s").map(|event| (event["id"].as_str().unwrap(), ts(event))).collect();
    assert!(of("f").count() > 100);
    for arrived in of("f") {
        assert!(sent[arrived["id"].as_str().unwrap()] <= ts(arrived));
    }
    let mut open: BTreeMap<u64, f64> =
        of("b").map(|event| (event["id"].as_u64().unwrap(), ts(event))).collect();
    assert!(!open.is_empty());
    for ended in of("e") {
        assert!(open.remove(&ended["id"].as_u64().unwrap()).unwrap() <= ts(ended));
    }
    assert!(open.is_empty(), "{open:?}");
    let down = of("X").filter(|event| event["name"] == "down");
    let down: Vec<f64> = down.map(|event| event["dur"].as_f64().unwrap()).collect();
    assert_eq!(down, [1_000_000.0]);
    let names = of("M").filter(|event| event["name"] == "thread_name");
    let names: Vec<&str> = names.map(|event| event["args"]["name"].as_str().unwrap()).collect();
    assert_eq!(names, ["n1", "n2", "n3", "c0"]);
}

/// The vector clocks in the ShiViz log are valid: each host counts its own events, and a host that receives a message
/// knows every event that led to it.
#[test]
fn the_shiviz_log_has_valid_vector_clocks() {
    let text = exported("shiviz");
    // ShiViz reads two lines of a file first: the pattern of an event, and the delimiter between runs.
    let text = text.strip_prefix("(?<event>.*)\\n(?<host>\\S*) (?<clock>{.*})\n\n").unwrap();
    let lines: Vec<&str> = text.lines().collect();
    let mut known: BTreeMap<String, BTreeMap<String, u64>> = BTreeMap::new();
    assert!(lines.len() > 200 && lines.len().is_multiple_of(2));
    for pair in lines.chunks(2) {
        let (host, clock) = pair[1].split_once(' ').unwrap();
        let clock: BTreeMap<String, u64> = serde_json::from_str(clock).unwrap();
        let before = known.insert(host.to_owned(), clock.clone()).unwrap_or_default();
        assert_eq!(clock[host], before.get(host).unwrap_or(&0) + 1, "{pair:?}");
        assert!(before.iter().all(|(other, count)| clock[other] >= *count), "{pair:?}");
        let mut others = clock.iter().filter(|(other, _)| *other != host);
        assert!(others.all(|(other, count)| known[other][other] >= *count), "{pair:?}");
        let learned = before.keys().count() < clock.keys().count();
        assert!(!learned || pair[0].contains("receives") || before.is_empty(), "{pair:?}");
    }
}

/// `--at` shows one line for each host, or the full state of one host with its incoming messages.
#[test]
fn a_moment_shows_the_state_of_all_hosts() {
    let (_folder, file) = short();
    let look = |arguments: &[&str]| {
        let mut all = vec!["replay", &file, "--seed", "1"];
        all.extend(arguments);
        stormglass(&all).map(|(page, _)| page)
    };
    let page = look(&["--at", "1.2s"]).unwrap();
    let client = look(&["--at", "1.2s", "--node", "c0"]).unwrap();
    snapshots(|| insta::assert_snapshot!("a_moment", format!("{page}\n{client}")));
    let wrong: [&[&str]; 4] =
        [&["--node", "n9", "--at", "1s"], &["--node", "x", "--at", "1s"], &["--node", "n1"], &["--at", "1"]];
    for wrong in wrong {
        assert!(look(wrong).is_err(), "{wrong:?}");
    }
}

/// The replies of `replay --step` to these lines.
fn step_replies(commands: &[&str]) -> Vec<String> {
    let (_folder, file) = short();
    let mut child = Command::new(env!("CARGO_BIN_EXE_stormglass"))
        .args(["replay", &file, "--seed", "1", "--step"])
        .stdin(Stdio::piped())
        .stdout(Stdio::piped())
        .spawn()
        .expect("the command is built");
    child.stdin.take().expect("it is piped").write_all(commands.join("\n").as_bytes()).expect("it listens");
    let output = child.wait_with_output().expect("it ends");
    assert!(output.status.success());
    let text = String::from_utf8(output.stdout).expect("it writes text");
    // Each prompt is followed by a reply, and the last reply continues to the end of the output.
    let mut answers: Vec<String> = Vec::new();
    for line in text.lines().skip(2) {
        match line.split_once("> ").filter(|(prompt, _)| prompt.contains(" event ")) {
            Some((_, answer)) => answers.push(answer.to_owned()),
            None => answers.last_mut().expect("a prompt comes first").push_str(&format!("\n{line}")),
        }
    }
    answers
}

/// One step forward and one back lead to the same state. A point in time looks the same from both directions.
#[test]
fn a_run_can_be_stepped_forward_and_backward() {
    let answers = step_replies(&["", "", "", "b", "", "1.2s", "n1", "end", "1.2s", "n1", "b", ""]);
    assert_eq!((&answers[3], &answers[4]), (&answers[1], &answers[2]));
    assert_eq!((&answers[5], &answers[6]), (&answers[8], &answers[9]));
    assert!(answers[6].starts_with("n1 ") && answers[6].contains("\n  state\n"), "{}", answers[6]);
    assert_ne!(answers[7], answers[8]);
}

/// `--step` explains commands that it cannot execute, and continues.
#[test]
fn step_explains_invalid_commands() {
    let answers = step_replies(&["b", "nonsense", "n9", "end", "", "q"]);
    assert_eq!(answers[0], "this is the beginning of the run");
    assert!(answers[1].starts_with("unknown command `nonsense`\nEnter: next event"), "{}", answers[1]);
    assert_eq!(answers[2], "there is no host n9; the hosts are n1, n2, n3, c0");
    assert_eq!(answers[4], "this is the end of the run");
}

/// Log lines of a system are shown with their time and node, filtered by the directives. Logging does not change the
/// run.
#[test]
fn log_lines_are_shown_with_their_time_and_node() {
    let (_folder, file) = short();
    let replay = |more: &[&str]| {
        let mut all = vec!["replay", &file, "--seed", "1"];
        all.extend(more);
        stormglass(&all).map(|(page, _)| page)
    };
    let logged = |directives: &str| {
        let page = replay(&["--log", directives]).unwrap();
        assert_eq!(replay(&["--log", directives]).unwrap(), page);
        let lines = page.lines().filter(|line| line.contains("  logs ")).map(str::to_owned);
        lines.collect::<Vec<String>>()
    };
    let [info, debug, off] =
        ["stormglass_consensus=info", "debug", "info,stormglass_consensus=off"].map(logged);
    assert!(info.iter().all(|line| line.contains(" logs INFO stormglass_consensus::raft::")), "{info:?}");
    // There are two leaders: the second one after the first has died at 1 s.
    let leads: Vec<&str> =
        info.iter().filter(|line| line.contains(": became leader term=")).map(|line| &line[..12]).collect();
    assert!(leads.len() == 2 && leads[0] < "    1.000s" && leads[1] > "    1.000s", "{info:?}");
    assert!(debug.len() > info.len() && debug.iter().any(|line| line.contains("became candidate")));
    assert_eq!(off, Vec::<String>::new());
    let digest = |page: &str| page.lines().find(|line| line.starts_with(" digest")).unwrap().to_owned();
    assert_eq!(digest(&replay(&["--log", "trace"]).unwrap()), digest(&replay(&[]).unwrap()));
    let trace = replay(&["--trace", "--log", "info"]).unwrap();
    let traced = trace.lines().filter(|line| line.contains("  logs INFO")).count();
    assert_eq!(traced, info.len());
    assert!(replay(&["--log", "raft=loud"]).unwrap_err().contains("is not a valid log filter"));
}

#[test]
fn node_selects_the_lines_of_logs_and_traces() {
    let (folder, _) = short();
    let replay =
        |options: &str| crate::installed::run(&folder, &format!("replay short.toml --seed 1 {options}"), 0);
    for option in ["--log debug", "--trace"] {
        let lines_of = |node: &str, page: &str| {
            let events = page.lines().filter(|line| line.split_whitespace().nth(1) == Some(node));
            Vec::from_iter(events.map(str::to_owned))
        };
        let (all, some) = (replay(option), replay(&format!("{option} --node n1 --node c0")));
        for node in ["n1", "n2"] {
            let lines = lines_of(node, &all);
            assert!(!lines.is_empty(), "{all}");
            assert_eq!(lines_of(node, &some), if node == "n2" { Vec::new() } else { lines });
        }
        assert!(!some.contains("has no effect"), "{some}");
    }
    assert!(
        crate::installed::run(&folder, "replay short.toml --seed 1 --availability --node n1", 2)
            .contains("--node has no effect without --at")
    );
}

/// The timelines of a sweep's failures include log lines, and do not depend on the number of jobs.
#[test]
fn logs_of_a_sweep_do_not_depend_on_the_number_of_jobs() {
    let folder = tempfile::tempdir().unwrap();
    let scenarios = crate::shrinking::broken(folder.path());
    let run = |jobs: &str| {
        let all = [
            "--folder",
            &scenarios,
            "run",
            "raft/mine",
            "--seeds",
            "8",
            "--no-shrink",
            "--log",
            "info",
            "--jobs",
            jobs,
        ];
        stormglass(&all).unwrap().0
    };
    let page = run("1");
    assert!(
        page.contains("logged INFO stormglass_consensus::raft::replication: became leader term="),
        "{page}"
    );
    assert_eq!(run("2"), page);
}

/// The HTML page of a run is a single file, and is the same every time.
#[test]
fn the_html_page_is_one_file_and_reproducible() {
    // The path of the scenario appears only in the replay command.
    let without_command = |page: &str| {
        let lines = page.lines().filter(|line| !line.contains("stormglass replay"));
        lines.map(str::to_owned).collect::<Vec<_>>()
    };
    let page = exported("html");
    assert!(page.starts_with("<!doctype html>") && page.trim_end().ends_with("</html>"));
    let (folder, file) = short();
    let written = folder.path().join("page.html");
    let written = written.to_str().expect("a temporary path is text");
    let arguments = ["replay", &file, "--seed", "1", "--format", "html", "--output", written];
    stormglass(&arguments).expect("the page can be written");
    let again = std::fs::read_to_string(written).expect("it has been written");
    assert!(without_command(&again) == without_command(&page), "the same run makes the same page");
    let wrong = stormglass(&["replay", &file, "--seed", "1", "--output", written]).unwrap_err();
    assert!(wrong.contains("--format"), "{wrong}");
}

/// Control characters from a file never reach the terminal, in any output format.
#[test]
fn no_output_has_control_characters() {
    let folder = tempfile::tempdir().expect("there is room for a folder");
    let file = folder.path().join("\u{1b}[2Jshort.toml");
    let about = "about = \"\\u001b]0;owned\\u0007 \\u009b31m \\u202e\"";
    let text = SHORT.replace("system = \"raft\"", BROKEN);
    let text = text.replace("about = \"A leader that dies is followed by another.\"", about);
    std::fs::write(&file, text).expect("the folder is there");
    let (file, pages) = (file.to_str().unwrap(), folder.path().join("pages"));
    let mut outputs = vec![stormglass(&["explain", file, "--seed", "0"]).unwrap().0];
    for format in ["text", "json", "junit", "github"] {
        let arguments = ["run", file, "--seeds", "2", "--no-shrink", "--format", format, "--html"];
        outputs.push(stormglass(&[&arguments[..], &[pages.to_str().unwrap()]].concat()).unwrap().0);
    }
    for page in std::fs::read_dir(pages).unwrap() {
        outputs.push(std::fs::read_to_string(page.unwrap().path()).unwrap());
    }
    assert!(outputs.len() > 5);
    for output in outputs {
        let obeyed = |letter: char| letter == '\u{202e}' || (letter.is_control() && !"\n\t".contains(letter));
        assert!(!output.contains(obeyed), "{output:.2000}");
    }
}

/// `run` accepts a system, a folder or a pattern, and runs each matching scenario once.
#[test]
fn run_accepts_a_system_a_folder_or_a_pattern() {
    let folder = tempfile::tempdir().expect("there is room for a folder");
    for name in ["raft/one", "raft/two", "mine/three"] {
        let file = folder.path().join(format!("{name}.toml"));
        std::fs::create_dir_all(file.parent().unwrap()).unwrap();
        std::fs::write(file, SHORT.replace("\"short\"", &format!("\"{name}\""))).unwrap();
    }
    let run = |words: &[&str]| {
        let options =
            ["--folder", folder.path().to_str().unwrap(), "run", "--seeds", "1", "--format", "json"];
        let (lines, _) = stormglass(&[&options[..], words].concat()).unwrap();
        let names =
            lines.lines().map(|line| serde_json::from_str::<Value>(line).unwrap()["scenario"].clone());
        names.map(|name| name.as_str().unwrap().to_owned()).collect::<Vec<_>>()
    };
    assert_eq!(run(&["raft"]), ["raft/one", "raft/two"]);
    assert_eq!(run(&["raft/t*", "raft/"]), ["raft/two", "raft/one"]);
    assert_eq!(run(&["mine"]), ["mine/three"]);
    std::fs::remove_dir_all(folder.path().join("raft")).unwrap();
    // The folder is gone, but the other scenario tests this system.
    assert_eq!(run(&["raft"]), ["mine/three"]);
}

/// A failing sweep writes a page for each kind of failure, and prints its path.
#[test]
fn a_sweep_writes_a_page_for_each_kind_of_failure() {
    let folder = tempfile::tempdir().expect("there is room for a folder");
    let scenario = folder.path().join("broken.toml");
    let text =
        SHORT.replace("name = \"short\"", "name = \"broken/by-hand\"").replace("system = \"raft\"", BROKEN);
    std::fs::write(&scenario, text).expect("the folder is there");
    let pages = folder.path().join("pages/of/failures");
    let [scenario, to] =
        [&scenario, &pages].map(|path| path.to_str().expect("a temporary path is text").to_owned());
    let (text, status) = stormglass(&["run", &scenario, "--seeds", "4", "--html", &to]).expect("it runs");
    assert_eq!(status, ExitStatus::Violated, "{text}");
    let files = std::fs::read_dir(&pages).expect("the folder is made").map(|file| file.unwrap().path());
    let (overviews, files): (Vec<_>, Vec<_>) = files.partition(|file| file.ends_with("overview.html"));
    assert!(overviews.len() == 1 && !files.is_empty());
    for file in files {
        assert!(text.contains(&format!(" page     {}", file.display())), "{text}");
        let page = std::fs::read_to_string(&file).expect("it has been written");
        assert!(page.contains("VIOLATED") && page.len() < 3_000_000, "{} bytes", page.len());
    }
}

/// A bug that violates a check in every run, which the scenario does not expect.
const BROKEN: &str = "system = \"raft\"\nbug = \"ack-before-fsync\"";
