//! Real servers with known results. They are listed as ignored, and `just servers-test` unpacks the programs and runs them.

mod copies;
mod hosts;
mod inside;

use std::env;
use std::path::PathBuf;
use std::process::Command;

use tempfile::{TempDir, tempdir};

use crate::installed::read;

/// The folders below the tools with the programs of Debian, and with the etcd that has the bug.
const DEBIAN: &str = "servers/usr/bin";
const OLD_ETCD: &str = "etcd-3.4.16/bin";

/// The command with these programs in its `PATH`.
fn command(folder: &TempDir, programs: &str, line: &str) -> Command {
    let tools = PathBuf::from(env::var_os("STORMGLASS_TOOLS").expect("the recipe sets this"));
    let mut command = Command::new(env!("CARGO_BIN_EXE_stormglass"));
    command
        .args(line.split(' '))
        .current_dir(folder)
        .env("CARGO_PKG_NAME", "other")
        .env("PATH", tools.join(programs));
    command
}

/// Asserts the exit code, and returns the output.
#[track_caller]
fn run(folder: &TempDir, programs: &str, line: &str, code: i32) -> String {
    let output = command(folder, programs, line).output().unwrap();
    let text = String::from_utf8([output.stdout, output.stderr].concat()).unwrap();
    assert_eq!(output.status.code(), Some(code), "{line}\n{text}");
    text
}

#[test]
#[ignore = "needs Redis: just servers-test"]
fn redis_with_sentinel_loses_acknowledged_writes_only_in_a_partition() {
    let folder = tempdir().unwrap();
    let report = run(&folder, DEBIAN, "replay programs/redis-sentinel --seed 0", 1);
    assert!(report.contains("linearizable") && report.contains("had been overwritten"), "{report}");
    // Its workload has no reads, which is the only doubt.
    let calm =
        run(&folder, DEBIAN, "run programs/redis-sentinel --seeds 1..3 --set fault=[] --set expect=ok", 3);
    assert!(calm.matches(" undecided ").count() == 1 && calm.contains("has no reads"), "{calm}");
}

/// This is issue 14370 of etcd, which version 3.4.21 has fixed.
#[test]
#[ignore = "needs two versions of etcd: just servers-test"]
fn only_the_old_etcd_loses_a_write_in_a_crash() {
    let folder = tempdir().unwrap();
    // About one seed in twenty fails.
    let sweep = |seeds: String| {
        let line = format!("run programs/etcd-crashes --seeds {seeds} --no-shrink --format json");
        let output = command(&folder, OLD_ETCD, &line).output().unwrap();
        let report: serde_json::Value = serde_json::from_slice(&output.stdout).unwrap();
        (report["outcome"] != "ok").then_some((seeds, report))
    };
    let (seeds, found) = (1..20).map(|tens| format!("{tens}0..{}0", tens + 1)).find_map(sweep).unwrap();
    assert_eq!(found["failures"][0]["check"], "linearizable");

    let seed = &found["failures"][0]["seed"];
    run(
        &folder,
        OLD_ETCD,
        &format!("replay programs/etcd-crashes --seed {seed} --shrink --save small.toml"),
        1,
    );
    let plan: toml::Table = read(&folder, "small.toml").parse().unwrap();
    let count = |list: &str| plan[list].as_array().unwrap().len();
    assert!(count("operations") <= 5 && count("faults") <= 2, "{plan}");

    run(&folder, DEBIAN, &format!("run programs/etcd-crashes --seeds {seeds}"), 0);
    let report = run(&folder, DEBIAN, "replay small.toml", 0);
    assert!(
        report.contains("the plan was saved with other inputs") && report.contains("bin/etcd had"),
        "{report}"
    );
}

#[test]
#[ignore = "needs etcd: just servers-test"]
fn three_etcd_pass_a_storm() {
    run(&tempdir().unwrap(), DEBIAN, "run programs/etcd --seeds 2", 0);
}

/// One short scenario of each server. `just servers-all` runs the others.
#[test]
#[ignore = "downloads the servers: just servers-test"]
fn the_ready_scenarios_have_their_expected_results() {
    let folder = tempdir().unwrap();
    for name in [
        "zookeeper/bug-no-force-sync",
        "consul/bug-stale-reads",
        "redis-sentinel/bug-default-limits",
        "postgres/bug-fsync-off",
        "nats/bug-default-sync",
        "nats/power-loss --seeds 2",
        "haproxy/failover --seeds 1..2",
        "nginx/failover --seeds 1..2",
        "keepalived/failover --seeds 1..2",
        "stack/region-loss --seeds 1..2",
    ] {
        crate::installed::run(&folder, &format!("unpack {}", name.split(' ').next().unwrap()), 0);
        crate::installed::run(&folder, &format!("run {name} --no-shrink"), 0);
    }
}

#[test]
#[ignore = "downloads etcd: just servers-test"]
fn the_guide_to_real_servers_works() {
    crate::docs::follow("servers/README.md");
}

#[test]
#[ignore = "needs Python: just servers-test"]
fn the_guide_to_looking_inside_works() {
    crate::docs::follow("reference/inspection.md");
}

#[test]
#[ignore = "needs Python and Node.js: just servers-test"]
fn servers_in_python_and_node_pass_a_storm() {
    crate::installed::run(&tempdir().unwrap(), "run programs/python programs/node --seeds 1..3", 0);
}

#[test]
#[ignore = "needs Redis: just servers-test"]
fn a_loss_that_later_writes_hide_does_not_pass() {
    let folder = tempdir().unwrap();
    crate::installed::run(&folder, "unpack debian:redis-server", 0);
    for (drill, reason) in [
        ("wrong-file.toml", "so more than 200 may be lost"),
        ("one-key.toml --seeds 1", "use more `workload.kv.keys`"),
        ("second-loss.toml --seeds 2..3", "reads after fault[1]"),
    ] {
        let line = format!("run {}/claims/{drill}", crate::verdicts::INPUTS);
        let report = crate::installed::run(&folder, &line, 3);
        assert!(report.contains(reason), "{report}");
    }
}
