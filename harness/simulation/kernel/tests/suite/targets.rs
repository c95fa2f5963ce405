//! The targets of faults: they are chosen when the fault begins, and the trace names them.
use std::collections::BTreeSet;

use crate::common::{Probe, ms, nodes, plan, run, run_traced};
use stormglass_core::disk::CrashLoss;
use stormglass_core::prelude::*;
use stormglass_core::trace::Kind;
use stormglass_plan::engine::Tracing;
use stormglass_plan::fault::{Crash, Fault, Pause, Target};
use stormglass_plan::plan::Plan;

/// The indexes of the nodes that a pause with this target affects. There are five nodes, and n3 is the leader.
fn paused_nodes(target: &Target, seed: u64) -> Vec<usize> {
    let probe = Probe { leader: Some(NodeId(3)), ..Probe::default() };
    let fault = Fault::Pause(Pause { target: target.clone() });
    let seen = run(&probe, Plan { seed: Seed(seed), ..plan(5, [(505, 1_005, fault)]) });
    let paused = seen.affected(0);
    for node in 0..5 {
        let ticks = seen.ticks(node as u32 + 1, 515, 1_005);
        assert_eq!(
            ticks == 0,
            paused.contains(&node),
            "{target} paused {paused:?}, n{} ticked {ticks} times",
            node + 1
        );
    }
    paused
}

/// Each target means the right number and kind of nodes.
#[test]
fn every_target_means_the_right_nodes() {
    assert_eq!(paused_nodes(&Target::All, 1), [0, 1, 2, 3, 4]);
    assert_eq!(paused_nodes(&Target::Leader, 1), [2]);
    assert_eq!(paused_nodes(&Target::Role("leader".to_owned()), 1), [2]);
    assert_eq!(paused_nodes(&Target::Role("follower".to_owned()), 1), [0, 1, 3, 4]);
    assert_eq!(paused_nodes(&Target::Role("witness".to_owned()), 1), [0; 0]);
    assert_eq!(paused_nodes(&nodes(&[5, 2]), 1), [1, 4]);
    for seed in 0..20 {
        assert_eq!(paused_nodes(&Target::One, seed).len(), 1);
        assert_eq!(paused_nodes(&Target::Minority, seed).len(), 2);
        assert_eq!(paused_nodes(&Target::Majority, seed).len(), 3);
        assert_eq!(paused_nodes(&Target::Random(4), seed).len(), 4);
        assert_eq!(paused_nodes(&Target::AllButOne, seed).len(), 4);
        assert!(!paused_nodes(&Target::Follower, seed).contains(&2));
    }
}

/// With enough seeds, a random target affects every node.
#[test]
fn a_random_target_can_affect_every_node() {
    for target in [Target::One, Target::Minority, Target::Majority, Target::Random(2), Target::AllButOne] {
        let paused: BTreeSet<usize> = (0..40).flat_map(|seed| paused_nodes(&target, seed)).collect();
        assert_eq!(paused.len(), 5, "{target}");
    }
}

/// A target is chosen when its fault begins: a node that is down is not the leader, and random targets prefer nodes that are up.
#[test]
fn a_target_is_chosen_when_its_fault_begins() {
    let crash = |target| Fault::Crash(Crash { target, after_effects: None, unsynced: CrashLoss::Nothing });
    let probe = Probe { leader: Some(NodeId(3)), ..Probe::default() };
    let faults = [
        (505, 2_000, crash(nodes(&[3]))),
        (605, 2_000, Fault::Pause(Pause { target: Target::Leader })),
        (705, 2_000, crash(Target::Random(4))),
    ];
    let seen = run(&probe, plan(5, faults));
    assert_eq!(seen.affected(1), [0; 0], "there is no leader");
    assert_eq!(seen.affected(2), [0, 1, 3, 4], "the fifth node is already down");
    assert_eq!(seen.run.stats.crashes, 5);
}

/// A fault on the next leader begins when a node becomes leader, and lasts as long as planned. If there is no new leader before the heal
/// phase, it does not begin.
#[test]
fn a_fault_on_the_next_leader_waits_for_it() {
    let crash = |target| Fault::Crash(Crash { target, after_effects: None, unsynced: CrashLoss::Nothing });
    let pause = || Fault::Pause(Pause { target: Target::NextLeader });
    let probe = Probe { leader: Some(NodeId(3)), ..Probe::default() };
    // n3 is the leader from the beginning, and becomes leader again when it restarts at 1,005 ms.
    let seen = run(&probe, plan(5, [(505, 1_005, crash(nodes(&[3]))), (705, 805, pause())]));
    let injected = seen.run.injected_faults.iter().find(|injected| injected.fault == 1).unwrap();
    assert_eq!((injected.at, injected.until, &injected.on[..]), (ms(1_005), Some(ms(1_105)), &[2][..]));
    assert_eq!((seen.ticks(3, 1_006, 1_105), seen.ticks(1, 1_005, 1_105)), (0, 10));
    let seen = run(&probe, plan(5, [(705, 805, pause())]));
    assert!(seen.run.injected_faults.is_empty(), "{:?}", seen.run.injected_faults);
}

/// The trace names the fault and the affected nodes.
#[test]
fn the_trace_names_the_affected_nodes() {
    let probe = Probe { leader: Some(NodeId(3)), ..Probe::default() };
    let fault = Fault::Pause(Pause { target: Target::Leader });
    let seen = run_traced(&probe, plan(5, [(505, 1_005, fault)]), Tracing::On);
    let trace = seen.run.trace.unwrap();
    let faults: Vec<&str> = trace
        .records
        .iter()
        .filter(|record| record.kind == Kind::Fault)
        .map(|record| &record.text[..])
        .collect();
    assert_eq!(faults, ["pause begins on n3 (leader)", "pause ends"]);
}
