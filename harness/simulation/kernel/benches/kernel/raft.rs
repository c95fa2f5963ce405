//! Raft with crashes and partitions, the same for the kernel and the bare event loop: five nodes, an operation every five milliseconds, a crash
//! every five seconds, and a partition every seven seconds.

use std::sync::Arc;

use stormglass_consensus::RaftKv;
use stormglass_core::disk::CrashLoss;
use stormglass_core::op::kv::KvOp;
use stormglass_core::prelude::*;
use stormglass_kernel::World;
use stormglass_plan::engine::Tracing;
use stormglass_plan::fault::{Clients, Crash, Direction, Fault, Partition, Target};
use stormglass_plan::plan::{Plan, PlannedFault, PlannedOperation};

pub const NODES: u32 = 5;
/// A client has one operation at a time, which takes about 25 ms. Eight clients can begin an operation every 5 ms.
pub const CLIENTS: u32 = 8;
pub const CRASH_EVERY: Duration = Duration::from_secs(5);
pub const DOWN_FOR: Duration = Duration::from_millis(500);
pub const CUT_EVERY: Duration = Duration::from_secs(7);
pub const CUT_FOR: Duration = Duration::from_secs(2);
pub const UNSYNCED: CrashLoss = CrashLoss::Sectors(Ratio::from_percent(50));

const OPERATION_EVERY: Duration = Duration::from_millis(5);

/// The operations of all clients.
pub fn operations(span: Duration) -> Vec<PlannedOperation> {
    operations_of(CLIENTS, span)
}

fn operations_of(clients: u32, span: Duration) -> Vec<PlannedOperation> {
    let count = span.as_nanos() / OPERATION_EVERY.as_nanos();
    let planned = |id: u64| {
        let key = id % 7;
        let op = if id.is_multiple_of(3) { KvOp::Read { key } } else { KvOp::Write { key, value: id } };
        let client = ClientId((id % u64::from(clients)) as u32);
        PlannedOperation { id, at: Time::ZERO + OPERATION_EVERY * (id + 1), client, op: op.into() }
    };
    (0..count).map(planned).collect()
}

fn storm(span: Duration) -> Vec<PlannedFault> {
    let crash = Fault::Crash(Crash { target: Target::One, after_effects: None, unsynced: UNSYNCED });
    let cut = Fault::Partition(Partition {
        side: Target::Minority,
        direction: Direction::Both,
        clients: Clients::Reach,
    });
    let mut faults = Vec::new();
    for (every, lasts, inject) in [(CRASH_EVERY, DOWN_FOR, crash), (CUT_EVERY, CUT_FOR, cut)] {
        for round in 1..span.as_nanos() / every.as_nanos() {
            let at = Time::ZERO + every * round;
            faults.push(PlannedFault {
                after: None,
                ends_after: None,
                operations: 0,
                id: faults.len() as u64,
                at,
                until: at + lasts,
                inject: inject.clone(),
            });
        }
    }
    faults
}

/// A plan with crashes and partitions.
pub fn stormy(span: Duration, seed: u64) -> Arc<Plan> {
    stormy_for(CLIENTS, span, seed)
}

/// The same plan with another number of clients, which invoke the same operations.
pub fn stormy_for(clients: u32, span: Duration, seed: u64) -> Arc<Plan> {
    let (faults, operations) = (storm(span), operations_of(clients, span));
    Arc::new(Plan { faults, operations, ..crate::plan(NODES, clients, span, seed) })
}

/// Runs a plan in the kernel. Returns the number of events.
pub fn kernel(plan: &Arc<Plan>) -> u64 {
    let mut world = World::new(RaftKv::default(), plan.clone(), Tracing::Off);
    world.run_until(plan.timeline.end);
    std::hint::black_box((world.digest(), world.history().len()));
    world.stats().events
}

/// Runs five nodes without operations. Returns the number of events.
pub fn idle(span: Duration) -> u64 {
    kernel(&Arc::new(crate::plan(NODES, 0, span, 1)))
}

/// The number of successful operations in the kernel, to verify that the bare event loop does the same work.
pub fn completed(plan: &Arc<Plan>) -> usize {
    let mut world = World::new(RaftKv::default(), plan.clone(), Tracing::Off);
    world.run_until(plan.timeline.end);
    world.history().operations().iter().filter(|operation| operation.outcome.ok().is_some()).count()
}
