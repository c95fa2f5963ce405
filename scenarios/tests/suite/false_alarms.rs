//! Monitors blame no correct system for a crash in the step of an event, or for something that began just before the end of the run.

use std::sync::Arc;

use stormglass::core::random::Seed;
use stormglass::core::verdict::Verdict;
use stormglass::plan::engine::Tracing;
use stormglass::plan::fault::{Fault, Target};
use stormglass::plan::plan::{PlannedFault, Timeline};
use stormglass::prelude::Duration;
use stormglass_cli::exit::ExitStatus;

use crate::drawn::storms;
use crate::support::stormglass;

/// Replays a plan of 8 s on two nodes, in which every message and every sync takes a millisecond. It must pass. Returns the trace.
fn passing_trace(system: &str, seed: u64, rest: &str) -> String {
    let plan = format!(
        r#"format = 4
scenario = "{system}/edge"
system = "{system}"
seed = {seed}
cluster = {{ nodes = ["n1", "n2"], clients = 1 }}
timeline = {{ warm-up = "0s", chaos = "6s", heal = "6s", settle = "6s", end = "8s" }}
network = {{ link = {{ latency = {{ constant = "1ms" }} }} }}
disk = {{ sync = {{ constant = "1ms" }} }}
limits = {{}}
{rest}"#
    );
    let folder = tempfile::tempdir().unwrap();
    let file = folder.path().join("plan.toml");
    std::fs::write(&file, plan).unwrap();
    let (trace, status) = stormglass(&["replay", file.to_str().unwrap(), "--trace"]).unwrap();
    assert_eq!(status, ExitStatus::Ok, "{trace}");
    trace
}

/// n1 is the name server and an endpoint. The query reaches it at 5.002 s, long after its first crash.
#[test]
fn a_name_server_that_crashes_while_it_answers_was_not_down_before() {
    let plan = r#"checks = ["dead-endpoints-leave"]
params = { name-servers = 1, endpoints = 2, resolvers = 1, enactors = 1 }
faults = [
  { id = 1, at = "2s", until = "2.1s", inject = { crash = { target = "n1" } } },
  { id = 2, at = "5001.999ms", until = "5.1s", inject = { crash = { target = "n1", after-effects = 1 } } },
]
operations = [{ id = 1, at = "5s", client = "c0", op = { serve = { work = "1ms" } } }]"#;
    for seed in 0..3 {
        let trace = passing_trace("dns", seed, plan);
        let step: Vec<&str> =
            trace.lines().filter(|line| line.contains("5.002s") && line.contains("n1")).collect();
        for text in ["answers n2: [e0×1, e1×1]", "crash"] {
            assert!(step.iter().any(|line| line.contains(text)), "{text}: {step:#?}");
        }
    }
}

/// The first command is old at the end, and the spare server has never received it.
#[test]
fn a_server_that_is_added_just_before_the_end_need_not_have_caught_up() {
    let plan = r#"checks = ["servers-catch-up"]
params = { spares = 1 }
faults = []
operations = [
  { id = 1, at = "1s", client = "c0", op = { machine = { write = { key = 0, value = 1 } } } },
  { id = 2, at = "7996.5ms", client = "c0", op = { admin = { action = "add", pick = 0 } } },
]"#;
    for seed in 0..3 {
        let trace = passing_trace("multi-paxos-admin", seed, plan);
        assert!(trace.contains("ok add"), "{trace}");
    }
}

/// Each node in turn is cut off until a millisecond before the end.
#[test]
fn a_system_that_had_no_time_to_recover_is_not_blamed() {
    let mut undecided = Vec::new();
    for (system, storm) in storms() {
        let mut plan = system.configure(storm.configuration()).unwrap().draw(&storm, Seed(0)).unwrap();
        let (configured, heal) = (system.configure(plan.configuration()).unwrap(), plan.timeline.settle);
        plan.timeline = Timeline { heal, end: heal + Duration::from_millis(1), ..plan.timeline };
        plan.operations.retain(|operation| operation.at < heal);
        for node in plan.cluster.nodes().to_vec().into_iter().take(4) {
            let inject = Fault::isolate(Target::Nodes(vec![node]));
            let at = plan.timeline.warm_up + Duration::from_millis(500);
            plan.faults = vec![PlannedFault {
                id: 1,
                at,
                until: heal,
                after: None,
                ends_after: None,
                operations: 0,
                inject,
            }];
            for verdict in configured.start(&Arc::new(plan.clone()), Tracing::Off).finish().verdicts {
                assert!(!matches!(verdict, Verdict::Violated(_)), "{}, {node}: {verdict:?}", system.name);
                undecided.push(format!("{verdict:?}"));
            }
        }
    }
    for check in [
        "replicas-catch-up",
        "servers-catch-up",
        "replicas-equal",
        "chain-restored",
        "all-chosen-again",
        "reports-heard",
    ] {
        assert!(
            undecided.iter().any(|it| it.contains(check) && it.contains("must settle")),
            "{check}: {undecided:#?}"
        );
    }
}
