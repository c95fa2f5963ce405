//! A plan of an older model never passes on its exact run alone.

use std::fs;

use tempfile::{TempDir, tempdir};

use crate::installed::{read, run};

const RELEASES: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/../snapshots/releases");
/// On today's model, neither its exact run nor a nearby one fails.
const RARE: &str = "120c6c1/plans/raft.bug-vote-not-durable-94.toml";

/// A crash that ends long before the only operation.
const PASSING: &str = r#"format = 3
scenario = "mine"
system = "raft"
seed = 0
cluster = { nodes = ["n1"], clients = 1 }
timeline = { warm-up = "0s", chaos = "20ms", heal = "20ms", settle = "2s", end = "3s" }
network = { link = { latency = { constant = "1ms" } } }
disk = { sync = { constant = "1ms" } }
checks = ["linearizable"]
expect = "ok"
limits = {}
faults = [{ id = 1, at = "10ms", until = "20ms", inject.crash = { target = "all" } }]
operations = [{ id = 1, at = "1s", client = "c0", op = { read = { key = 0 } } }]
"#;
const SCENARIO: &str = r#"name = "mine"
about = "One server."
system = "raft"
cluster = { nodes = 1, clients = 1 }
workload.kv = { rate = 5 }
phases = { warm-up = "0s", chaos = "1s", settle = "1s", finish = "1s" }
nemesis.faults = ["crash"]
"#;

fn folder_with(plan: &str) -> TempDir {
    let folder = tempdir().unwrap();
    fs::write(folder.path().join("a.toml"), plan).unwrap();
    fs::create_dir(folder.path().join("scenarios")).unwrap();
    fs::write(folder.path().join("scenarios/mine.toml"), SCENARIO).unwrap();
    folder
}

#[test]
fn seeds_of_the_scenario_find_what_nearby_runs_miss() {
    for plan in [
        RARE,
        "120c6c1/plans/raft.bug-lease-on-wall-clock-15.toml",
        "d007551/plans/lock.bug-dead-waiter-8.toml",
    ] {
        let report = run(&folder_with(&read(RELEASES, plan)), "run --kept a.toml", 0);
        assert!(
            report.contains("of its scenario shows it") && report.contains("1 of 1 as expected"),
            "{report}"
        );
    }
}

#[test]
fn replay_shows_the_run_that_fails_and_saves_its_plan() {
    let folder = folder_with(&read(RELEASES, RARE));
    let page = run(&folder, "replay a.toml", 1);
    assert!(page.contains("Its exact run passes, but run") && page.contains("keep --renew a.toml"), "{page}");
    let saved = page.split_whitespace().find(|word| word.ends_with("-kept-a.toml")).unwrap();
    assert!(!run(&folder, &format!("replay {saved}"), 1).contains("older model"));
    run(&folder, "replay a.toml --format json", 1);
}

#[test]
fn a_plan_passes_after_further_runs_until_it_is_renewed() {
    let folder = folder_with(PASSING);
    for line in ["replay a.toml", "run --kept a.toml"] {
        let output = run(&folder, line, 0);
        assert!(
            output.contains("nearby runs pass") && output.contains("seeds of its scenario show no violation"),
            "{output}"
        );
    }
    run(&folder, "keep --renew a.toml", 0);
    assert!(read(&folder, "a.toml").starts_with("format = 4\n"));
    assert!(!run(&folder, "replay a.toml", 0).contains("older model"));
}

