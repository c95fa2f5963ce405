//! Faults of disks, and the effect of crashes on unsynced data.
use crate::common::{Note, Observed, Probe, ms, nodes, plan, run};
use stormglass_core::disk::CrashLoss;
use stormglass_core::prelude::*;
use stormglass_plan::fault::{Crash, FailSync, Fault, SlowDisk};
use stormglass_plan::latency::Latency;
use stormglass_plan::plan::{Disks, Plan};

fn durable() -> Probe {
    Probe { durable: true, silent: true, ..Probe::default() }
}

fn constant(millis: u64) -> Latency {
    Latency::Constant(Duration::from_millis(millis))
}

fn syncing_in(millis: u64) -> Disks {
    Disks { sync: constant(millis), ..Disks::default() }
}

fn crash(unsynced: CrashLoss) -> Fault {
    Fault::Crash(Crash { target: nodes(&[1]), after_effects: None, unsynced })
}

/// A plan in which only the first sync completes, which is that of the directory.
fn never_synced(faults: Vec<(u64, u64, Fault)>) -> Plan {
    let slow =
        Fault::SlowDisk(SlowDisk { target: nodes(&[1]), sync: Latency::Constant(Duration::from_secs(60)) });
    plan(1, [vec![(9, 2_500, slow)], faults].concat())
}

fn kept_by_the_crash(seen: &Observed) -> u64 {
    let crash = seen.notes.iter().find_map(|noted| match noted.note {
        Note::Crashed { records } => Some(records),
        _ => None,
    });
    crash.unwrap()
}

/// Unsynced data survives if only the process dies. After a power loss, none of it or a part of it is left.
#[test]
fn a_crash_loses_the_given_part_of_unsynced_data() {
    let kept = |unsynced| {
        let seen = run(&durable(), never_synced(vec![(1_005, 1_100, crash(unsynced))]));
        (kept_by_the_crash(&seen), seen.run.stats.bytes_lost)
    };
    assert_eq!(kept(CrashLoss::Nothing), (100, 0));
    assert_eq!(kept(CrashLoss::Everything), (0, 800));
    // The hundred records are in two sectors. Each of them was written back at some time, or not at all.
    let (records, bytes_lost) = kept(CrashLoss::Sectors(Ratio::from_percent(50)));
    assert!(records > 0 && bytes_lost > 0, "{records} records, {bytes_lost} bytes lost");
    assert_eq!(records + bytes_lost / 8, 100);
}

/// Syncs that start while the fault is active take the given time.
#[test]
fn a_slow_disk_completes_syncs_late() {
    let slow = Fault::SlowDisk(SlowDisk { target: nodes(&[1]), sync: constant(100) });
    let seen = run(&durable(), Plan { disk: syncing_in(2), ..plan(2, [(505, 1_005, slow)]) });
    let synced = |node, from, until| {
        seen.of(node, from, until).iter().filter(|note| matches!(note, Note::Synced { .. })).count()
    };
    assert_eq!(synced(1, 0, 505), 1 + 50, "the sync of the directory, and one for each tick");
    assert_eq!(synced(1, 505, 605), 0);
    assert_eq!(synced(1, 605, 1_005), 40);
    assert_eq!(synced(1, 1_005, 1_505), 50 + 10, "the fast syncs and the last slow ones");
    assert_eq!(synced(2, 505, 1_005), 50);
}

/// A page holds 64 records, and the syncs of the records 50 to 99 fail. Record 100 makes the second page dirty again. The first page
/// stays as the last failed sync that wrote it has left it.
#[test]
fn a_failed_sync_may_keep_its_page_and_a_later_write_repairs_it() {
    let kept = |seed| {
        let fail = Fault::FailSync(FailSync { target: nodes(&[1]), rate: Ratio::ONE });
        let faults = [(505, 1_005, fail), (1_505, 1_600, crash(CrashLoss::Everything))];
        kept_by_the_crash(&run(&durable(), Plan { disk: syncing_in(2), seed: Seed(seed), ..plan(2, faults) }))
    };
    let kept: Vec<u64> = (0..20).map(kept).collect();
    assert!(kept.iter().all(|kept| (136..=150).contains(kept)), "{kept:?}");
    assert!(kept.contains(&150) && kept.contains(&149), "{kept:?}");
}

/// A failed sync is reported, and a crash then loses at most the writes that it covered.
#[test]
fn a_failed_sync_is_reported() {
    let fail = || Fault::FailSync(FailSync { target: nodes(&[1]), rate: Ratio::ONE });
    // There are fifty records before, during and after the fault. Each is synced within 2 ms.
    for (crash_at, failing, kept) in
        [(1_003, true, 50), (1_003, false, 100), (1_505, true, 100), (1_505, false, 150)]
    {
        let crash = (crash_at, 1_600, crash(CrashLoss::Everything));
        let faults = if failing { vec![(505, 1_005, fail()), crash] } else { vec![crash] };
        let seen = run(&durable(), Plan { disk: syncing_in(2), ..plan(2, faults) });
        let most = if failing { kept + 50 } else { kept };
        assert!(
            (kept..=most).contains(&kept_by_the_crash(&seen)),
            "failing: {failing}, a crash at {crash_at}"
        );
        let failures = |node, from, until| {
            seen.of(node, from, until)
                .iter()
                .filter(|note| matches!(note, Note::Synced { failed: true }))
                .count()
        };
        let expected = if failing { 50 } else { 0 };
        assert_eq!(
            [failures(1, 0, 505), failures(1, 505, 1_003), failures(1, 1_003, 3_000)],
            [0, expected, 0]
        );
        assert_eq!(failures(2, 0, 3_000), 0);
    }
}

/// A crash before a write undoes the write, even if unsynced data survives.
#[test]
fn a_crash_before_a_write_undoes_it() {
    // The effects of a tick are the write, the sync and the timer.
    for (effects, records) in [(0, 50), (1, 51)] {
        let inject = Fault::Crash(Crash {
            target: nodes(&[1]),
            after_effects: Some(effects),
            unsynced: CrashLoss::Nothing,
        });
        let seen = run(&durable(), Plan { disk: syncing_in(2), ..plan(1, [(505, 1_000, inject)]) });
        assert_eq!(kept_by_the_crash(&seen), records, "after {effects} effects");
        assert!(
            seen.notes.iter().any(|noted| noted.at == ms(510) && matches!(noted.note, Note::Crashed { .. }))
        );
    }
}

/// A crash aborts all syncs. The restarted node never receives their results.
#[test]
fn a_restarted_node_receives_no_results_of_old_syncs() {
    let seen =
        run(&durable(), Plan { disk: syncing_in(300), ..plan(1, [(505, 510, crash(CrashLoss::Nothing))]) });
    let notes = seen.of(1, 510, 809);
    assert!(!notes.iter().any(|note| matches!(note, Note::Synced { .. })), "{notes:?}");
}
