//! The rarer faults of hosts have an effect, and only while they are active.
use crate::common::{Note, Observed, Probe, TICK, nodes, plan, run};
use stormglass_core::disk::CrashLoss;
use stormglass_core::prelude::*;
use stormglass_plan::effect::Effect;
use stormglass_plan::fault::{
    Clock, ClockDrift, ClockFreeze, ClockOffset, Crash, CrashAtPoint, CrashInRecovery, Fault, RollingRestart,
    Slow, Target, Wipe,
};
use stormglass_plan::plan::Plan;
use stormglass_plan::scenario::Budget;

const NO_LOSS: CrashLoss = CrashLoss::Nothing;

fn run_verifying(count: u32, fault: Fault) -> Observed {
    let probe = Probe { durable: true, verifies: true, ..Probe::default() };
    run(&probe, plan(count, [(505, 1_005, fault)]))
}

fn crashes(seen: &Observed, node: u32) -> Vec<u64> {
    seen.when(node, |note| matches!(note, Note::Crashed { .. }))
}

fn starts(seen: &Observed, node: u32) -> Vec<u64> {
    seen.when(node, |note| matches!(note, Note::Started { .. }))
}

/// A node crashes at the n-th visit of a crash point. The later effects of this step do not happen.
#[test]
fn a_node_crashes_at_the_given_crash_point() {
    for (point, crashed) in [(Some("ticked"), vec![530]), (None, vec![530]), (Some("elsewhere"), vec![])] {
        let point = point.map(str::to_owned);
        let seen = run_verifying(
            2,
            Fault::CrashAtPoint(CrashAtPoint { target: nodes(&[1]), point, nth: 3, unsynced: NO_LOSS }),
        );
        assert_eq!(crashes(&seen, 1), crashed);
        if !crashed.is_empty() {
            assert_eq!(starts(&seen, 1), [0, 1_005]);
            // It has reported the tick before the point, and sent no pings after it.
            assert_eq!(seen.ticks(1, 530, 531), 1);
            assert!(seen.pings(1, 2, 525, 535).is_empty());
            assert_eq!(seen.effect(0).downs, 1);
        }
        assert!(crashes(&seen, 2).is_empty());
    }
}

/// A node crashes repeatedly while it recovers.
#[test]
fn a_crash_in_recovery_is_repeated() {
    let down = Duration::from_millis(40);
    let fault = Fault::CrashInRecovery(CrashInRecovery {
        target: nodes(&[1]),
        after_effects: Some(1),
        every: false,
        down,
        times: Some(3),
        first_unsynced: None,
        unsynced: NO_LOSS,
    });
    let seen = run_verifying(2, fault);
    assert_eq!(crashes(&seen, 1), [505, 545, 585]);
    // The first two recoveries had one effect each, and the event of the start comes before the second. The third recovery was complete.
    assert_eq!(starts(&seen, 1), [0, 545, 585, 625]);
    assert_eq!((seen.effect(0).downs, seen.effect(0).down), (3, down * 3));
    assert!(crashes(&seen, 2).is_empty());
}

/// The nodes crash one after another. Each restarts before the next one crashes.
#[test]
fn a_rolling_restart_stops_one_node_after_another() {
    let (down, gap) = (Duration::from_millis(50), Duration::from_millis(30));
    let seen = run_verifying(
        3,
        Fault::RollingRestart(RollingRestart { target: Target::All, down, gap, unsynced: NO_LOSS }),
    );
    for (node, at) in [(1, 505), (2, 585), (3, 665)] {
        assert_eq!(crashes(&seen, node), [at]);
        assert_eq!(starts(&seen, node), [0, at + 50]);
    }
    assert_eq!(seen.effect(0).down, Duration::from_millis(150));
}