#[test]
fn a_plan_is_undecided_without_its_situation_or_its_scenario() {
    for (old, new, reason) in [
        (
            r#"crash = { target = "all" }"#,
            r#"crash = { target = { role = "leader" } }"#,
            "no `crash` hit a target",
        ),
        (r#"scenario = "mine""#, r#"scenario = "gone""#, "no seeds could run without its scenario"),
    ] {
        let folder = folder_with(&PASSING.replace(old, new));
        for (line, code) in [("replay a.toml", 3), ("run --kept a.toml", 3)] {
            let output = run(&folder, line, code);
            assert!(
                ["UNDECIDED", reason, "keep --renew a.toml"].iter().all(|it| output.contains(it)),
                "{output}"
            );
        }
        // Without seeds that have the situation, renewing it would hide the doubt.
        fs::write(folder.path().join("scenarios/mine.toml"), SCENARIO.replace("crash", "pause")).unwrap();
        assert!(run(&folder, "keep --renew a.toml", 2).contains(reason));
        assert!(read(&folder, "a.toml").starts_with("format = 3\n"));
    }
}

#[test]
fn seeds_count_only_if_they_have_the_faults_of_the_plan_and_its_operations_succeed() {
    let folder = folder_with(PASSING);
    let scenario = folder.path().join("scenarios/mine.toml");
    fs::write(&scenario, SCENARIO.replace("crash", "pause")).unwrap();
    assert!(run(&folder, "replay a.toml", 3).contains("in all of these seeds, no `crash` hit a target"));
    assert!(run(&folder, "keep --renew a.toml", 2).contains("no `crash` hit a target"));

    let late = r#"}, { id = 2, at = "3s", client = "c0", op = { write = { key = 0, value = 1 } } }]"#;
    fs::write(
        folder.path().join("a.toml"),
        PASSING.replace("key = 0 } } }]", &format!("key = 0 }} }} {late}")),
    )
    .unwrap();
    fs::write(&scenario, SCENARIO.replace("rate = 5", "rate = 5, mix = { read = 1, write = 0, cas = 0 }"))
        .unwrap();
    assert!(run(&folder, "replay a.toml", 3).contains("no `write` succeeded"));
}

#[test]
fn a_planted_bug_that_now_violates_another_check_is_kept_anew() {
    let folder = folder_with(&read(RELEASES, "32b6899/plans/lock-bug-no-grace-0.toml"));
    run(&folder, "keep --renew a.toml", 0);
    assert!(read(&folder, "a.toml").contains(r#"checks = ["sessions-live"]"#));
    assert!(run(&folder, "run --kept a.toml", 0).contains("1 of 1 as expected"));
}

#[test]
fn a_plan_with_all_checks_gets_further_runs_too() {
    let whole = PASSING.replace("checks = [\"linearizable\"]\n", "").replace(r#"at = "1s""#, r#"at = "2s""#);
    let folder = folder_with(&whole);
    for line in ["replay a.toml", "run --kept a.toml", "keep --renew a.toml"] {
        let output = run(&folder, line, 0);
        assert!(output.contains("nearby runs pass") && output.contains("seeds of its scenario"), "{output}");
    }
    assert!(read(&folder, "a.toml").starts_with("format = 4\n"));

    let folder = folder_with(&whole.replace(r#"scenario = "mine""#, r#"scenario = "gone""#));
    for (line, code) in [("replay a.toml", 3), ("run --kept a.toml", 3), ("keep --renew a.toml", 2)] {
        assert!(run(&folder, line, code).contains("no seeds could run without its scenario"));
    }

    // A read cannot show this bug, but the seeds can.
    let folder = folder_with(&whole.replace("seed = 0", "seed = 0\nbug = \"leader-counts-volatile-self\""));
    assert!(run(&folder, "replay a.toml", 1).contains("of its scenario fails"));
    assert!(run(&folder, "run --kept a.toml", 1).contains("of its scenario fails"));
}

#[cfg(all(target_os = "linux", target_arch = "x86_64"))]
#[test]
fn seeds_run_with_both_copies_of_a_setting() {
    let program = |words: &str| {
        let script = format!("[ -f seen ] && echo {words}; touch seen; sync; sleep 99");
        format!("program.s = {{ nodes = 1, never = ['^bad'], command = ['/bin/sh', '-c', '{script}'] }}\n")
    };
    let write = |folder: &TempDir, in_plan, in_scenario| {
        let plan = PASSING.split_once("faults = ").unwrap().0.replace("raft", "programs");
        let plan = plan.replace("linearizable", "no-forbidden-lines").replace("clients = 1", "clients = 0");
        let plan = format!("{plan}faults = []\noperations = []\nparams.{}", program(in_plan));
        fs::write(folder.path().join("a.toml"), plan).unwrap();
        let scenario = "name = 'mine'\nabout = ''\nsystem = 'programs'\nphases.chaos = '2s'\n";
        let fault = "fault = [{ at = '1500ms', lasts = '100ms', inject.crash.target = 'all' }]\n";
        fs::write(
            folder.path().join("scenarios/mine.toml"),
            [scenario, fault, &program(in_scenario)].concat(),
        )
        .unwrap();
    };
    let folder = folder_with("");
    write(&folder, "bad", "good");
    assert!(run(&folder, "replay a.toml", 1).contains("with the plan's own copy of `program`"));
    write(&folder, "good", "bad");
    assert!(run(&folder, "replay a.toml", 1).contains("run 1 of its scenario fails"));
    run(&folder, "keep --renew a.toml", 0);
    run(&folder, "run --kept a.toml", 1);
}

#[test]
fn a_plan_that_has_only_settings_keeps_them() {
    let folder = tempdir().unwrap();
    run(&folder, "replay regions/bug-complement --seed 0 --set params.years=10 --shrink --save a.toml", 1);
    assert!(read(&folder, "a.toml").contains("years = 10"));
}
