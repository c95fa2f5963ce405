//! Minimizing and blame for a system whose runs are costly, and runs that a monitor stops at a limit.

mod store;

use std::sync::atomic::AtomicBool;

use stormglass_availability::Bounds;
use stormglass_core::prelude::*;
use stormglass_explore::blame::Forks;
use stormglass_explore::shrink::{Effort, EndReason, Options, Size};
use stormglass_explore::{Case, Minimized, Registry, audited};
use stormglass_files::Source;
use stormglass_plan::engine::Tracing;
use stormglass_plan::kind::Kind;
use stormglass_plan::nemesis::Nemesis;
use stormglass_plan::plan::Network;
use stormglass_plan::scenario::Scenario;
use stormglass_plan::workload::Kv;
use stormglass_subject::system_under_test::linearizable_kv;

use store::Store;

fn registry() -> Registry {
    Registry::new().with(linearizable_kv::<Store>())
}

fn scenario(defect: &str) -> Scenario {
    let faults = Some(vec![Kind::Crash, Kind::SlowDisk, Kind::Pause, Kind::ClockJump]);
    let scenario =
        Scenario::named("store/storm").about("No write is lost.").system("store").param("defect", defect);
    let scenario = scenario.nodes(1).clients(3).workload(Kv { keys: 4.into(), rate: 30, ..Kv::default() });
    scenario.network(Network::default()).nemesis(Nemesis { faults, ..Nemesis::default() })
}

fn case(scenario: &Scenario) -> Case {
    registry().get("store").unwrap().case(scenario).unwrap()
}

/// The first seeds in which this check does not pass.
fn failing(case: &Case, check: &str, count: usize) -> Vec<Seed> {
    let fails =
        |&seed: &Seed| audited(case, seed).unwrap().verdicts.iter().any(|verdict| verdict.check() == check);
    let seeds: Vec<Seed> = (0..500).map(Seed).filter(fails).take(count).collect();
    assert_eq!(seeds.len(), count);
    seeds
}

fn minimize(case: &Case, seed: Seed, check: &str, jobs: usize) -> Minimized {
    let options = Options { effort: Effort::DEFAULT, jobs, stop: &AtomicBool::new(false), watch: &|_| {} };
    let minimized = case.shrink(seed, check, &options, None).unwrap().unwrap();
    assert_eq!(minimized.report.verdict.check(), check);
    assert_eq!(minimized.moment, None, "blame runs only on request");
    minimized
}

fn saved(file: &str) -> Case {
    registry().get("store").unwrap().saved(&Source::new("plan.toml", file)).unwrap().case
}

#[test]
fn a_lost_write_becomes_a_crash_just_after_its_answer() {
    let case = case(&scenario("early-answer"));
    for seed in failing(&case, "linearizable", 10) {
        let Minimized { change, runs, file, report, ended, .. } = minimize(&case, seed, "linearizable", 1);
        assert!(change.before.operations > 500, "{change}");
        assert!(change.after.operations <= 4 && change.after.faults == 1 && runs < 80, "{runs} runs: {file}");
        assert!(file.contains("after = { answer = ") && ended == EndReason::Minimal, "{file}");
        assert_eq!(saved(&file).run(seed, Tracing::Off).unwrap().digest, report.digest);
    }
}

#[test]
fn a_violated_bound_on_lost_writes_becomes_small() {
    let bounds = Bounds { lost_writes: Some(0), ..Bounds::default() };
    let case = case(&scenario("early-answer").availability(bounds));
    for seed in failing(&case, "availability", 9) {
        let Minimized { change, file, .. } = minimize(&case, seed, "availability", 1);
        assert!(change.after.operations <= 10 && change.after.faults <= 3, "{file}");
    }
}

#[test]
fn violations_without_a_witness_become_small() {
    for (defect, check) in [("exit", "exits"), ("panic", "panic"), ("silence", "recovers")] {
        let case = case(&scenario(defect));
        for seed in failing(&case, check, 3) {
            let Minimized { change, runs, file, .. } = minimize(&case, seed, check, 1);
            let Size { operations, faults, .. } = change.after;
            assert!(operations <= 20 && faults == 1 && runs <= 200, "{runs} runs: {file}");
        }
    }
}

#[test]
fn the_result_does_not_depend_on_the_number_of_jobs() {
    for (defect, check) in [("early-answer", "linearizable"), ("exit", "exits")] {
        let case = case(&scenario(defect));
        for seed in failing(&case, check, 2) {
            let [one, four] = [1, 4].map(|jobs| minimize(&case, seed, check, jobs));
            assert_eq!((one.file, one.runs), (four.file, four.runs));
        }
    }
}

#[test]
fn blame_runs_on_request_and_names_the_trigger() {
    let case = case(&scenario("early-answer"));
    let seed = failing(&case, "linearizable", 1)[0];
    let minimized = saved(&minimize(&case, seed, "linearizable", 1).file);
    let forks = Forks { min: 64, effort: Effort::DEFAULT, jobs: 2, stop: &AtomicBool::new(false) };
    let blame = minimized.blame(seed, "linearizable", &forks).unwrap().unwrap();
    assert!(blame.faults[0].what.contains("the answer to operation"), "{blame:?}");
    assert_eq!(blame.faults[0].without.fails, 0);
    assert!(blame.curve.iter().map(|point| point.runs).sum::<u64>() <= 1_000, "{blame:?}");
}

#[test]
fn a_run_that_stops_at_a_limit_has_no_other_verdict() {
    let case = case(&scenario("loop"));
    for seed in failing(&case, "limits", 3) {
        assert_eq!(audited(&case, seed).unwrap().verdicts, [Verdict::unknown("limits", "n1 loops")]);
    }
}
