//! Raft in random storms on every engine: it is correct, and deterministic if the clock is virtual.

use std::sync::Arc;

use stormglass_check::linearizability::linearizable;
use stormglass_check::models::KvModel;
use stormglass_consensus::RaftKv;
use stormglass_core::op::kv::{KvOp, KvRet};
use stormglass_core::prelude::*;
use stormglass_plan::engine::{Engine, Run, Tracing};
use stormglass_plan::fault::{Fault, Target};
use stormglass_plan::nemesis::{Nemesis, Profile};
use stormglass_plan::plan::Plan;
use stormglass_plan::scenario::{Phases, Scenario, TimedFault};
use stormglass_plan::workload::Kv;
use stormglass_tokio::Tokio;

/// Phases that are short except for the chaos.
fn short_phases(chaos: Duration) -> Phases {
    let ms = Duration::from_millis;
    Phases { warm_up: ms(500), chaos, idle: ms(200), settle: ms(1_000), finish: ms(300) }
}

/// A plan that is short enough to run hundreds of times.
fn short_storm(seed: u64) -> Arc<Plan> {
    draw_plan(Profile::Everything, seed, short_phases(Duration::from_secs(1)))
}

/// A plan with time to recover.
fn plan(profile: Profile, seed: u64, chaos: Duration) -> Arc<Plan> {
    draw_plan(profile, seed, Phases { chaos, ..Phases::default() })
}

fn draw_plan(profile: Profile, seed: u64, phases: Phases) -> Arc<Plan> {
    let scenario = Scenario::named("raft/engines")
        .about("The same plan on every engine.")
        .system("raft")
        .nodes(3)
        .clients(3)
        .workload(Kv::default())
        .nemesis(Nemesis { profile, ..Nemesis::default() })
        .phases(phases);
    Arc::new(stormglass_plan::plan::<KvOp>(&scenario, Seed(seed)).unwrap())
}

/// A plan that repeatedly cuts the leader off from the other nodes, but not from clients.
fn isolated_leaders(seed: u64) -> Arc<Plan> {
    let cut = Fault::isolate(Target::Leader);
    let times = TimedFault::at(Duration::from_millis(1500)).lasts(Duration::from_secs(1));
    let scenario = Scenario::named("raft/isolated-leader")
        .about("A leader that is cut off from the majority must not serve reads.")
        .system("raft")
        .nodes(3)
        .clients(4)
        .workload(Kv { keys: 2.into(), ..Kv::default() })
        .phases(Phases { warm_up: Duration::from_secs(1), ..short_phases(Duration::from_secs(8)) })
        .fault(times.repeat(Duration::from_secs(2), 4).inject(cut));
    Arc::new(stormglass_plan::plan::<KvOp>(&scenario, Seed(seed)).unwrap())
}

fn run<E: Engine>(engine: &E, plan: &Arc<Plan>) -> Run<KvOp, KvRet> {
    engine.run(&RaftKv::default(), plan, Tracing::Off)
}

/// The first verdict that is not ok.
fn first_failure(run: &Run<KvOp, KvRet>) -> Option<Verdict> {
    let checked = linearizable(&KvModel, &run.history);
    run.verdicts.iter().cloned().chain([checked]).find(|verdict| !verdict.is_ok())
}

fn successful_operations(run: &Run<KvOp, KvRet>) -> usize {
    run.history.operations().iter().filter(|operation| operation.outcome.ok().is_some()).count()
}

/// Asserts that two runs of each seed are equal, and that neighbouring seeds give different runs.
fn assert_deterministic<E: Engine>(engine: &E) {
    let mut before = None;
    let seeds = std::env::var("STORMGLASS_REPEATED_SEEDS").map_or(40, |text| text.parse().unwrap());
    for seed in 0..seeds {
        let plan = short_storm(seed);
        let (one, other) = (run(engine, &plan), run(engine, &plan));
        assert_eq!(one.history.operations(), other.history.operations(), "seed {seed}");
        assert_eq!((one.digest, one.injected_faults), (other.digest, other.injected_faults), "seed {seed}");
        assert_ne!(before.replace(one.digest), Some(one.digest), "seed {seed}");
    }
}

/// Asserts that Raft is correct in storms.
fn assert_passes_storms<E: Engine>(engine: &E) {
    let (mut crashes, mut successes) = (0, 0);
    for seed in 0..20 {
        let run = run(engine, &plan(Profile::Everything, seed, Duration::from_secs(2)));
        if run.beyond_budget.is_none() {
            assert_eq!(first_failure(&run).map(|verdict| verdict.to_string()), None, "seed {seed}");
        }
        crashes += run.stats.crashes;
        successes += successful_operations(&run);
    }
    assert!(crashes > 10 && successes > 2_000, "{crashes} crashes, {successes} successes");
}

/// Tests for every engine with a virtual clock.
macro_rules! virtual_clock_tests {
    ($name:ident, $engine:expr) => {
        mod $name {
            #[test]
            fn the_same_seed_gives_the_same_history() {
                super::assert_deterministic(&$engine);
            }

            #[test]
            fn raft_passes_storms() {
                super::assert_passes_storms(&$engine);
            }
        }
    };
}

virtual_clock_tests!(on_kernel, stormglass_kernel::Kernel);
virtual_clock_tests!(on_madsim, stormglass_madsim::Madsim);
virtual_clock_tests!(on_madsim_connections, stormglass_madsim::MadsimConnections);
virtual_clock_tests!(on_turmoil, stormglass_turmoil::Turmoil);

/// Raft stays linearizable and available while nodes crash and are cut off.
#[test]
fn raft_passes_on_real_sockets() {
    let runs = [
        plan(Profile::Process, 3, Duration::from_secs(2)),
        plan(Profile::Network, 4, Duration::from_secs(2)),
        isolated_leaders(1),
    ];
    // In parallel, because the runs mostly wait.
    let done: Vec<_> = std::thread::scope(|scope| {
        let started: Vec<_> = runs.iter().map(|plan| scope.spawn(|| run(&Tokio, plan))).collect();
        started.into_iter().map(|run| run.join().unwrap()).collect()
    });
    for run in &done {
        assert_eq!(first_failure(run).map(|verdict| verdict.to_string()), None);
        assert!(successful_operations(run) > 100, "{} answers", successful_operations(run));
    }
    assert!(done.iter().map(|run| run.stats.crashes).sum::<u64>() > 0);
}
