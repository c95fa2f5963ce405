//! The messages that a leader needs to bring a follower up to date, on a network that reorders them.

use std::sync::Arc;

use serde::Deserialize as _;
use stormglass_consensus::RaftKv;
use stormglass_core::op::kv::KvOp;
use stormglass_core::prelude::*;
use stormglass_core::trace::{Kind, Record};
use stormglass_kernel::Kernel;
use stormglass_plan::engine::{Engine as _, Tracing};
use stormglass_plan::fault::{Fault, Target};
use stormglass_plan::operation::Op;
use stormglass_plan::plan::{Plan, PlannedFault, PlannedOperation};

const ENTRIES: u64 = 400;
const FOLLOWER: NodeId = NodeId(3);

fn at(millis: u64) -> Time {
    Time::ZERO + Duration::from_millis(millis)
}

/// The follower is cut off while the others commit the entries. Returns what happens to it afterwards.
fn records_after_a_cut(seed: u64) -> Vec<Record> {
    let healed = at(10_000);
    let write = |id| PlannedOperation {
        id,
        at: at(1_000 + id * 10),
        client: ClientId(id as u32 % 4),
        op: Op::from(KvOp::Write { key: 0, value: id }),
    };
    let inject = Fault::isolate(Target::Nodes(vec![FOLLOWER]));
    let mut plan = Plan::quiet("raft", Cluster::dense(3, 4), Duration::from_secs(20), Seed(seed));
    plan.operations = (1..=ENTRIES).map(write).collect();
    plan.faults = vec![PlannedFault {
        id: 1,
        at: at(0),
        until: healed,
        after: None,
        ends_after: None,
        operations: 0,
        inject,
    }];
    plan.params.insert("max-entries-per-append".into(), 1.into());
    plan.params.insert("max-entries-in-flight".into(), 75.into());
    let system = RaftKv::deserialize(plan.params.clone()).unwrap();
    let run = Kernel.run(&system, &Arc::new(plan), Tracing::On);
    assert_eq!(run.verdicts, []);
    let records = run.trace.unwrap().records.into_iter();
    records.filter(|record| record.at >= healed && record.address == Some(FOLLOWER.into())).collect()
}

#[test]
fn a_follower_catches_up_with_a_few_messages_for_each_entry() {
    for seed in 0..5 {
        let records = records_after_a_cut(seed);
        let mut applied = records.iter().filter(|record| record.text.starts_with("Applied"));
        let done = applied.nth(ENTRIES as usize).unwrap().at;
        let messages =
            records.iter().filter(|record| record.kind == Kind::Deliver && record.at <= done).count();
        assert!(messages as u64 <= 8 * ENTRIES, "seed {seed}: {messages} messages");
        // One entry in each round trip of 11 ms would take 4.4 s.
        assert!(done < at(13_000), "seed {seed}: {done}");
    }
}
