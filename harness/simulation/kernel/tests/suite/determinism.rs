//! The same plan gives the same run, also if it is traced or copied. Without one of its faults, only the consequences of this fault change.
use std::sync::Arc;

use crate::common::{Note, Probe, ms, nodes, plan, run, run_traced};
use crate::storm::{HALF, probe, storm};
use stormglass_core::disk::CrashLoss;
use stormglass_core::prelude::*;
use stormglass_kernel::{MonitoredRun, World};
use stormglass_plan::engine::Tracing;
use stormglass_plan::fault::{Crash, Fault, Loss, Pause, ReorderSyncs};

/// Two runs of the same plan are equal: digest, counts, history, and trace.
#[test]
fn the_same_plan_gives_the_same_run() {
    for seed in 0..5 {
        let [one, two] = [1, 2].map(|_| run_traced(&probe(), storm(seed), Tracing::On));
        assert_eq!(one.run.trace.unwrap().first_difference(&two.run.trace.unwrap()), None);
        assert_eq!((one.run.digest, one.run.stats), (two.run.digest, two.run.stats));
        assert_eq!(one.run.history, two.run.history);
        assert_eq!((one.run.injected_faults, one.notes), (two.run.injected_faults, two.notes));
    }
}

/// Another seed gives another run.
#[test]
fn another_seed_gives_another_run() {
    assert_ne!(run(&probe(), storm(1)).run.digest, run(&probe(), storm(2)).run.digest);
}

/// Tracing does not change a run.
#[test]
fn tracing_does_not_change_a_run() {
    for seed in 0..5 {
        let [on, off] = [Tracing::On, Tracing::Off].map(|tracing| run_traced(&probe(), storm(seed), tracing));
        assert_eq!((on.run.digest, on.run.stats, on.notes), (off.run.digest, off.run.stats, off.notes));
        assert!(off.run.trace.is_none());
    }
}

/// A copy of a world continues like the original, at any time.
#[test]
fn a_copy_continues_like_the_original() {
    let end = ms(3_000);
    let mut world = World::new(probe(), Arc::new(storm(3)), Tracing::Off);
    let mut copies: Vec<World<Probe>> = Vec::new();
    for tenth in 1..=30 {
        copies.push(world.clone());
        for world in copies.iter_mut().chain([&mut world]) {
            world.run_until(ms(100 * tenth));
        }
        assert!(copies.iter().all(|copy| copy.digest() == world.digest()), "at {}", world.now());
    }
    let mut uncopied = World::new(probe(), Arc::new(storm(3)), Tracing::Off);
    while uncopied.step(end) {}
    for copy in copies {
        assert_eq!((copy.digest(), copy.history()), (uncopied.digest(), uncopied.history()));
    }
}

/// A run without one of its faults is the same until this fault begins.
#[test]
fn a_run_is_the_same_until_the_first_different_fault() {
    let whole = run_traced(&probe(), storm(4), Tracing::On).run.trace.unwrap();
    for index in 0..storm(4).faults.len() {
        let mut less = storm(4);
        let begun = less.faults.remove(index).at;
        let trace = run_traced(&probe(), less, Tracing::On).run.trace.unwrap();
        let (Some(ours), Some(theirs)) = whole.first_difference(&trace).unwrap() else {
            panic!("one trace is a prefix of the other")
        };
        assert!(ours.at >= begun && theirs.at >= begun, "fault {index}: {ours}, but {theirs}");
    }
}

/// A forked run differs from the original only after the fork. Forks with the same salt are equal.
#[test]
fn a_fork_changes_only_later_events() {
    let forked = |after: u64, salt: u64| {
        let plan = Arc::new(storm(4));
        let mut monitored_run = MonitoredRun::new(&probe(), &plan, Tracing::On);
        monitored_run.run_until(ms(after));
        monitored_run.world_mut().fork(salt);
        monitored_run.finish().trace.unwrap()
    };
    let whole = run_traced(&probe(), storm(4), Tracing::On).run.trace.unwrap();
    for after in [0, 450, 1_500, 2_900] {
        let [one, same, other] = [1, 1, 2].map(|salt| forked(after, salt));
        assert_eq!(one.first_difference(&same), None);
        for (ours, theirs) in [(&whole, &one), (&one, &other)] {
            let (Some(ours), Some(theirs)) = ours.first_difference(theirs).unwrap() else {
                panic!("one trace is a prefix of the other")
            };
            assert!(ours.at > ms(after) && theirs.at > ms(after), "{after} ms: {ours}, but {theirs}");
        }
    }
    assert_eq!(whole.first_difference(&forked(3_000, 1)), None);
}

/// The random choices of a fault do not change if an earlier fault is removed from the plan.
#[test]
fn a_fault_makes_the_same_choices_without_an_earlier_fault() {
    let pause = Fault::Pause(Pause { target: nodes(&[1]) });
    let loss = Fault::Loss(Loss { rate: HALF, from: nodes(&[2]), to: nodes(&[3]) });
    let reorder =
        Fault::ReorderSyncs(ReorderSyncs { target: nodes(&[4]), within: Duration::from_millis(40) });
    let whole = plan(4, [(105, 200, pause), (405, 1_200, loss), (405, 1_200, reorder)]);
    let mut less = whole.clone();
    less.faults.remove(0);
    let idle = Probe { durable: true, ..Probe::default() };
    let [with, without] = [whole, less].map(|plan| run(&idle, plan));
    assert_eq!(with.pings(2, 3, 250, 3_000), without.pings(2, 3, 250, 3_000));
    assert!(with.effect(1).dropped > 5 && with.effect(1).dropped == without.effect(0).dropped);
    let synced = |note: &Note| matches!(note, Note::Synced { .. });
    assert_eq!(with.when(4, synced), without.when(4, synced));
}

/// If a fault is removed, only its consequences change. Here, all pings between other nodes arrive at the same times.
#[test]
fn without_a_fault_only_its_consequences_change() {
    let faults = |count| {
        let crash =
            Fault::Crash(Crash { target: nodes(&[1]), after_effects: None, unsynced: CrashLoss::Everything });
        let loss = Fault::Loss(Loss { rate: HALF, from: nodes(&[2]), to: nodes(&[3]) });
        [(405, 1_200, loss), (505, 1_005, crash)].into_iter().take(count)
    };
    let [with, without] = [2, 1].map(|count| run(&Probe::default(), plan(4, faults(count))));
    let mut lost = 0;
    for from in 2..=4 {
        for to in (2..=4).filter(|&to| to != from) {
            let [ours, theirs] = [&with, &without].map(|seen| seen.pings(from, to, 0, 3_000));
            assert_eq!(ours, theirs, "n{from} to n{to}");
            lost += 299 - ours.len();
        }
    }
    assert!(lost > 20, "the other fault loses the same messages");
    assert_ne!(with.pings(1, 2, 0, 3_000), without.pings(1, 2, 0, 3_000));
}

/// Old replay commands must still show the same run. If this test fails because of an intended change of the kernel, mention it in the
/// changelog.
#[test]
fn digests_are_stable_between_versions() {
    let digests = [0, 1, 2].map(|seed| run(&probe(), storm(seed)).run.digest.to_string());

    assert_eq!(digests, ["4f708fbd65b24c01", "e63889085d79bc7e", "7bc790a582a94579"]);
}
