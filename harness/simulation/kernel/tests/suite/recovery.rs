//! What a restarted node reads from its disk, and crashes while it recovers.
use crate::common::{ms, nodes};
use crate::ledger::{Ledger, LedgerEvent, run};
use stormglass_core::disk::CrashLoss;
use stormglass_core::prelude::*;
use stormglass_plan::fault::{Crash, CrashInRecovery, Fault, SlowDisk};
use stormglass_plan::latency::Latency;
use stormglass_plan::plan::{Disks, Plan, PlannedFault};

const HALF: CrashLoss = CrashLoss::Sectors(Ratio::from_percent(50));
const DOWN: Duration = Duration::from_millis(20);

fn plan(seed: u64, atomic_write: u32, faults: impl IntoIterator<Item = (u64, u64, Fault)>) -> Plan {
    let planned = |(id, (at, until, inject))| PlannedFault {
        id,
        at: ms(at),
        until: ms(until),
        after: None,
        ends_after: None,
        operations: 0,
        inject,
    };
    Plan {
        faults: (0..).zip(faults).map(planned).collect(),
        disk: Disks { sync: Latency::Constant(Duration::from_millis(4)), atomic_write },
        ..Plan::quiet("ledger", Cluster::dense(2, 0), Duration::from_secs(2), Seed(seed))
    }
}

fn crash(unsynced: CrashLoss) -> Fault {
    Fault::Crash(Crash { target: nodes(&[1]), after_effects: None, unsynced })
}

/// The number of runs that violate the guarantees of the ledger.
fn violations(ledger: &Ledger, plans: impl Iterator<Item = Plan>) -> usize {
    plans.filter(|plan| !run(ledger, plan.clone()).0.verdicts.is_empty()).count()
}

/// A process dies between a write and its sync. The next one reads data that is only in the page cache. Confirming it immediately is a bug,
/// and is detected even without a later power loss.
#[test]
fn confirming_data_from_the_page_cache_is_a_violation() {
    let deaths = || {
        (500..520)
            .map(|at| plan(at, 512, [(at, at + 10, crash(CrashLoss::Nothing)), (600, 610, crash(HALF))]))
    };
    assert_eq!(violations(&Ledger::default(), deaths()), 0);
    let found = violations(&Ledger { trusts_page_cache: true, ..Ledger::default() }, deaths());
    assert!(found >= 5, "{found}");
    // After a power loss, the page cache is empty, so the bug has no effect.
    let losses = (500..520).map(|at| plan(at, 512, [(at, at + 10, crash(HALF))]));
    assert_eq!(violations(&Ledger { trusts_page_cache: true, ..Ledger::default() }, losses), 0);
}

/// After the death of a process, a power loss destroys the page cache that the process has left.
#[test]
fn a_power_loss_destroys_the_page_cache_of_a_dead_process() {
    let slow_disk = || {
        let sync = Latency::Constant(Duration::from_secs(60));
        (505, 2_000, Fault::SlowDisk(SlowDisk { target: nodes(&[1]), sync }))
    };
    let read = |faults: Vec<(u64, u64, Fault)>| {
        let (run, events) = run(&Ledger::default(), plan(1, 512, faults));
        assert!(run.verdicts.is_empty(), "{:?}", run.verdicts);
        let restart = events.iter().rposition(|events| *events == LedgerEvent::Started).unwrap();
        let records =
            events[restart..].iter().filter(|events| matches!(events, LedgerEvent::Read(..))).count();
        (records, run.stats.crashes, run.stats.bytes_lost)
    };
    let death = || (905, 1_200, crash(CrashLoss::Nothing));
    let (kept, _, lost) = read(vec![slow_disk(), death()]);
    assert!(kept > 80 && lost == 0, "{kept} records, {lost} bytes lost");
    let (left, crashes, lost) =
        read(vec![slow_disk(), death(), (1_005, 1_100, crash(CrashLoss::Everything))]);
    assert!((45..=51).contains(&left), "{left} records");
    assert_eq!((crashes, lost), (1, 32 * (kept - left) as u64));
}

