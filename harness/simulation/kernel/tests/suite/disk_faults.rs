//! The rarer faults of disks have an effect, and only while they are active.
use crate::common::{Note, Observed, Probe, nodes, plan, run};
use stormglass_core::disk::CrashLoss;
use stormglass_core::prelude::*;
use stormglass_plan::fault::{
    BitRot, Crash, FailSyncOnce, Fault, FullDisk, LyingSync, MisdirectedWrite, ReadError, ReorderSyncs,
    StallDisk,
};
use stormglass_plan::plan::Plan;
use stormglass_plan::scenario::Budget;

const ALL: Ratio = Ratio::ONE;

fn verifying_probe() -> Probe {
    Probe { durable: true, verifies: true, silent: true, ..Probe::default() }
}

fn run_with(faults: impl IntoIterator<Item = (u64, u64, Fault)>) -> Observed {
    run(&verifying_probe(), Plan { budget: Budget::Unlimited, ..plan(2, faults) })
}

fn power_loss() -> Fault {
    Fault::Crash(Crash { target: nodes(&[1, 2]), after_effects: None, unsynced: CrashLoss::Everything })
}

/// Stalled syncs complete when the fault ends, and not before.
#[test]
fn a_stalled_disk_completes_nothing() {
    let seen = run_with([(505, 1_005, Fault::StallDisk(StallDisk { target: nodes(&[1]) }))]);
    let synced = |node, from, until| {
        seen.of(node, from, until).iter().filter(|note| matches!(note, Note::Synced { .. })).count()
    };
    assert_eq!(synced(1, 506, 1_005), 0);
    assert!(synced(1, 1_005, 1_006) >= 49);
    assert!(synced(2, 506, 1_005) >= 49);
    assert!(seen.effect(0).syncs >= 49);
}

/// All syncs complete, but in a different order.
#[test]
fn reordered_syncs_overtake_each_other() {
    let within = Duration::from_millis(100);
    let seen = run_with([(505, 1_005, Fault::ReorderSyncs(ReorderSyncs { target: nodes(&[1]), within }))]);
    let kept = |node| -> Vec<u64> {
        let kept = seen.of(node, 0, 1_900).into_iter().filter_map(|note| match note {
            Note::Kept { tick } => Some(tick),
            _ => None,
        });
        kept.collect()
    };
    assert!(kept(2).is_sorted() && !kept(1).is_sorted());
    let mut sorted = kept(1);
    sorted.sort_unstable();
    assert_eq!(sorted, kept(2));
    assert!((49..=51).contains(&seen.effect(0).syncs));
}

/// Only the given number of syncs fail. The next one succeeds although the fault is still active.
#[test]
fn the_next_syncs_fail_and_later_syncs_succeed() {
    let seen = run_with([(505, 1_005, Fault::FailSyncOnce(FailSyncOnce { target: nodes(&[1]), times: 2 }))]);
    let failed = seen.when(1, |note| matches!(note, Note::Synced { failed: true }));
    assert!(failed.len() == 2 && failed.iter().all(|&at| at < 540), "{failed:?}");
    assert_eq!(seen.effect(0).syncs, 2);
    assert!(seen.when(2, |note| matches!(note, Note::Synced { failed: true })).is_empty());
}

/// A lying disk reports success, but a power loss destroys the data.
#[test]
fn a_lying_disk_makes_nothing_durable() {
    let seen = run_with([
        (505, 1_005, Fault::LyingSync(LyingSync { target: nodes(&[1]), rate: ALL })),
        (905, 1_005, power_loss()),
    ]);
    assert!(seen.when(1, |note| matches!(note, Note::Synced { failed: true })).is_empty());
    let kept = |node| {
        seen.of(node, 905, 906).iter().find_map(|note| match note {
            Note::Crashed { records } => Some(*records),
            _ => None,
        })
    };
    assert!(kept(1).is_some_and(|kept| (48..=51).contains(&kept)), "{:?}", kept(1));
    assert!(kept(2).is_some_and(|kept| kept >= 88), "{:?}", kept(2));
    assert!(seen.effect(0).syncs >= 38);
}

fn damaged(seen: &Observed, node: u32) -> Vec<u64> {
    seen.when(node, |note| matches!(note, Note::Damaged { .. }))
}

/// A node reads flipped bits after a power loss, because the page cache is then empty. Other disks are not affected.
#[test]
fn flipped_bits_are_read_after_a_restart() {
    let seen = run_with([
        (505, 505, Fault::BitRot(BitRot { target: nodes(&[1]), bits: 2 })),
        (905, 1_005, power_loss()),
    ]);
    assert_eq!(damaged(&seen, 1).first(), Some(&1_005));
    assert!(damaged(&seen, 2).is_empty());
    assert_eq!(seen.effect(0).bytes, 2);
}

/// A misdirected write leaves a hole in the file. A node reads it after a power loss, because the page cache is then empty.
#[test]
fn misdirected_writes_leave_holes() {
    let seen = run_with([
        (
            505,
            1_005,
            Fault::MisdirectedWrite(MisdirectedWrite { target: nodes(&[1]), rate: Ratio::from_percent(20) }),
        ),
        (905, 1_005, power_loss()),
    ]);
    assert_eq!(damaged(&seen, 1).first(), Some(&1_005));
    assert!(damaged(&seen, 2).is_empty());
    assert!((1..30).contains(&seen.effect(0).accesses), "{:?}", seen.effect(0));
}

/// The given share of reads fails while the fault is active.
#[test]
fn reads_fail_while_the_fault_is_active() {
    let seen = run_with([(
        505,
        1_005,
        Fault::ReadError(ReadError { target: nodes(&[1]), rate: Ratio::from_percent(50) }),
    )]);
    let failed = seen.when(1, |note| *note == Note::Unreadable);
    assert!(
        (10..=40).contains(&failed.len()) && failed.iter().all(|at| (505..1_005).contains(at)),
        "{failed:?}"
    );
    assert_eq!(seen.effect(0).accesses, failed.len() as u64);
    assert!(seen.when(2, |note| *note == Note::Unreadable).is_empty());
}

/// A full disk rejects writes that would grow a file, until the fault ends.
#[test]
fn a_full_disk_rejects_writes_that_grow_a_file() {
    let seen = run_with([(505, 1_005, Fault::FullDisk(FullDisk { target: nodes(&[1]) }))]);
    let refused = seen.when(1, |note| *note == Note::Refused);
    assert!(refused.len() == 50 && refused.iter().all(|at| (505..1_005).contains(at)), "{refused:?}");
    assert_eq!(seen.effect(0).accesses, 50);
    assert!(seen.when(2, |note| *note == Note::Refused).is_empty());
}
