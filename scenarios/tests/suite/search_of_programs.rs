//! The systematic search with real programs, and the phases that their runs get.

use std::fs;

use serde_json::Value;
use stormglass::core::time::{Duration, Time};
use stormglass::plan::engine::Tracing;
use stormglass::prelude::*;
use stormglass_files::Source;
use stormglass_scenarios::registry;
use tempfile::tempdir;

use crate::process::command;

/// A store with a log. It ignores a failed sync unless it is `careful`. At its first start and at later ones, it serves only after `DELAYS`.
const SCENARIO: &str = r#"
name = "programs/log"
about = "A store keeps what it has acknowledged."
system = "programs"
seeds = 2
cluster = { nodes = 1, clients = 2 }
phases = { chaos = "2s", idle = "0s", settle = "20s", finish = "1s" }
disk.atomic-write = 512
workload.kv = { rate = 15, keys = 2, mix = { read = 1, write = 1, cas = 0 } }
nemesis.faults = ["crash", "fail-sync-once"]
client = { protocol = "http", read.request = "GET /{key}", write.request = "PUT /{key}/{value}", answers = [{ status = 503, means = "fail" }] }

[program.store]
file-system = "ext4"
command = ["/usr/bin/python3", "-BS", "-c", '''
import os, socket, time
is_careful, delays = CAREFUL, DELAYS
serves_from = time.monotonic() + delays[os.path.exists("log")]
log = os.open("log", os.O_RDWR | os.O_CREAT | os.O_APPEND)
text = os.read(log, 1 << 20).decode()
values = dict(line.split() for line in text.replace("\0", "\n").splitlines() if len(line.split()) == 2)
with open("new", "w") as new:
    new.write("".join(key + " " + value + "\n" for key, value in values.items()))
    new.flush()
    os.fsync(new.fileno())
os.rename("new", "log")
log = os.open("log", os.O_RDWR | os.O_APPEND)
os.fsync(os.open(".", os.O_RDONLY))
with socket.create_server(("", 80)) as server:
    while True:
        with server.accept()[0] as connection:
            words = connection.recv(999).decode().replace("/", " ").split()
            status, body = 200, ""
            if not words or time.monotonic() < serves_from:
                status = 503
            elif words[0] == "PUT":
                os.write(log, (words[1] + " " + words[2] + "\n").encode())
                try:
                    os.fsync(log)
                except OSError:
                    if is_careful:
                        raise
                values[words[1]] = words[2]
            else:
                status, body = 200 if words[1] in values else 404, values.get(words[1], "")
            connection.sendall(b"HTTP/1.1 %d \r\nConnection: close\r\nContent-Length: %d\r\n\r\n%s" % (status, len(body), body.encode()))
''']
"#;

fn scenario(is_careful: bool, delays: [u32; 2]) -> String {
    SCENARIO
        .replace("CAREFUL", if is_careful { "True" } else { "False" })
        .replace("DELAYS", &format!("{delays:?}"))
}

/// What `run` prints to its two streams.
fn run(scenario: &str, options: &[&str]) -> (String, String) {
    let folder = tempdir().unwrap();
    fs::write(folder.path().join("log.toml"), scenario).unwrap();
    let output =
        command(&[&["run", "log.toml", "--jobs=1"], options].concat()).current_dir(&folder).output().unwrap();
    (String::from_utf8(output.stdout).unwrap(), String::from_utf8(output.stderr).unwrap())
}

#[test]
fn run_finds_an_ignored_sync_by_default_and_tells_its_story_before_the_sweep_ends() {
    let (report, early) = run(&scenario(false, [0, 0]), &[]);
    assert!(report.contains("linearizable at seed 8000000000") && report.contains("2 faults"), "{report}");
    assert!(early.contains(" shrunk ") && early.contains("The other seeds run now"), "{early}");
}

#[test]
fn the_first_tries_find_an_ignored_full_disk() {
    let text = scenario(true, [0, 0])
        .replace("os.write(log,", "with __import__('contextlib').suppress(OSError): os.write(log,")
        .replace("fail-sync-once", "full-disk");
    let (report, _) = run(&text, &["--no-shrink", "--set=seeds=1"]);
    assert!(report.contains("linearizable at seed 8000000000") && report.contains("full-disk"), "{report}");
}

#[test]
fn the_second_seed_takes_its_tries_from_one_node() {
    // The store does not replicate. So the calm run of three nodes fails, and has no tries.
    let text = scenario(true, [0, 0]).replace("nodes = 1,", "nodes = { min = 1, max = 3 },");
    let (report, _) = run(&text, &["--no-shrink", "--format=json"]);
    let search = &serde_json::from_str::<Value>(&report).unwrap()["search"];
    assert!(search["rounds"] == 2 && search["one-fault"]["tries-run"] == 8, "{search}");
}

#[test]
fn a_careful_store_that_recovers_slowly_passes_its_tries() {
    let (report, _) = run(&scenario(true, [0, 4]), &["--format=json", "--set=seeds=1"]);
    let line: Value = serde_json::from_str(&report).unwrap();
    assert!(line["ok"] == 1 && line["search"]["one-fault"]["tries-run"] == 8, "{report}");
}

#[test]
fn a_run_ends_once_it_has_recovered_and_every_fourth_keeps_its_settle_phase() {
    let text =
        scenario(true, [0, 0]).replace("nemesis.faults", "nemesis.shapes = ['spread']\nnemesis.faults");
    let case = registry()
        .get("programs")
        .unwrap()
        .case(&Source::new("log.toml", text).scenario(&["programs"]).unwrap())
        .unwrap();
    let ended = [2, 3].map(|seed| case.run(Seed(seed), Tracing::Off).unwrap().stats.ended.since(Time::ZERO));
    assert!(ended[0] < Duration::from_secs(7) && ended[1] > Duration::from_secs(23), "{ended:?}");
}

#[test]
fn the_warm_up_lasts_until_the_first_success() {
    for (delay, warm_up) in [(0, 1), (2, 3)] {
        let scenario = Source::new("log.toml", scenario(true, [delay, 0])).scenario(&["programs"]).unwrap();
        let page = registry().get("programs").unwrap().case(&scenario).unwrap().page(Seed(0)).unwrap();
        assert!(page.contains(&format!("warm-up to {warm_up}.000s")), "{page}");
    }
}
