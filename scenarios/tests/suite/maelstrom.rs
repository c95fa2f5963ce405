//! The command `maelstrom`, with a node in Python that is correct or has one mistake in each workload.

use std::fs;
use std::os::unix::fs::PermissionsExt;

use tempfile::{TempDir, tempdir};

use crate::installed::run;

const COMMAND: &str = "maelstrom test --bin node --seeds 1 --jobs 1 --time-limit 2 --rate 20 --node-count 2";

fn with_program(text: &str) -> TempDir {
    let folder = tempdir().unwrap();
    let file = folder.path().join("node");
    fs::write(&file, text).unwrap();
    fs::set_permissions(file, fs::Permissions::from_mode(0o755)).unwrap();
    folder
}

fn with_node() -> TempDir {
    with_program(include_str!("maelstrom/node.py"))
}

#[test]
fn each_workload_accepts_the_correct_node_and_rejects_the_wrong_one() {
    let folder = with_node();
    for (options, check) in [
        ("echo --", "echo"),
        ("unique-ids --availability total --nemesis partition --", "unique-ids"),
        ("broadcast --nemesis partition --latency 20 --latency-dist exponential --", "converges"),
        ("g-set --nemesis partition --", "converges"),
        ("g-counter --nemesis partition -- sums", "converges"),
        ("pn-counter --nemesis partition -- sums", "converges"),
        ("lin-kv --concurrency 2n --key-count 1 --nemesis partition --", "linearizable"),
        ("txn-list-append --key-count 2 --max-txn-length 2 --max-writes-per-key 8 --", "isolation"),
        ("txn-rw-register --key-count 2 --max-txn-length 2 --", "isolation"),
        ("kafka --key-count 2 --", "sends-are-kept"),
    ] {
        run(&folder, &format!("{COMMAND} -w {options}"), 0);
        let report = run(&folder, &format!("{COMMAND} --no-shrink -w {options} wrong"), 1);
        assert!(report.contains(&format!("{check} at seed 0")), "{report}");
    }
}

#[test]
fn a_node_that_forgets_does_not_pass() {
    let folder = with_node();
    let line = format!("{COMMAND} --no-shrink --key-count 2 --node-count 1");
    let line = line.replace(" --node-count 2", "");
    assert!(
        run(&folder, &format!("{line} -w kafka -- forgets"), 1).contains("and then finds an earlier one")
    );
    let weak = "-w txn-rw-register --consistency-models read-committed -- forgets";
    assert!(run(&folder, &format!("{line} {weak}"), 3).contains("no transaction has read what another"));
}

#[test]
fn each_consistency_model_has_its_verdict() {
    let options = "-w txn-list-append --key-count 2 --max-txn-length 2 --no-shrink";
    let line = format!("{COMMAND} {options} --consistency-models serializable,strict-serializable -- wrong");
    let report = run(&with_node(), &line, 1);
    let row = |name: &str| {
        report.lines().find(|row| row.starts_with(&format!(" maelstrom/txn-list-append-{name} ")))
    };
    assert!(row("serializable").unwrap().ends_with("ok"), "{report}");
    assert!(row("strict-serializable").unwrap().contains("VIOLATED"), "{report}");
}

#[test]
#[ignore = "runs many real processes: just servers-test"]
fn the_printed_command_replays_a_minimized_failure() {
    let folder = with_node();
    let report = run(&folder, &format!("{COMMAND} -w unique-ids -- wrong"), 1);
    let replay =
        report.lines().find_map(|line| line.find("replay store/").map(|start| &line[start..])).unwrap();
    let again = run(&folder, replay, 1);
    assert!(again.contains("was returned twice") && again.contains("2 of 2 operations ok"), "{again}");
}

#[test]
fn nodes_have_the_ids_and_neighbors_that_maelstrom_gives_them() {
    let folder = with_node();
    let line = "maelstrom --bin node -w broadcast --time-limit 1 --seeds 1 --log-stderr";
    for (options, expected) in [
        ("--node-count 3 --topology line", ["n1  logs started as n0 of n0 n1 n2", "n2  logs next to n0 n2"]),
        ("--nodes n1,n2", ["n1  logs started as n1 of n1 n2", "n2  logs next to n1"]),
    ] {
        let log = run(&folder, &format!("{line} {options}"), 0);
        assert!(expected.iter().all(|line| log.contains(line)), "{log}");
    }
}