/// A slow node needs more time for every step, until the fault ends.
#[test]
fn a_slow_node_falls_behind() {
    let fault = Fault::Slow(Slow { target: nodes(&[1]), factor: 1, step: Duration::from_millis(5) });
    let probe = Probe::default();
    let seen = run(&probe, plan(3, [(505, 1_005, fault)]));
    let [before, during, after] =
        [(5, 505), (505, 1_005), (1_105, 1_605)].map(|(from, until)| seen.ticks(1, from, until));
    // The three steps of a tick (the tick and two pings) take 15 ms, but there are only 10 ms.
    assert!(before == 50 && during < 40 && (49..=51).contains(&after), "{before} {during} {after}");
    assert_eq!(seen.ticks(2, 505, 1_005), 50);
    assert!(seen.effect(0).inputs > 0 && seen.effect(0).delay >= Duration::from_millis(5));
    // The factor multiplies the work that the node reports.
    let busy = Probe { work: Duration::from_millis(1), ..Probe::default() };
    let slow = |factor| Fault::Slow(Slow { target: nodes(&[1]), factor, step: Duration::ZERO });
    let ticks = |factor| run(&busy, plan(3, [(505, 1_005, slow(factor))])).ticks(1, 505, 1_005);
    assert!(ticks(1) >= 49 && ticks(20) < 30, "{} {}", ticks(1), ticks(20));
}

/// The effect of a slow node is the additional time that inputs have waited: the delay of each late ping and tick.
#[test]
fn slowness_counts_the_delay_of_inputs() {
    let slow = Fault::Slow(Slow { target: nodes(&[1]), factor: 1, step: Duration::from_millis(2) });
    let [seen, calm] =
        [vec![(505, 1_005, slow)], vec![]].map(|faults| run(&Probe::default(), plan(3, faults)));
    let received = |seen: &Observed| [2, 3].map(|from| seen.pings(from, 1, 0, 3_000)).concat();
    let late_pings =
        received(&seen).into_iter().zip(received(&calm)).map(|(late, calm)| late.2.since(calm.2));
    let ticks: Vec<Time> = seen
        .notes
        .iter()
        .filter(|noted| noted.node == NodeId(1) && matches!(noted.note, Note::Ticked { .. }))
        .map(|noted| noted.at)
        .collect();
    let late_ticks = ticks.windows(2).map(|pair| pair[1].since(pair[0] + TICK));
    let late: Vec<Duration> = late_pings.chain(late_ticks).filter(|span| !span.is_zero()).collect();
    let delay = late.iter().fold(Duration::ZERO, |sum, &span| sum + span);
    assert!(late.len() > 20, "{} inputs late", late.len());
    assert_eq!(seen.effect(0), Effect { inputs: late.len() as u64, delay, ..Effect::default() });
}

/// If a node does no work, the factor has no effect.
#[test]
fn slowness_without_work_has_no_effect() {
    let slow = Fault::Slow(Slow { target: nodes(&[1]), factor: 20, step: Duration::ZERO });
    let seen = run(&Probe::default(), plan(3, [(505, 1_005, slow)]));
    assert_eq!(seen.effect(0), Effect::default());
    assert_eq!(seen.notes, run(&Probe::default(), plan(3, [])).notes);
}

/// A wiped node restarts without data. A crashed node restarts with all synced data.
#[test]
fn a_wiped_node_restarts_without_data() {
    let records = |seen: &Observed| {
        seen.of(1, 1_000, 1_010).iter().find_map(|note| match note {
            Note::Started { records } => Some(*records),
            _ => None,
        })
    };
    let probe = Probe { durable: true, ..Probe::default() };
    let wipe = Plan {
        budget: Budget::Unlimited,
        ..plan(2, [(505, 1_005, Fault::Wipe(Wipe { target: nodes(&[1]) }))])
    };
    let seen = run(&probe, wipe);
    assert_eq!(records(&seen), Some(0));
    assert!(seen.effect(0).bytes >= 45 * 8, "{:?}", seen.effect(0));
    let crash =
        Fault::Crash(Crash { target: nodes(&[1]), after_effects: None, unsynced: CrashLoss::Everything });
    assert!(records(&run(&probe, plan(2, [(505, 1_005, crash)]))) >= Some(45));
}

/// With a limited budget, faults destroy only as much data as the system survives. With an unlimited budget, the run reports when the
/// limit was exceeded.
#[test]
fn a_budget_limits_damaged_copies() {
    let wipe = || Fault::Wipe(Wipe { target: nodes(&[1, 2]) });
    let seen = run(&Probe::default(), plan(3, [(505, 1_005, wipe())]));
    assert!(seen.affected(0).is_empty() && seen.run.beyond_budget.is_none());
    assert_eq!(seen.effect(0), Effect { spared: 2, ..Effect::default() });
    let survivor = Probe { survives: 1, ..Probe::default() };
    let seen = run(&survivor, plan(3, [(505, 1_005, wipe()), (1_205, 1_305, wipe())]));
    assert_eq!((seen.affected(0), seen.affected(1)), (vec![0], vec![0]));
    assert_eq!(seen.run.beyond_budget, None);
    let seen = run(&survivor, Plan { budget: Budget::Unlimited, ..plan(3, [(505, 1_005, wipe())]) });
    assert_eq!(seen.affected(0), [0, 1]);
    let beyond = seen.run.beyond_budget.unwrap();
    assert_eq!(beyond.at, Time::from_nanos(505_000_000));
    assert_eq!(beyond.why, "wipe at 0.505s made 2 damaged copies (n1, n2), and the system survives 1");
}

