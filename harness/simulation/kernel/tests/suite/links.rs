//! The rarer faults of links have an effect, and only while they are active.
use crate::common::{Note, Observed, Probe, ms, nodes, plan, run, run_traced, with_operations};
use stormglass_core::disk::CrashLoss;
use stormglass_core::prelude::*;
use stormglass_plan::engine::Tracing;
use stormglass_plan::fault::{
    Bandwidth, Clients, Corrupt, Crash, Direction, Fault, Flap, Hold, Only, Release, Reset, Ring, Sever,
    SlowLink, Target,
};
use stormglass_plan::latency::Latency;
use stormglass_plan::plan::{Link, Network, Plan};

/// How many of the fifty pings arrive that are sent before, during and after a fault from 505 to 1005 ms.
fn before_during_after(seen: &Observed, from: u32, to: u32) -> [usize; 3] {
    [(0, 505), (505, 1_005), (1_005, 1_505)].map(|(since, until)| seen.pings(from, to, since, until).len())
}

const OPEN: [usize; 3] = [50, 50, 50];
const SHUT: [usize; 3] = [50, 0, 50];

fn run_with(count: u32, fault: Fault) -> Observed {
    run(&Probe::default(), steady(plan(count, [(505, 1_005, fault)])))
}

/// All messages take three milliseconds.
fn steady(plan: Plan) -> Plan {
    let latency = Latency::Constant(Duration::from_millis(3));
    Plan { network: Network::from(Link { latency, ..Link::default() }), ..plan }
}

/// Two nodes that cannot communicate with each other can both communicate with a third.
#[test]
fn severed_nodes_reach_all_other_nodes() {
    for (direction, there, back) in
        [(Direction::Both, SHUT, SHUT), (Direction::Out, SHUT, OPEN), (Direction::In, OPEN, SHUT)]
    {
        let seen = run_with(3, Fault::Sever(Sever { from: nodes(&[1]), to: nodes(&[3]), direction }));
        assert_eq!(before_during_after(&seen, 1, 3), there, "{direction:?}");
        assert_eq!(before_during_after(&seen, 3, 1), back, "{direction:?}");
        for (from, to) in [(1, 2), (2, 1), (2, 3), (3, 2)] {
            assert_eq!(before_during_after(&seen, from, to), OPEN, "{direction:?}");
        }
        let cut = [there, back].iter().filter(|&&pings| pings == SHUT).count() as u64 * 50;
        assert_eq!(seen.effect(0).dropped, cut);
    }
}

/// In a ring, each node reaches only its two neighbours.
#[test]
fn in_a_ring_nodes_reach_only_their_neighbours() {
    let seen = run_with(5, Fault::Ring(Ring {}));
    for (from, to, expected) in
        [(1, 2, OPEN), (2, 1, OPEN), (1, 5, OPEN), (5, 1, OPEN), (1, 3, SHUT), (4, 2, SHUT)]
    {
        assert_eq!(before_during_after(&seen, from, to), expected, "n{from} to n{to}");
    }
    assert!(seen.effect(0).dropped > 0);
}

/// A flapping node is isolated for the first part of each period, and connected for the rest.
#[test]
fn a_flapping_node_is_isolated_for_a_part_of_each_period() {
    let fault = Fault::Flap(Flap {
        target: nodes(&[1]),
        period: Duration::from_millis(100),
        share: Ratio::from_percent(30),
        direction: Direction::Both,
        clients: Clients::Reach,
    });
    let seen = run_with(3, fault);
    assert_eq!(before_during_after(&seen, 1, 2), [50, 35, 50]);
    assert_eq!(before_during_after(&seen, 2, 3), OPEN);
    let sent: Vec<u64> =
        seen.pings(1, 2, 505, 705).iter().map(|&(_, sent, _)| sent.since(Time::ZERO).as_millis()).collect();
    assert_eq!(sent, [540, 550, 560, 570, 580, 590, 600, 640, 650, 660, 670, 680, 690, 700]);
    // 15 ticks while the node is isolated, to two peers and back.
    assert_eq!(seen.effect(0).dropped, 15 * 4);
}