/// Without checksums, the ledger reads torn records if the disk writes single bytes. If the disk writes whole sectors atomically, no
/// record is torn. With checksums, it is correct on every disk.
#[test]
fn ignoring_torn_records_is_a_violation() {
    let losses = |atomic| (0..600).map(move |seed| plan(seed, atomic, [(503 + seed % 10, 530, crash(HALF))]));
    let skips_checks = Ledger { skips_checks: true, ..Ledger::default() };
    let found = [1, 512, 4_096].map(|atomic| violations(&skips_checks, losses(atomic)));
    assert!(found[0] >= 10 && found[1..] == [0, 0], "{found:?}");
    assert_eq!([1, 512, 4_096].map(|atomic| violations(&Ledger::default(), losses(atomic))), [0; 3]);
}

fn crash_in_recovery(after_effects: Option<u32>, times: Option<u32>) -> Fault {
    Fault::CrashInRecovery(CrashInRecovery {
        target: nodes(&[1]),
        after_effects,
        every: after_effects.is_none(),
        down: DOWN,
        times,
        first_unsynced: None,
        unsynced: CrashLoss::Nothing,
    })
}

/// The events of n1 after each crash, without reads and confirmations.
fn recoveries(events: &[LedgerEvent]) -> Vec<Vec<LedgerEvent>> {
    let recoveries = events.split(|events| *events == LedgerEvent::Crashed).skip(1);
    let relevant = |recovery: &[LedgerEvent]| {
        let events = recovery
            .iter()
            .filter(|events| !matches!(events, LedgerEvent::Read(..) | LedgerEvent::Confirmed(_)));
        events.copied().collect()
    };
    recoveries.map(relevant).collect()
}

/// The node crashes once after each write and each completed sync of a recovery, although the recovery consists of several steps. Then it
/// is not disturbed any more.
#[test]
fn every_position_of_a_recovery_is_tried_once() {
    let (run, events) = run(&Ledger::default(), plan(1, 512, [(505, 1_500, crash_in_recovery(None, None))]));
    let [started, greeted, recovered] = [LedgerEvent::Started, LedgerEvent::Greeted, LedgerEvent::Recovered];
    let expected = [
        // After the file is truncated, after it is extended again, and after the syncs of its name and its content.
        vec![started],
        vec![started],
        vec![started],
        vec![started],
        // After the write of the next record, and after its sync.
        vec![started, greeted],
        vec![started, greeted],
        vec![started, greeted, recovered],
    ];
    assert_eq!(recoveries(&events), expected);
    assert_eq!(run.injected_faults[0].effect.downs, expected.len() as u64);
    let (run, _) =
        self::run(&Ledger::default(), plan(1, 512, [(505, 1_500, crash_in_recovery(None, Some(3)))]));
    assert_eq!(run.injected_faults[0].effect.downs, 3, "not more than the given number");
}

/// The effects of all steps of a recovery count. If there are fewer than the given number, the node crashes at the end.
#[test]
fn the_position_of_a_crash_counts_the_effects_of_all_steps() {
    let events_with = |effects| {
        let fault = crash_in_recovery(Some(effects), Some(2));
        let (run, events) = run(&Ledger::default(), plan(1, 512, [(505, 1_500, fault)]));
        assert_eq!(run.injected_faults[0].effect.downs, 2, "{effects}");
        recoveries(&events).swap_remove(0)
    };
    assert_eq!(events_with(0), [LedgerEvent::Started], "an event does not count");
    assert_eq!(events_with(1), [LedgerEvent::Started]);
    let steps: Vec<usize> = (0..80).map(|effects| events_with(effects).len()).collect();
    assert!(steps.is_sorted() && steps.contains(&2), "{steps:?}");
    assert_eq!(steps.last(), Some(&3), "the node crashes at the latest when it has recovered");
}
