//! Seeds of real programs that share their boot, and failures that are minimized and blamed from copies.

use std::fs;
use std::ops::{ControlFlow, Range};
use std::process::{Command, Stdio};
use std::thread::yield_now;

use stormglass::core::random::CausalId;
use stormglass::core::trace::Kind;
use stormglass::plan::engine::Tracing;
use stormglass::plan::plan::Plan;
use stormglass::prelude::*;
use stormglass_explore::{Case, Sweep};
use stormglass_files::Source;
use stormglass_scenarios::registry;
use tempfile::{TempDir, tempdir};

use crate::installed::{read, run};

/// The nodes log random bytes, and notice a second start. The client answers each operation itself.
const SCENARIO: &str = r#"
name = "programs/boots"
about = "A node starts once."
system = "programs"
checks = ["no-forbidden-lines"]
cluster = { nodes = { min = 1, max = 2 }, clients = 1 }
phases = { chaos = "2s", idle = "0s", settle = "1s", finish = "0s" }
workload.kv = { rate = 10, mix = { read = 0, write = 1, cas = 0 } }
nemesis.faults = ["crash", "pause", "slow-disk"]

[program.node]
command = ["sh", "-c", "test -f began && echo again; touch began; sync; echo up; while od -N4 /dev/urandom; do sleep 1; done"]
ready = "up"

[client]
command = ["sed", "-u", "s/invoke/ok/"]
"#;

fn folder_with(scenario: &str) -> TempDir {
    let folder = tempdir().unwrap();
    fs::write(folder.path().join("boots.toml"), scenario).unwrap();
    folder
}

fn case(scenario: &str) -> Case {
    let scenario = Source::new("boots.toml", scenario).scenario(&["programs"]).unwrap();
    registry().get("programs").unwrap().case(&scenario).unwrap()
}

fn plan(case: &Case, seed: u64) -> Plan {
    std::sync::Arc::unwrap_or_clone(case.start(Seed(seed)).unwrap().0)
}

fn digests(case: &Case, seeds: Range<u64>, jobs: usize) -> Vec<u64> {
    let mut digests = Vec::new();
    let swept = Sweep { seeds, jobs }.run(case, |report| {
        assert!(report.verdict.is_ok(), "{}", report.verdict);
        digests.push(report.digest.0);
        ControlFlow::Continue(())
    });
    swept.map(|()| digests).unwrap()
}

#[test]
#[ignore = "runs many real processes: just servers-test"]
fn the_result_of_a_seed_depends_neither_on_the_jobs_nor_on_the_seeds_beside_it() {
    let case = case(SCENARIO);
    let alone: Vec<u64> = (8..20).map(|seed| case.run(Seed(seed), Tracing::Off).unwrap().digest.0).collect();
    assert!(alone.iter().all(|one| alone.iter().filter(|other| one == *other).count() == 1));
    assert_eq!(digests(&case, 8..20, 1), alone);
    assert_eq!(digests(&case, 11..20, 2), alone[3..]);

    let file = case.file(Seed(13)).unwrap();
    assert!(file.contains("\nboot = { seed = 0, until = \"1s\", "), "{file}");
    let saved = registry().get("programs").unwrap().saved(&Source::new("plan.toml", &file)).unwrap().case;
    assert_eq!(saved.run(Seed(0), Tracing::On).unwrap().digest.0, alone[5]);
}

#[test]
fn the_seeds_of_a_group_share_only_their_warm_up() {
    let case = case(SCENARIO);
    let (first, warm_up) = (plan(&case, 16), Time::ZERO + Duration::from_secs(1));
    let others: Vec<Plan> = (17..31).map(|seed| plan(&case, seed)).collect();
    assert!(first.operations[0].at < warm_up);
    for other in &others {
        let expected = if other.cluster == first.cluster { warm_up } else { Time::ZERO };
        assert_eq!(first.agrees_until(other), expected);
    }
    assert!(others.iter().any(|other| other.cluster != first.cluster));
    assert!(others.iter().any(|other| other.network != first.network));
    assert_ne!(plan(&case, 32).first_seed(), first.first_seed());
    assert_eq!(plan(&case, u64::MAX - 1).first_seed(), Seed(u64::MAX - 15));
}

#[test]
fn each_seed_of_a_scenario_with_fixed_faults_has_its_own_boot() {
    let fault = "[[fault]]\nat = \"1s\"\nlasts = \"1s\"\ninject.pause.target = \"all\"\n";
    let drill = case(&(SCENARIO.replace("nemesis.faults", "# ") + fault));
    assert_eq!([16, 17, 31].map(|seed| plan(&drill, seed).first_seed().0), [16, 17, 31]);
}

/// Stories, pages and triggers follow a message by its id.
#[test]
fn a_message_keeps_its_id_after_the_boot_and_calm_seeds_differ() {
    let calm = SCENARIO.replace("nemesis.faults", "# ").replace("workload.kv", "# ");
    let calm = case(&calm.replace("{ min = 1, max = 2 }", "1"));
    let digests = digests(&calm, 1..3, 1);
    assert_ne!(digests[0], digests[1]);

    let late = SCENARIO.replace("echo up;", "sleep 2; echo up;");
    let records = case(&late).run(Seed(1), Tracing::On).unwrap().trace.unwrap().records;
    let ids = |kind: Kind| records.iter().filter(move |it| it.kind == kind).map(|it| (it.id, it.at));
    assert!(ids(Kind::Deliver).any(|(_, at)| at > Time::ZERO + Duration::from_millis(1_500)));
    let is_sent = |id: CausalId| ids(Kind::Send).any(|(sent, _)| sent == id || sent.child(0) == id);
    assert!(ids(Kind::Deliver).all(|(id, _)| is_sent(id)));
}

