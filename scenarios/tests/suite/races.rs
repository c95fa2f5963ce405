//! Breakpoints in real programs: the races that preemption finds, and the code that a sweep reaches.

use std::fs;
use std::path::Path;
use std::process::Command;

use serde_json::{Value, json};
use tempfile::{TempDir, tempdir};

use crate::installed::{read, run};

/// A folder with the storm, and with one of the programs as `store`.
fn built(source: &str) -> TempDir {
    built_with(source, &[])
}

fn built_with(source: &str, flags: &[&str]) -> TempDir {
    let sources = Path::new(env!("CARGO_MANIFEST_DIR")).join("../harness/programs/system/tests/races");
    let folder = tempdir().unwrap();
    fs::copy(sources.join("storm.toml"), folder.path().join("storm.toml")).unwrap();
    let words: &[&str] = match source.rsplit('.').next().unwrap() {
        "c" => &["cc", "-O2", "-fno-inline", "-pthread"],
        "rs" => &["rustc", "-O", "--edition=2024"],
        _ => &["go", "build"],
    };
    let mut compiler = Command::new(words[0]);
    compiler
        .args(&words[1..])
        .args(flags)
        .arg("-o")
        .arg(folder.path().join("store"))
        .arg(sources.join(source));
    assert!(compiler.status().unwrap().success());
    folder
}

const RACY: &str = "--set program.store.command=['./store','racy']";
const SHORT: &str = "--set phases={chaos='1s',idle='0s',settle='0s',finish='200ms'}";

fn report(folder: &TempDir, line: &str, code: i32) -> Value {
    let output = run(folder, &format!("{line} --no-shrink --format json"), code);
    serde_json::from_str(output.lines().find(|line| line.starts_with('{')).expect(&output)).unwrap()
}

#[test]
fn only_preemption_finds_a_lost_update_without_a_call() {
    let folder = built("store.c");
    let sweep = |version: &str, inject: &str, code| {
        let fault =
            format!("--set fault=[{{at='1s',inject.{inject}}}] --set nemesis={{faults=['clock-drift']}}");
        report(&folder, &format!("run storm.toml --seeds 4 {SHORT} {fault} {version}"), code)
    };
    let preempt = "preempt={target='all',hold='40ms'}";
    assert_eq!(sweep(RACY, preempt, 1)["failures"][0]["check"], "linearizable");
    assert!(sweep("-j 2", preempt, 0)["more-effects"]["preempt"][1]["inputs"].as_u64().unwrap() > 20);
    sweep(RACY, "slow={target='all',step='5ms'}", 0);
}

#[test]
fn without_unwind_tables_symbols_give_the_places_or_the_sweep_warns() {
    let fault = "--set fault=[{at='1s',inject.preempt={target='all',hold='40ms'}}] --set nemesis={faults=['clock-drift']}";
    let (line, flag) =
        (format!("run storm.toml --no-shrink {SHORT} {fault}"), "-fno-asynchronous-unwind-tables");
    let text = run(&built_with("store.c", &[flag]), &format!("{line} --seeds 4 {RACY}"), 1);
    assert!(!text.contains("misses most code"), "{text}");
    let text = run(&built_with("store.c", &[flag, "-s"]), &format!("{line} --seeds 1 --details"), 0);
    assert!(text.contains("misses most code of store") && !text.contains("functions of store"), "{text}");
}

#[test]
fn a_minimized_plan_names_a_place_that_has_moved_and_a_check_that_it_leaves_out() {
    let folder = built("store.c");
    let fault = "--set fault=[{at='1s',inject.preempt={target='all',place=1}}] --set nemesis={faults=['clock-drift']}";
    let exits = "--set program.other={nodes=1,command=['timeout','1.5','/project/store']} --set client.to='store' --set checks=['linearizable']";
    run(&folder, &format!("explain storm.toml --seed 0 {SHORT} {fault} {exits} --save plan.toml"), 0);
    fs::write(folder.path().join("plan.toml"), format!("expect = 'ok'\n{}", read(&folder, "plan.toml")))
        .unwrap();
    let text = run(&folder, "replay plan.toml", 0);
    for words in ["every check that is turned on", "the race was not tested", "leave out keeps-running"] {
        assert!(text.contains(words), "{text}");
    }
}