fn walls(seen: &Observed, node: u32, from: u64, until: u64) -> Vec<(i64, i64)> {
    let relative = |time: Time, base: u64| time.as_nanos() as i64 - base as i64;
    seen.notes
        .iter()
        .filter(|noted| {
            noted.node == NodeId(node)
                && noted.at.as_nanos() / 1_000_000 >= from
                && noted.at.as_nanos() / 1_000_000 < until
        })
        .filter_map(|noted| match noted.note {
            Note::Ticked { wall, elapsed, .. } => Some((
                relative(wall, noted.at.as_nanos() + stormglass_core::clock::EPOCH.as_nanos()),
                relative(elapsed, noted.at.as_nanos()),
            )),
            _ => None,
        })
        .collect()
}

/// A wall clock with an offset is correct again when the fault ends.
#[test]
fn an_offset_ends_with_its_fault() {
    let by = Skew::behind(Duration::from_millis(300));
    let seen = run(
        &Probe::default(),
        plan(2, [(505, 1_005, Fault::ClockOffset(ClockOffset { target: nodes(&[1]), by }))]),
    );
    assert!(walls(&seen, 1, 510, 1_000).iter().all(|&off| off == (-300_000_000, 0)));
    assert!(walls(&seen, 1, 0, 505).iter().chain(&walls(&seen, 1, 1_010, 1_500)).all(|&off| off == (0, 0)));
    assert!(walls(&seen, 2, 0, 1_500).iter().all(|&off| off == (0, 0)));
    assert_eq!(seen.effect(0).clocks, 1);
}

/// A frozen wall clock shows the same time until the fault ends, and then the correct time. Timers are not affected.
#[test]
fn a_frozen_wall_clock_does_not_affect_timers() {
    let fault = Fault::ClockFreeze(ClockFreeze { target: nodes(&[1]), clock: Clock::Wall });
    let seen = run(&Probe::default(), plan(2, [(505, 1_005, fault)]));
    let frozen: Vec<i64> = walls(&seen, 1, 510, 1_000).iter().map(|off| off.0).collect();
    assert!(frozen.windows(2).all(|pair| pair[1] == pair[0] - 10_000_000), "{frozen:?}");
    assert!(walls(&seen, 1, 1_010, 1_500).iter().all(|&off| off == (0, 0)));
    assert_eq!(seen.ticks(1, 505, 1_005), 50);
}

/// No timer fires while the monotonic clock is frozen. The clock then continues from the time that it shows.
#[test]
fn no_timer_fires_while_the_monotonic_clock_is_frozen() {
    let fault = Fault::ClockFreeze(ClockFreeze { target: nodes(&[1]), clock: Clock::Monotonic });
    let seen = run(&Probe::default(), plan(2, [(505, 1_005, fault)]));
    assert_eq!(seen.ticks(1, 505, 1_005), 0);
    let after = walls(&seen, 1, 1_005, 1_500);
    assert!(
        after.len() >= 49
            && after.iter().all(|off| off.0 == 0 && (-500_000_000..-499_990_000).contains(&off.1))
    );
}

/// A drift can affect one of the two clocks only.
#[test]
fn clocks_can_drift_independently() {
    for (clock, wall_drifts, timers_drift) in
        [(Clock::Both, true, true), (Clock::Wall, true, false), (Clock::Monotonic, false, true)]
    {
        let fault = Fault::ClockDrift(ClockDrift { target: nodes(&[1]), ppm: 100_000, clock });
        let seen = run(&Probe::default(), plan(2, [(505, 1_005, fault)]));
        let &(wall, elapsed) = walls(&seen, 1, 1_010, 1_500).last().unwrap();
        assert_eq!((wall > 49_000_000, elapsed > 49_000_000), (wall_drifts, timers_drift), "{clock:?}");
        assert_eq!(seen.ticks(1, 505, 1_005) > 52, timers_drift, "{clock:?}");
    }
}
