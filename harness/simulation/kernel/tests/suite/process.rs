//! Crashes, pauses and work of nodes.
use crate::common::{Note, Observed, Probe, TICK, ms, nodes, plan, run};
use stormglass_core::disk::CrashLoss;
use stormglass_core::prelude::*;
use stormglass_plan::fault::{Crash, Fault, Pause, Target};
use stormglass_plan::latency::Latency;

fn crash(ids: &[u32]) -> Fault {
    Fault::Crash(Crash { target: nodes(ids), after_effects: None, unsynced: CrashLoss::Everything })
}

fn pause(ids: &[u32]) -> Fault {
    Fault::Pause(Pause { target: nodes(ids) })
}

fn first_tick_after(seen: &Observed, node: u32, from: u64) -> u64 {
    let notes = seen.of(node, from, 3_000);
    notes
        .iter()
        .find_map(|note| if let Note::Ticked { tick, .. } = note { Some(*tick) } else { None })
        .unwrap()
}

/// A crashed node is silent until the fault ends. Then it restarts without its memory, but with its disk.
#[test]
fn a_crashed_node_loses_its_memory_and_keeps_its_disk() {
    let probe = Probe { durable: true, ..Probe::default() };
    let seen = run(&probe, plan(3, [(505, 1_000, crash(&[1]))]));
    assert_eq!(seen.run.stats.crashes, 1);
    let down = seen.of(1, 505, 1_000);
    let [Note::Crashed { records }] = down[..] else {
        panic!("a node that is down reports nothing: {down:?}")
    };
    // There were fifty ticks. The sync of the last one takes 1 to 5 ms.
    assert!((49..=50).contains(&records), "{records}");
    assert_eq!(seen.of(1, 1_000, 1_001), [Note::Started { records }]);
    assert_eq!(first_tick_after(&seen, 1, 1_000), 1, "the number of ticks was in memory");
    assert!(seen.pings(2, 1, 511, 980).is_empty(), "messages to a node that is down are lost");
    assert_eq!(seen.ticks(2, 505, 1_000), 49, "the other nodes continue");
}

/// A timer that was set before a crash does not fire after it.
#[test]
fn a_crash_cancels_timers() {
    let seen = run(&Probe::default(), plan(2, [(505, 507, crash(&[1]))]));
    let ticks: Vec<Time> = seen
        .notes
        .iter()
        .filter(|noted| {
            noted.node == NodeId(1) && matches!(noted.note, Note::Ticked { .. }) && noted.at > ms(505)
        })
        .map(|noted| noted.at)
        .take(2)
        .collect();
    assert_eq!(ticks, [ms(517), ms(527)], "ticks count from the restart");
}

/// With a crash after k effects, exactly the first k effects happen. They are pings to n2, n3 and n4, a write, a sync, and the
/// timer. The crash happens in the first step that has effects: the tick at 510 ms. Its event comes first, and does not count.
#[test]
fn a_crash_within_a_step_executes_exactly_the_first_effects() {
    for counted in 0..=6 {
        let effects = counted + 1;
        let probe = Probe { durable: true, ..Probe::default() };
        // No unsynced data is lost, so the disk contains everything that was written.
        let inject = Fault::Crash(Crash {
            target: nodes(&[1]),
            after_effects: Some(counted),
            unsynced: CrashLoss::Nothing,
        });
        let mut silent = plan(4, [(509, 1_000, inject)]);

        // n1 ticks before it receives any message.
        silent.network.link.latency = Latency::Constant(Duration::from_millis(2));
        silent.disk.sync = Latency::Constant(Duration::from_millis(2));
        let seen = run(&probe, silent);
        assert_eq!(seen.ticks(1, 510, 1_000), usize::from(effects > 0), "{effects}: the note");
        for (index, peer) in [2, 3, 4].into_iter().enumerate() {
            let received = seen.pings(1, peer, 510, 1_000).len();
            assert_eq!(received, usize::from(effects as usize > 1 + index), "{effects}: the ping to n{peer}");
        }
        let crashed = seen.of(1, 510, 1_000).into_iter().rfind(|note| matches!(note, Note::Crashed { .. }));
        assert_eq!(
            crashed,
            Some(Note::Crashed { records: 50 + u64::from(effects > 4) }),
            "{effects}: the write"
        );
    }
}

/// A pending crash without a matching step does not happen, and is cancelled when the fault ends.
#[test]
fn a_pending_crash_is_cancelled_when_its_fault_ends() {
    let inject =
        Fault::Crash(Crash { target: nodes(&[1]), after_effects: Some(0), unsynced: CrashLoss::Nothing });
    let probe = Probe { silent: true, ..Probe::default() };
    let seen = run(&probe, plan(1, [(501, 509, inject)]));
    assert_eq!(seen.run.stats.crashes, 0);
    assert_eq!(seen.ticks(1, 0, 2_000), 199);
}

/// A paused node does nothing. Afterwards it processes its inputs in order of arrival. Its timer is late, and its clocks have continued.
#[test]
fn a_paused_node_processes_its_inputs_later_in_order() {
    let seen = run(&Probe::default(), plan(3, [(505, 1_005, pause(&[1]))]));
    assert_eq!(seen.of(1, 505, 1_005), []);
    let processed = seen.of(1, 1_005, 1_006);
    let pings = processed.iter().filter(|note| matches!(note, Note::Received { .. })).count();
    assert!(pings >= 98, "{pings} pings of n2 and n3 had waited");
    let late: Vec<&Note> = processed.iter().filter(|note| matches!(note, Note::Ticked { .. })).collect();
    assert!(
        matches!(late[..], [Note::Ticked { tick: 51, elapsed, .. }] if *elapsed == ms(1_005)),
        "{late:?}"
    );
    // The order of arrival is the order in which the node receives the pings without the pause.
    let calm = run(&Probe::default(), plan(3, []));
    let received = |seen: &Observed, from, until| {
        let is_ping = |note: &Note| matches!(note, Note::Received { .. });
        seen.of(1, from, until).into_iter().filter(is_ping).collect::<Vec<_>>()
    };
    assert_eq!(received(&seen, 1_005, 1_006), received(&calm, 505, 1_005 + 1).as_slice()[..pings]);
}