#[test]
fn faults_meet_the_first_start_unless_the_scenario_has_its_own_warm_up() {
    let early = plan(&case(SCENARIO), 15);
    assert!(early.boot.is_none() && early.faults[0].at < Time::ZERO + Duration::from_secs(1));
    let calm = plan(&case(&SCENARIO.replace("phases = {", "phases = { warm-up = \"2s\",")), 15);
    assert!(calm.boot.is_some() && calm.faults[0].at >= Time::ZERO + Duration::from_secs(2));
}

#[test]
#[ignore = "runs many real processes: just servers-test"]
fn a_minimized_failure_keeps_only_what_it_needs_and_names_its_fault() {
    let change = "[[change]]\nat = \"1500ms\"\non = \"node\"\nrun = [\"true\"]\n";
    // Unlike a forbidden line, an exit is wrong whatever the scenario writes, so the change is no premise.
    let exits = SCENARIO.replace("echo again", "exit 1").replace("no-forbidden-lines", "keeps-running");
    let folder = folder_with(&(exits + change));
    let found = run(&folder, "run boots.toml --seeds 16 --no-shrink --format json", 1);
    let found: serde_json::Value =
        serde_json::Deserializer::from_str(&found).into_iter().next().unwrap().unwrap();
    let line =
        format!("replay boots.toml --seed {} --shrink --save small.toml", found["failures"][0]["seed"]);
    let story = run(&folder, &line, 1);
    assert!(story.contains("← needed: without it, 0 of 4 runs fail"), "{story}");
    assert!(story.contains("← inevitable from here, without any further fault (4 of 4 runs)"), "{story}");
    let small = read(&folder, "small.toml");
    assert!(small.contains("operations = []") && !small.contains("1500ms"), "{small}");
    assert!(small.contains("\ndisk = { sync = { uniform = { min = \"1ms\", max = \"5ms\" } } }"), "{small}");
    let blame = run(&folder, "blame small.toml", 1);
    assert!(blame.contains(" needed   crash") && blame.contains("8 of 8 runs fail from here on"), "{blame}");
}

#[test]
fn no_process_of_a_copy_outlives_a_killed_harness() {
    let one_process =
        "[program.node]\nnodes = 1\ncommand = [\"sh\", \"-c\", \"while :; do :>/tmp/file; done\"]\n";
    let phases = "phases = { warm-up = \"30ms\", chaos = \"100s\" }";
    let folder = folder_with(&format!(
        "name = \"a/b\"\nabout = \"It runs.\"\nsystem = \"programs\"\n{phases}\n{one_process}"
    ));
    let mut harness = Command::new(env!("CARGO_BIN_EXE_stormglass"));
    harness.args(["run", "boots.toml", "--seeds", "2", "--jobs", "1"]).current_dir(&folder);
    let mut harness = harness.stdout(Stdio::null()).stderr(Stdio::null()).spawn().unwrap();
    let children = |id: u32| -> Vec<String> {
        let threads = fs::read_dir(format!("/proc/{id}/task")).unwrap().flatten();
        let lists = threads.map(|it| fs::read_to_string(it.path().join("children")).unwrap_or_default());
        lists.collect::<String>().split_whitespace().map(str::to_owned).collect()
    };
    // The second process is the copy of the first.
    let programs = loop {
        assert!(harness.try_wait().unwrap().is_none(), "the sweep has made no copy");
        match children(harness.id()) {
            both if both.len() >= 2 => break both,
            _ => yield_now(),
        }
    };
    harness.kill().and_then(|()| harness.wait()).unwrap();
    let runs =
        |id: &String| fs::read_to_string(format!("/proc/{id}/stat")).is_ok_and(|it| !it.contains(") Z "));
    assert!((0..10_000_000).any(|_| !programs.iter().any(runs)), "{programs:?} still run");
}

#[test]
fn a_continued_fleet_refuses_a_changed_program() {
    let folder = folder_with(&SCENARIO.replace("test -f began", ". /project/start.sh; test -f began"));
    fs::write(folder.path().join("start.sh"), "true\n").unwrap();
    let line = "fleet run boots.toml --seeds 2 --task-seeds 16 --out sweep";
    assert!(!run(&folder, line, 0).contains("only later seeds"));
    fs::remove_file(folder.path().join("sweep/results/programs/boots/0-2.json")).unwrap();
    fs::write(folder.path().join("start.sh"), "false\n").unwrap();
    for line in [line, "fleet work sweep 0"] {
        let error = run(&folder, line, 2);
        assert!(error.contains("/project/start.sh had 5 bytes"), "{error}");
    }
    fs::write(folder.path().join("start.sh"), "true\n").unwrap();
    assert!(run(&folder, line, 0).contains("only later seeds"));
}
