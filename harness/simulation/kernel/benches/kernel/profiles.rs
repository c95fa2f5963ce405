//! Raft without faults and with all kinds of faults.

use std::sync::Arc;

use stormglass_consensus::RaftKv;
use stormglass_core::op::kv::KvOp;
use stormglass_core::prelude::*;
use stormglass_plan::nemesis::{Nemesis, Profile};
use stormglass_plan::plan::Plan;
use stormglass_plan::scenario::Scenario;
use stormglass_plan::workload::Kv;

/// The plans of these seeds with a profile of faults.
pub fn plans(profile: Profile, seeds: std::ops::Range<u64>) -> Vec<Arc<Plan>> {
    let scenario = Scenario::named("bench/profiles")
        .about("A benchmark without checks.")
        .system("raft")
        .nodes(5)
        .clients(4)
        .workload(Kv::default())
        .nemesis(Nemesis { profile, ..Nemesis::default() });
    let plan = |seed| stormglass_plan::plan::<KvOp>(&scenario, Seed(seed)).expect("the scenario is valid");
    seeds.map(|seed| Arc::new(plan(seed))).collect()
}

/// Runs all plans. Returns the number of events.
pub fn run(plans: &[Arc<Plan>]) -> u64 {
    use stormglass_plan::engine::{Engine, Tracing};
    let events = |plan| stormglass_kernel::Kernel.run(&RaftKv::default(), plan, Tracing::Off).stats.events;
    plans.iter().map(events).sum()
}