/// If two pauses overlap, the node is paused until both have ended.
#[test]
fn a_node_is_paused_until_both_pauses_end() {
    let seen = run(&Probe::default(), plan(2, [(500, 1_000, pause(&[1])), (800, 1_300, pause(&[1]))]));
    assert_eq!(seen.ticks(1, 502, 1_300), 0);
    assert!(seen.ticks(1, 1_300, 1_500) >= 19);
}

/// A node that crashes while it is paused loses its inbox. It continues when both faults have ended, in any order.
#[test]
fn a_crash_of_a_paused_node_loses_its_inbox() {
    for (pause_ends, crash_ends) in [(1_500, 1_000), (1_000, 1_500)] {
        let faults = [(500, pause_ends, pause(&[1])), (700, crash_ends, crash(&[1]))];
        let seen = run(&Probe::default(), plan(2, faults));
        let quiet = seen.of(1, 502, 1_500);
        assert_eq!(quiet, [Note::Crashed { records: 0 }], "pause until {pause_ends}");
        let first = seen.of(1, 1_500, 1_501);
        assert_eq!(first[0], Note::Started { records: 0 });
        assert!(seen.pings(2, 1, 511, 690).is_empty(), "the crash has destroyed the inbox");
        assert!(seen.ticks(1, 1_500, 2_000) >= 48);
    }
}

/// If two crashes overlap, the node crashes once and restarts when the last of them ends.
#[test]
fn a_node_restarts_when_the_last_crash_ends() {
    let seen = run(&Probe::default(), plan(2, [(500, 1_000, crash(&[1])), (800, 1_300, crash(&[1]))]));
    assert_eq!(seen.run.stats.crashes, 1);
    assert_eq!(seen.of(1, 501, 1_300), []);
    assert_eq!(seen.of(1, 1_300, 1_301), [Note::Started { records: 0 }]);
}

/// A node that is down at the beginning starts once, when the crash ends.
#[test]
fn a_node_can_be_down_from_the_beginning() {
    let seen = run(&Probe::default(), plan(2, [(0, 300, crash(&[1]))]));
    let boots = |from, until| {
        seen.of(1, from, until).iter().filter(|note| matches!(note, Note::Started { .. })).count()
    };
    assert!(boots(0, 1) <= 1, "it may start before it crashes at the same time");
    assert_eq!(seen.of(1, 1, 300), []);
    assert_eq!(boots(300, 3_000), 1);
}

/// A node is busy after a step that does work. The next inputs wait one after another.
#[test]
fn inputs_wait_while_a_node_is_busy() {
    let work = Duration::from_millis(4);
    let idle = run(&Probe { work: Duration::ZERO, ..Probe::default() }, plan(3, []));
    let busy = run(&Probe { work, ..Probe::default() }, plan(3, []));
    let received = |seen: &Observed| {
        let is_ping = |noted: &&crate::common::TimedNote| {
            noted.node == NodeId(1) && matches!(noted.note, Note::Received { .. })
        };
        seen.notes.iter().filter(is_ping).map(|noted| noted.at).collect::<Vec<_>>()
    };
    let closest =
        |seen: &Observed| received(seen).windows(2).map(|pair| pair[1].since(pair[0])).min().unwrap();
    assert!(closest(&idle) < work, "some messages arrive shortly after one another");
    assert!(closest(&busy) >= work, "{} apart", closest(&busy));
    let tick_late = |seen: &Observed| {
        let late = |noted: &&crate::common::TimedNote| {
            matches!(noted.note, Note::Ticked { .. }) && !noted.at.as_nanos().is_multiple_of(TICK.as_nanos())
        };
        seen.notes.iter().filter(late).count()
    };
    assert_eq!(tick_late(&idle), 0);
    assert!(tick_late(&busy) > 0, "a timer that fires while the node is busy is late");
}

/// A restarted node is not busy with the work from before the crash.
#[test]
fn a_restarted_node_is_not_busy() {
    let probe = Probe { work: Duration::from_secs(1), ..Probe::default() };
    let seen = run(
        &probe,
        plan(
            2,
            [(
                100,
                200,
                Fault::Crash(Crash {
                    target: Target::All,
                    after_effects: None,
                    unsynced: CrashLoss::Nothing,
                }),
            )],
        ),
    );
    assert_eq!(seen.of(1, 200, 201), [Note::Started { records: 0 }]);
    assert_eq!(seen.ticks(1, 205, 215), 1);
}

/// The seed decides the order of its beginning, its end and the heal phase.
#[test]
fn a_fault_without_duration_ends_at_once() {
    for (seed, heal) in (0..16).zip([500, 1_000].into_iter().cycle()) {
        let mut plan = plan(2, [(500, 500, crash(&[1]))]);
        (plan.seed, plan.timeline.heal) = (Seed(seed), ms(heal));
        assert_eq!(run(&Probe::default(), plan).run.injected_faults[0].until, Some(ms(500)), "seed {seed}");
    }
}