#[test]
fn services_and_requests_stay_exact_under_all_faults() {
    let folder = with_node();
    run(&folder, &format!("{COMMAND} -w lin-kv --key-count 1 --save scenarios/kv/calm.toml"), 0);
    let faults = r#"name = "kv/faults"
about = "A proxy of lin-kv is linearizable."
extends = "calm.toml"
network.link = { duplicate = 0.5, loss = 0.05 }
client.timeout = "2s"
phases.chaos = "8s"
fault = [{ at = "1s", lasts = "100ms", inject.crash.target = "all" }]
[nemesis]
"#;
    fs::write(folder.path().join("scenarios/kv/faults.toml"), faults).unwrap();
    let log = run(&folder, "replay kv/faults --seed 0 --log info", 0);
    assert!(log.matches("started as n0").count() > 1, "{log}");
    assert!(run(&folder, "run kv/faults --set nemesis.faults=['client-death']", 2).contains("cannot die"));
    assert!(
        run(&folder, &format!("{COMMAND} --save scenarios/kv/calm.toml"), 2).contains("has other content")
    );
}

#[test]
fn a_node_that_breaks_the_protocol_is_told_how() {
    let say = |dest: &str, body: &str| format!(r#"echo '{{"src":"n0","dest":"{dest}","body":{{{body}}}}}'"#);
    let init = say("c1", r#""type":"init_ok","in_reply_to":1"#);
    for (script, code, expected) in [
        ("echo starting".to_owned(), 3, "wrote `starting` to standard output, but that is not JSON"),
        (say("n7", ""), 3, "neither a client nor one of n0, lin-kv"),
        (say("c1", r#""type":"init_ok""#), 3, "the answer to `init` needs"),
        ("true".to_owned(), 3, "may not flush its output"),
        (
            format!("{init}; read x; {}", say("c0", r#""type":"echo","in_reply_to":1"#)),
            1,
            "neither the type `echo_ok`",
        ),
    ] {
        let folder = with_program(&format!("#!/bin/sh\nread x; {script}; exec sleep 99\n"));
        let report = run(
            &folder,
            "maelstrom -w echo --bin node --node-count 1 --time-limit 2 --seeds 1 --no-shrink",
            code,
        );
        assert!(report.split_whitespace().collect::<Vec<_>>().join(" ").contains(expected), "{report}");
    }
}

#[test]
fn an_option_without_effect_is_rejected() {
    let folder = with_node();
    for (options, expected) in [
        ("-w echo --topology line", "`--topology` has no effect on the workload echo"),
        ("--latency-dist uniform", "without a `--latency`"),
        ("--nemesis-interval 3", "--nemesis <FAULT>"),
        ("--concurrency many", "2n for two per node"),
        ("-w txn-list-append --consistency-models serialisable", "did you mean `serializable`?"),
        ("-w queue", "possible values"),
    ] {
        let error = run(&folder, &format!("{COMMAND} {options}"), 2);
        assert!(error.contains(expected), "{error}");
    }
    assert!(!folder.path().join("store").exists());
}

#[test]
fn a_killed_node_loses_its_memory_and_a_paused_one_keeps_it() {
    let folder = with_program(include_str!("maelstrom/counter_ids.py"));
    let line = "maelstrom test -w unique-ids --bin node --node-count 1 --time-limit 4 --nemesis-interval 1 --seeds 1 --no-shrink";
    for (faults, code, expected) in [
        ("kill", 1, "was returned twice"),
        ("kill,pause", 1, "was returned twice"),
        ("pause", 0, "everything as expected"),
        ("partition", 2, "a single node cannot be partitioned"),
        ("kill,clock", 2, "More faults"),
    ] {
        let report = run(&folder, &format!("{line} --nemesis {faults}"), code);
        assert!(report.contains(expected), "{report}");
    }
}

#[test]
fn every_fault_of_a_list_is_injected_and_a_correct_node_passes() {
    let folder = with_node();
    for workload in ["echo", "lin-kv"] {
        let line = format!("{COMMAND} -w {workload} --nemesis kill,partition,pause --format json");
        let report = run(&folder, &line, 0);
        assert!(report.contains(r#""faults":3"#) && report.contains(r#""not-injected":[]"#), "{report}");
    }
}
