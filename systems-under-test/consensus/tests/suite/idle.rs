//! The behaviour of a cluster without client requests.

use std::sync::Arc;

use stormglass_consensus::RaftKv;
use stormglass_core::prelude::*;
use stormglass_core::trace::Kind;
use stormglass_kernel::Kernel;
use stormglass_plan::engine::{Engine as _, Tracing};
use stormglass_plan::plan::Plan;

/// After the election there are only heartbeats. Logs and memory do not grow.
#[test]
fn an_idle_cluster_writes_nothing() {
    for nodes in 1..=7 {
        let plan = Plan::quiet("raft", Cluster::dense(nodes, 0), Duration::from_secs(120), Seed(1));
        let run = Kernel.run(&RaftKv::default(), &Arc::new(plan), Tracing::On);
        assert_eq!(run.verdicts, []);
        let trace = run.trace.unwrap();
        let activity = trace.records.iter().filter(|record| matches!(record.kind, Kind::Event | Kind::Sync));
        let (early, late): (Vec<_>, Vec<_>) =
            activity.partition(|record| record.at < Time::ZERO + Duration::from_secs(5));
        assert!(early.iter().any(|record| record.text.contains("BecameLeader")), "{nodes} nodes: {early:?}");
        assert!(late.is_empty(), "{nodes} nodes: {late:?}");
    }
}