#[test]
fn final_reads_have_time_on_a_slow_network_with_many_keys() {
    let folder = built("store.c");
    let page = |more| {
        run(
            &folder,
            &format!(
                "explain storm.toml --seed 29 --set nemesis.shapes=['spread','dense','long','lasting'] --set {more}"
            ),
            0,
        )
    };
    // From 29 s on, a client reads 13 keys, and a message takes up to 60 ms.
    assert!(page("workload.kv={mix.cas=0}").contains("finish to 32.120s"));
    assert!(page("workload.kv.keys=2").contains("finish to 30.000s"));
}

#[test]
#[ignore = "needs Go, and runs many real processes: just races-test"]
fn the_general_storm_finds_and_explains_a_lost_update_in_three_languages() {
    for (source, function) in [("store.c", "in put"), ("store.rs", "store::"), ("store.go", "in main.put")] {
        let folder = built(source);
        let found = run(&folder, &format!("run storm.toml --seeds 200 --set expect='violated' {RACY}"), 0);
        let seed = found.split("--seed ").nth(1).unwrap().split_whitespace().next().unwrap();
        let story = run(&folder, &format!("replay storm.toml --seed {seed} {RACY} --shrink"), 1);
        assert!(story.lines().any(|line| line.contains("preempted") && line.contains(function)), "{story}");
    }
}

/// It needs a first write, two that race, and a read. A race that also needs luck at a system call stays larger.
#[test]
#[ignore = "runs many real processes: just races-test"]
fn the_general_storm_has_a_race_that_is_minimized_to_one_place() {
    let folder = built("store.c");
    let report = report(&folder, &format!("run storm.toml --seeds 20 {RACY}"), 1);
    let mut seeds =
        report["kinds"].as_array().unwrap().iter().flat_map(|kind| kind["first"].as_array().unwrap());
    assert!(seeds.any(|seed| {
        run(&folder, &format!("replay storm.toml --seed {seed} {RACY} --shrink --save small.toml"), 1);
        let plan: toml::Table = read(&folder, "small.toml").parse().unwrap();
        let [faults, operations] = ["faults", "operations"].map(|list| plan[list].as_array().unwrap());
        (faults.len(), operations.len()) == (1, 4) && faults[0]["inject"]["preempt"].get("place").is_some()
    }));
}

#[test]
#[ignore = "needs Go, and takes a quarter of an hour: just races-test"]
fn the_correct_versions_pass() {
    for source in ["store.c", "store.rs", "store.go"] {
        run(&built(source), "run storm.toml --seeds 500", 0);
    }
}

const EDGES: &str = "name = 'edges'\nabout = 'It runs.'\nsystem = 'programs'
phases = { warm-up = '999ms', chaos = '1s', idle = '0s', settle = '0s', finish = '1s' }
[program.a]\nnodes = 2\ncommand = ['./store']\nready = 'up'\nassertions = true\n";

#[test]
fn a_sweep_counts_the_functions_and_edges_that_it_reaches() {
    let folder = built("edges.c");
    fs::write(folder.path().join("edges.toml"), EDGES).unwrap();
    let code = report(&folder, "run edges.toml --seeds 2", 3)["code"].clone();
    let of = |name: &str| {
        let row = code.as_array().unwrap().iter().find(|row| row["of"] == name).expect(name);
        ["reached", "total", "by-one-run"].map(|field| row[field].as_u64().unwrap())
    };
    assert_eq!((of("edges of go-app"), of("edges of store")), ([3, 10, 0], [2, 40, 0]));
    // Another node calls one more function.
    let [reached, total, _] = of("functions of store");
    let both = "--set program.b={nodes=1,command=['./store','x'],assertions=true}";
    let with_both = report(&folder, &format!("run edges.toml --seeds 1 {both}"), 3);
    let row =
        with_both["code"].as_array().unwrap().iter().find(|row| row["of"] == "functions of store").cloned();
    assert_eq!(row.map(|row| json!([row["reached"], row["total"]])), Some(json!([reached + 1, total])));
}

#[test]
fn counting_functions_does_not_change_a_run() {
    let folder = built("store.c");
    let trace = |more: &str| {
        let output = run(&folder, &format!("replay storm.toml --seed 4 --trace {SHORT} {more}"), 0);
        Vec::from_iter(output.lines().filter(|line| !line.contains("storm.toml")).map(str::to_owned))
    };
    let counted = trace("--set program.store.coverage=true");
    assert!(counted.len() > 500 && counted == trace("--set program.store.coverage=false"));
    let off =
        report(&folder, &format!("run storm.toml --seeds 1 {SHORT} --set program.store.coverage=false"), 0);
    assert_eq!(off.get("code"), None);
}