/// A slow link multiplies the delay of its messages.
#[test]
fn a_slow_link_multiplies_delays() {
    let seen = run_with(2, Fault::SlowLink(SlowLink { factor: 7, from: nodes(&[1]), to: Target::All }));
    for (since, until, expected) in [(0, 505, 3), (505, 1_005, 21), (1_005, 1_505, 3)] {
        assert!(
            seen.pings(1, 2, since, until)
                .iter()
                .all(|&(_, sent, received)| received.since(sent).as_millis() == expected)
        );
    }
    assert!(
        seen.pings(2, 1, 505, 1_005).iter().all(|&(_, sent, received)| received.since(sent).as_millis() == 3)
    );
    assert_eq!(seen.effect(0).disturbed, 50);
}

fn hold(until: Release) -> Fault {
    Fault::Hold(Hold { rate: Ratio::ONE, until, from: nodes(&[1]), to: nodes(&[2]) })
}

/// All held messages arrive when the fault ends. Messages on other links are not held.
#[test]
fn held_messages_arrive_when_the_fault_ends() {
    let seen = run_with(3, hold(Release::Lifted));
    let held = seen.pings(1, 2, 505, 1_005);
    assert_eq!(held.len(), 50);
    assert!(held.iter().all(|&(_, _, received)| received == ms(1_008)));
    assert!(
        seen.pings(1, 3, 505, 1_005).iter().all(|&(_, sent, received)| received.since(sent).as_millis() == 3)
    );
    assert_eq!(seen.effect(0).disturbed, 50);
}

/// Messages that are held until an election arrive when a node becomes leader.
#[test]
fn the_next_leader_releases_held_messages() {
    let crash =
        Fault::Crash(Crash { target: nodes(&[3]), after_effects: None, unsynced: CrashLoss::Nothing });
    let probe = Probe { leader: Some(NodeId(3)), ..Probe::default() };
    // n3 restarts at 700 ms and becomes leader again.
    let seen = run(&probe, steady(plan(3, [(505, 1_005, hold(Release::Leader)), (605, 700, crash)])));
    assert!(seen.pings(1, 2, 505, 700).iter().all(|&(_, _, received)| received == ms(703)));
    assert_eq!(seen.pings(1, 2, 505, 700).len(), 19);
    assert!(seen.pings(1, 2, 701, 1_005).iter().all(|&(_, _, received)| received == ms(1_008)));
}

/// Messages that are held until a crash point arrive when a node visits this point.
#[test]
fn a_crash_point_releases_held_messages() {
    let probe = Probe { verifies: true, ..Probe::default() };
    let received = |label: &str| {
        let fault = hold(Release::Point(label.to_owned()));
        let seen = run(&probe, steady(plan(2, [(505, 1_005, fault)])));
        seen.pings(1, 2, 505, 905).iter().all(|&(_, sent, received)| received.since(sent).as_millis() <= 13)
    };
    assert!(received("ticked"));
    assert!(!received("elsewhere"));
}

/// Bits of encoded messages flip. A message that can no longer be decoded is lost. The others are wrong.
#[test]
fn corrupted_messages_are_lost_or_wrong() {
    let fault = Fault::Corrupt(Corrupt { rate: Ratio::ONE, bits: 3, from: nodes(&[1]), to: Target::All });
    let run_encoded = |plan| run(&Probe::default(), Plan { wire: true, ..steady(plan) });
    let seen = run_encoded(plan(2, [(505, 1_005, fault)]));
    let calm = run_encoded(plan(2, []));
    let received = |seen: &Observed, since, until| {
        seen.of(2, since, until)
            .into_iter()
            .filter(|note| matches!(note, Note::Received { .. }))
            .collect::<Vec<_>>()
    };
    assert_eq!(received(&seen, 0, 505), received(&calm, 0, 505));
    let expected = received(&calm, 510, 1_005);
    assert!(received(&seen, 510, 1_005).iter().all(|note| !expected.contains(note)));
    assert_eq!(received(&seen, 1_015, 1_505), received(&calm, 1_015, 1_505));
    let effect = seen.effect(0);
    assert!(effect.dropped > 0 && effect.disturbed == 50, "{effect:?}");
    // Without a fault, encoding changes nothing.
    assert_eq!(run(&Probe::default(), steady(plan(2, []))).notes, calm.notes);
}

