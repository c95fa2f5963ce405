//! The stories of real servers, and what `tshark` and `gdb` see of them.

use std::process::Command;

use tempfile::{TempDir, tempdir};

use crate::inside::probe;
use crate::installed::run;
use crate::kept_failures::{PLANS, assert_in_order, story};

const STORMGLASS: &str = env!("CARGO_BIN_EXE_stormglass");

/// The standard output of a program that succeeds.
#[track_caller]
fn output_of(folder: &TempDir, program: &str, arguments: &[&str]) -> String {
    let output = Command::new(program)
        .args(arguments)
        .current_dir(folder)
        .env("DEBUGINFOD_URLS", "")
        .output()
        .unwrap();
    assert!(output.status.success(), "{arguments:?}: {}", String::from_utf8_lossy(&output.stderr));
    String::from_utf8(output.stdout).unwrap()
}

/// The same, which must be equal in a second run.
#[track_caller]
fn twice(folder: &TempDir, program: &str, arguments: &[&str]) -> String {
    let output = output_of(folder, program, arguments);
    assert_eq!(output_of(folder, program, arguments), output);
    output
}

fn gdb(folder: &TempDir, replay: &str, commands: &[&str]) -> String {
    let target = format!("target remote | '{STORMGLASS}' replay {replay} --gdb");
    let commands = ["set remotetimeout 600", &target[..]]
        .into_iter()
        .chain(commands.iter().copied())
        .flat_map(|it| ["-ex", it]);
    twice(folder, "gdb", &["-q", "-nx", "-batch"].into_iter().chain(commands).collect::<Vec<_>>())
}

