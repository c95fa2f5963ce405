//! A plan with many kinds of faults, for tests that compare whole runs.

use stormglass_core::disk::CrashLoss;
use stormglass_core::prelude::*;
use stormglass_plan::fault::{
    Clients, ClockDrift, ClockJump, Crash, Delay, Direction, Duplicate, FailSync, Fault, Isolate, Loss,
    Partition, Pause, SlowDisk, Target,
};
use stormglass_plan::latency::Latency;
use stormglass_plan::plan::Plan;

use crate::common::{Probe, plan, with_operations};

/// One half.
pub(crate) const HALF: Ratio = Ratio::from_percent(50);

/// A probe with syncs, work and a leader.
pub(crate) fn probe() -> Probe {
    Probe { durable: true, leader: Some(NodeId(2)), work: Duration::from_micros(300), ..Probe::default() }
}

/// Overlapping faults, five nodes and two clients.
pub(crate) fn storm(seed: u64) -> Plan {
    let all = || Target::All;
    let crash = |target, after_effects| {
        Fault::Crash(Crash { target, after_effects, unsynced: CrashLoss::Sectors(HALF) })
    };
    let slow = Latency::Exponential {
        min: Duration::from_millis(1),
        mean: Duration::from_millis(20),
        max: Duration::from_millis(300),
    };
    let faults = [
        (105, 900, Fault::Loss(Loss { rate: Ratio::from_percent(20), from: all(), to: Target::Minority })),
        (205, 800, Fault::Duplicate(Duplicate { rate: HALF, from: Target::One, to: all() })),
        (305, 700, Fault::Delay(Delay { add: slow.clone(), rate: HALF, from: all(), to: all() })),
        (
            405,
            1_300,
            Fault::Partition(Partition {
                side: Target::Majority,
                direction: Direction::In,
                clients: Clients::Cut,
            }),
        ),
        (
            505,
            900,
            Fault::Isolate(Isolate {
                target: Target::Leader,
                direction: Direction::Both,
                clients: Clients::Reach,
            }),
        ),
        (605, 1_000, crash(Target::Random(2), None)),
        (705, 1_200, crash(Target::Follower, Some(2))),
        (805, 1_400, Fault::Pause(Pause { target: Target::Random(2) })),
        (905, 1_500, Fault::Pause(Pause { target: Target::Minority })),
        (1_005, 1_900, Fault::SlowDisk(SlowDisk { target: all(), sync: slow })),
        (1_105, 1_800, Fault::FailSync(FailSync { target: Target::One, rate: HALF })),
        (
            1_205,
            1_900,
            Fault::ClockJump(ClockJump { target: Target::One, by: Skew::behind(Duration::from_secs(3)) }),
        ),
        (
            1_305,
            2_500,
            Fault::ClockDrift(ClockDrift {
                target: Target::Random(2),
                ppm: 200_000,
                clock: Default::default(),
            }),
        ),
        (
            1_405,
            2_500,
            Fault::ClockDrift(ClockDrift {
                target: Target::Random(2),
                ppm: -300_000,
                clock: Default::default(),
            }),
        ),
    ];
    let invocations: Vec<(u64, u32, u32)> =
        (0..60).map(|index| (20 + 30 * index, index as u32 % 2, 1 + index as u32 % 5)).collect();
    Plan { seed: Seed(seed), ..with_operations(2, &invocations, plan(5, faults)) }
}