/// A link with a low bandwidth delays messages, and loses them if its queue is full.
#[test]
fn a_link_with_low_bandwidth_delays_and_loses_messages() {
    let limited = |bytes_per_second, queue_bytes| {
        run_with(
            2,
            Fault::Bandwidth(Bandwidth { bytes_per_second, queue_bytes, from: nodes(&[1]), to: nodes(&[2]) }),
        )
    };
    // A ping of 6 to 8 bytes every 10 ms needs 600 to 800 bytes per second.
    let wide = limited(10_000, 1_000);
    assert_eq!(before_during_after(&wide, 1, 2), OPEN);
    let tight = limited(300, 60);
    let late = tight.pings(1, 2, 505, 1_005);
    assert!((15..40).contains(&late.len()), "{}", late.len());
    assert!(late.iter().any(|&(_, sent, received)| received.since(sent).as_millis() > 150));
    assert_eq!(tight.effect(0).dropped as usize, 50 - late.len());
    assert_eq!(before_during_after(&tight, 2, 1), OPEN);
}

/// A reset loses exactly the messages in flight on its links, in both directions.
#[test]
fn a_reset_loses_messages_in_flight() {
    let slow = Latency::Constant(Duration::from_millis(24));
    let slow = Network::from(Link { latency: slow, ..Link::default() });
    let fault = Fault::Reset(Reset { from: nodes(&[1]), to: nodes(&[2]) });
    let seen = run(&Probe::default(), Plan { network: slow, ..plan(3, [(505, 505, fault)]) });
    for (from, to) in [(1, 2), (2, 1)] {
        let ticks: Vec<u64> = seen.pings(from, to, 450, 550).iter().map(|&(tick, ..)| tick).collect();
        assert_eq!(ticks, [45, 46, 47, 48, 51, 52, 53, 54], "n{from} to n{to}");
    }
    assert_eq!(before_during_after(&seen, 1, 3), OPEN);
    assert_eq!(seen.effect(0).dropped, 4);
}

#[test]
fn a_fault_for_one_kind_of_message_leaves_the_others_alone() {
    let seen = |only: Only| {
        let asks: Vec<_> = (0..15).map(|index| (index * 100 + 20, 0, 1)).collect();
        let seen =
            run(&Probe::default(), with_operations(1, &asks, steady(plan(2, [(505, 1_005, only.into())]))));
        let answered = seen.run.history.operations().iter().filter(|it| it.outcome.ok().is_some());
        (
            before_during_after(&seen, 1, 2),
            answered.filter(|it| (ms(505)..ms(1_005)).contains(&it.invoked.at)).count(),
        )
    };
    let all = || Fault::loss(Ratio::ONE);
    assert_eq!(seen(Only::message("Ping", all())), (SHUT, 5));
    assert_eq!(seen(Only::message("Answer", all())), (OPEN, 0));
    assert_eq!(seen(Only::message("Absent", all())), (OPEN, 5));
    assert_eq!(seen(Only::message("Ping", Fault::isolate(nodes(&[1])))), (SHUT, 5));
    let flap = Flap {
        target: nodes(&[1]),
        period: Duration::from_millis(100),
        share: Ratio::from_percent(50),
        direction: Direction::Both,
        clients: Clients::Cut,
    };
    assert_eq!(seen(Only::message("Ping", flap)), ([50, 25, 50], 5));
}

#[test]
fn the_seed_chooses_one_kind_of_message_and_the_trace_names_it() {
    let mut chosen = std::collections::BTreeSet::new();
    for seed in 0..40 {
        let asks: Vec<_> = (0..15).map(|index| (index * 100 + 20, 0, 1)).collect();
        let plan = with_operations(
            1,
            &asks,
            steady(plan(2, [(505, 1_005, Only::any(Fault::loss(Ratio::ONE)).into())])),
        );
        let seen = run_traced(&Probe::default(), Plan { seed: Seed(seed), ..plan }, Tracing::On);
        let records = &seen.run.trace.as_ref().unwrap().records;
        let choices: Vec<&str> =
            records.iter().filter_map(|it| it.text.strip_prefix("only chooses ")).collect();
        assert_eq!(choices.len(), 1, "{choices:?}");
        // Some messages may pass before the choice.
        let [before, during, after] = before_during_after(&seen, 1, 2);
        assert_eq!((before, during < 50, after), (50, choices == ["Ping"], 50));
        assert!(seen.effect(0).dropped > 0);
        chosen.extend(choices.into_iter().map(str::to_owned));
    }
    assert_eq!(Vec::from_iter(chosen), ["Answer", "Ask", "Ping"]);
}