#[test]
#[ignore = "downloads etcd: just servers-test"]
fn etcd_answers_while_its_sync_is_pending() {
    let story = story("etcd/known-lost-write");
    let loss =
        ["n1  lost bytes", ".wal, written at", "its sync was pending", "it answered write 0 ← 2 of c0"];
    assert_in_order(&story, &[&["fault crash n1"], &loss, &["• c0 ok write 0 ← 2"], &["• c0 ok read 0 → 1"]]);

    let (folder, plan) = (tempdir().unwrap(), format!("{PLANS}/etcd/known-lost-write.toml"));
    let events =
        Command::new(STORMGLASS).args(["replay", &plan, "--format", "json"]).output().unwrap().stdout;
    let crash = String::from_utf8(events)
        .unwrap()
        .lines()
        .find(|it| it.contains(r#""kind":"crash""#))
        .unwrap()
        .to_owned();
    let crash: stormglass::core::trace::Record = serde_json::from_str(&crash).unwrap();
    let before = format!("{}ns", crash.at.as_nanos() - 1);
    let stacks = twice(&folder, STORMGLASS, &["replay", &plan, "--at", &before, "--stacks"]);
    let thread = stacks.split("  thread").find(|it| it.contains("waits in fdatasync(")).expect(&stacks);
    assert!(thread.contains(".wal>)") && thread.contains("go.etcd.io/etcd/wal.(*WAL).Save\n"), "{thread}");
}

#[test]
#[ignore = "downloads Redis: just servers-test"]
fn the_old_primary_of_redis_discards_its_writes() {
    assert_in_order(
        &story("redis-sentinel/bug-default-limits"),
        &[
            &["fault isolate redis-1 (leader)"],
            &["• c0 ok add 2 from redis-1"],
            &["redis-2  became leader"],
            &["redis-1  became follower"],
            &["redis-1  | ", "Flushing old data"],
            &["• c0 ok read → [1] from redis-2"],
        ],
    );
}

#[test]
#[ignore = "downloads MinIO: just servers-test"]
fn the_story_of_minio_has_the_cancelled_overwrite() {
    let lines: [&[&str]; 3] =
        [&["• c0 ok write 1 ← 2"], &["c0 info write 1 ← 3"], &["• c0 ok read 1 → nothing"]];
    assert_in_order(&story("minio/cancelled-overwrite"), &lines);
}

#[test]
#[ignore = "downloads PostgreSQL: just servers-test"]
fn a_standby_is_queried_in_the_middle_of_a_partition() {
    let folder = tempdir().unwrap();
    run(&folder, "unpack postgres/failover", 0);
    let script =
        "psql -At -h 127.0.0.1 -U postgres -c 'select pg_is_in_recovery()'; pg_isready -t 1 -h n1; true";
    let arguments =
        "replay postgres/failover --seed 0 --at 6100ms --node n2 --exec".split(' ').chain([script]);
    assert_eq!(twice(&folder, STORMGLASS, &arguments.collect::<Vec<_>>()), "t\nn1:5432 - no response\n");
}

#[test]
#[ignore = "needs tshark and servers: just servers-test"]
fn tshark_decodes_the_packets() {
    let folder = tempdir().unwrap();
    for (name, filter, expected) in [
        ("nginx/bug-retried-request", "http.request.method == POST", "HTTP"),
        ("redis-sentinel/bug-default-limits", "resp && tcp.dstport == 6379 && ip.src_host == c0", "RESP"),
        ("postgres/bug-fsync-off", "pgsql.query contains \"COMMIT\"", "PGSQL"),
    ] {
        let plan = format!("{PLANS}/{name}.toml");
        output_of(&folder, STORMGLASS, &["unpack", &plan]);
        let write = |file| {
            output_of(&folder, STORMGLASS, &["replay", &plan, "--pcap", file]);
            std::fs::read(folder.path().join(file)).unwrap()
        };
        assert!(write("packets") == write("again"));
        let checks = [
            "-o",
            "ip.check_checksum:TRUE",
            "-o",
            "tcp.check_checksum:TRUE",
            "-o",
            "tcp.reassemble_out_of_order:TRUE",
        ];
        let shown = |filter| {
            output_of(&folder, "tshark", &[&checks[..], &["-r", "packets", "-N", "n", "-Y", filter]].concat())
        };
        let lines = shown(filter);
        assert!(lines.contains(expected) && lines.contains(" → n"), "{name}: {lines}");
        assert_eq!(shown("_ws.malformed || _ws.expert.severity == error"), "", "{name}");
    }
}

#[test]
#[ignore = "needs gdb: just servers-test"]
fn gdb_stops_in_the_store_and_prints_a_variable() {
    let commands = [
        "break stormglass_store::raft::Raft::on_operation",
        "continue",
        "print self.replica.nodes",
        "backtrace 1",
    ];
    let text = gdb(
        &tempdir().unwrap(),
        "programs/storm --seed 1 --set cluster.nodes=3 --at 900ms --node n1",
        &commands,
    );
    assert!(
        text.contains("Breakpoint 1, stormglass_store::raft::Raft::on_operation")
            && text.contains("$1 = 3\n"),
        "{text}"
    );
}

#[test]
#[ignore = "needs gdb: just servers-test"]
fn gdb_steps_changes_memory_and_sees_the_end() {
    let commands = [
        "info threads",
        // A thread that waits in a call refuses this.
        "print add(5)",
        "break add if number == 12",
        "continue",
        "next",
        "print old",
        "set var old = 1000",
        "finish",
        "continue",
    ];
    let text = gdb(&probe("count"), "probe.toml --seed 0 --at 2s --node n1", &commands);
    for part in
        ["thread 102 of probe waits in", "add (number=12)", "$1 = 66\n", "$2 = 1012\n", "no longer exists"]
    {
        assert!(text.contains(part), "`{part}` is missing in:\n{text}");
    }
    let text = gdb(&probe("crash"), "probe.toml --seed 0 --at 500ms --node n1", &["continue", "continue"]);
    assert!(
        text.contains("in write_to (pointer=0x0)") && text.contains("terminated with signal SIGSEGV"),
        "{text}"
    );
}
