//! Faults of the network have an effect, and only while they are active.
use crate::common::{Note, Observed, Probe, ms, nodes, plan, run, with_operations};
use stormglass_core::disk::CrashLoss;
use stormglass_core::prelude::*;
use stormglass_plan::fault::{
    Clients, Crash, Delay, Direction, Duplicate, Fault, Isolate, Loss, Partition, Pause, Target,
};
use stormglass_plan::latency::Latency;
use stormglass_plan::plan::{DirectedLink, Link, Network, Plan};

/// How many of the fifty pings arrive that are sent before, during and after a fault from 505 to 1005 ms. Nodes tick every 10 ms, so
/// faults begin and end between two ticks.
fn before_during_after(seen: &Observed, from: u32, to: u32) -> [usize; 3] {
    [(0, 505), (505, 1_005), (1_005, 1_505)].map(|(since, until)| seen.pings(from, to, since, until).len())
}

fn cut(direction: Direction) -> Fault {
    Fault::Partition(Partition { side: nodes(&[1, 2]), direction, clients: Clients::Reach })
}

const HALF: Ratio = Ratio::from_percent(50);
const OPEN: [usize; 3] = [50, 50, 50];
const SHUT: [usize; 3] = [50, 0, 50];

/// A partition blocks the messages between its sides in the given directions, until it ends. Other messages arrive.
#[test]
fn a_partition_blocks_only_messages_between_its_sides() {
    for (direction, out, back) in
        [(Direction::Both, SHUT, SHUT), (Direction::Out, SHUT, OPEN), (Direction::In, OPEN, SHUT)]
    {
        let seen = run(&Probe::default(), plan(5, [(505, 1_005, cut(direction))]));
        assert_eq!(before_during_after(&seen, 1, 2), OPEN, "{direction:?}: inside");
        assert_eq!(before_during_after(&seen, 4, 3), OPEN, "{direction:?}: outside");
        for (inside, outside) in [(1, 3), (2, 5)] {
            assert_eq!(before_during_after(&seen, inside, outside), out, "{direction:?}: out");
            assert_eq!(before_during_after(&seen, outside, inside), back, "{direction:?}: in");
        }
        assert!(seen.run.stats.dropped > 0);
    }
}

/// Messages that were sent before a cut arrive, because the fate of a message is decided when it is sent.
#[test]
fn a_cut_does_not_lose_messages_in_flight() {
    let seen = run(&Probe::default(), plan(5, [(505, 1_005, cut(Direction::Both))]));
    let passed =
        |from, to| seen.pings(from, to, 0, 505).last().is_some_and(|&(_, _, received)| received > ms(505));
    assert!([(1, 3), (1, 4), (2, 3), (2, 4), (3, 1), (4, 2)].into_iter().any(|(from, to)| passed(from, to)));
}

/// An isolated node cannot communicate with any other node, including other isolated nodes.
#[test]
fn an_isolated_node_receives_no_messages() {
    let inject = Fault::Isolate(Isolate {
        target: nodes(&[1, 2]),
        direction: Direction::Both,
        clients: Clients::Reach,
    });
    let seen = run(&Probe::default(), plan(4, [(505, 1_005, inject)]));
    for (from, to) in [(1, 2), (2, 1), (1, 3), (4, 2)] {
        assert_eq!(before_during_after(&seen, from, to), SHUT, "n{from} to n{to}");
    }
    assert_eq!(before_during_after(&seen, 3, 4), OPEN);
}

/// Clients reach both sides of a partition, or only the other side.
#[test]
fn a_partition_isolates_clients_only_if_configured() {
    for (clients, inside) in [(Clients::Reach, "ok"), (Clients::Cut, "info")] {
        let inject = Fault::Partition(Partition { side: nodes(&[1]), direction: Direction::Both, clients });
        let invocations = [(100, 0, 1), (600, 0, 1), (600, 1, 2), (1_200, 0, 1)];
        let seen = run(&Probe::default(), with_operations(2, &invocations, plan(3, [(505, 1_005, inject)])));
        let words: Vec<&str> =
            seen.run.history.operations().iter().map(|operation| operation.outcome.word()).collect();
        assert_eq!(words, ["ok", inside, "ok", "ok"], "{clients:?}");
    }
}

fn loss(percent: u32, from: Target, to: Target) -> Fault {
    Fault::Loss(Loss { rate: Ratio::from_percent(percent), from, to })
}

/// The given share of messages is lost, only on the given links and only until the fault ends.
#[test]
fn the_given_share_of_messages_is_lost() {
    let seen = run(&Probe::default(), plan(5, [(505, 1_005, loss(30, nodes(&[1, 2, 3]), nodes(&[4, 5])))]));
    let mut kept = 0;
    for from in 1..=3 {
        for to in 4..=5 {
            let [before, during, after] = before_during_after(&seen, from, to);
            assert_eq!([before, after], [OPEN[0], OPEN[2]]);
            kept += during;
            assert_eq!(before_during_after(&seen, to, from), OPEN, "the other way");
        }
    }
    let lost = 1.0 - kept as f64 / 300.0;
    // Three standard deviations of a binomial with 300 trials are 8 %.
    assert!((lost - 0.3).abs() < 0.08, "{lost} of the messages were lost, not 0.3");
    assert_eq!(seen.run.stats.dropped, 300 - kept as u64);
}

/// Messages arrive twice, only on the given links and only until the fault ends.
#[test]
fn a_duplicated_message_arrives_twice() {
    let inject = Fault::Duplicate(Duplicate { rate: HALF, from: Target::All, to: nodes(&[2]) });
    let seen = run(&Probe::default(), plan(3, [(505, 1_005, inject)]));
    let [before, during, after] = before_during_after(&seen, 1, 2);
    assert_eq!([before, after], [OPEN[0], OPEN[2]]);
    assert!((62..=88).contains(&during), "{during} arrivals of 50 messages");
    assert_eq!(before_during_after(&seen, 1, 3), OPEN);
    let more = during + before_during_after(&seen, 3, 2)[1] - 100;
    assert_eq!(seen.run.stats.duplicated as usize, more);
}

/// A duplicated message arrives at the same time as without the fault. Its copy is additional.
#[test]
fn a_copy_does_not_change_the_delay_of_the_original() {
    let inject = Fault::Duplicate(Duplicate { rate: HALF, from: Target::All, to: Target::All });
    let [calm, doubled] =
        [None, Some((505, 1_005, inject))].map(|fault| run(&Probe::default(), plan(3, fault)));
    for (tick, sent, received) in calm.pings(1, 2, 0, 3_000) {
        let arrivals: Vec<Time> = doubled
            .pings(1, 2, 0, 3_000)
            .into_iter()
            .filter(|ping| ping.0 == tick)
            .map(|ping| ping.2)
            .collect();
        assert_eq!(arrivals[0], received, "sent at {sent:?}");
        assert!(arrivals.len() <= 2);
    }
}

/// Faults on the same link make independent random choices: after two losses of one half each, one quarter is left.
#[test]
fn two_losses_on_one_link_are_independent() {
    let loss = || loss(50, Target::All, Target::All);
    let seen = run(&Probe::default(), plan(3, [(505, 1_505, loss()), (505, 1_505, loss())]));
    let kept: usize = [(1, 2), (1, 3), (2, 1), (2, 3), (3, 1), (3, 2)]
        .map(|(from, to)| seen.pings(from, to, 505, 1_505).len())
        .iter()
        .sum();
    // Of 600: four standard deviations are 42.
    assert!((108..=192).contains(&kept), "{kept} of 600 came through");
}

/// A delay is added to the normal delay of the given share of messages. The others are not affected.
#[test]
fn a_delay_is_added_to_the_normal_delay() {
    let add = Latency::Constant(Duration::from_millis(40));
    let inject = Fault::Delay(Delay { add, rate: HALF, from: nodes(&[1]), to: Target::All });
    let seen = run(&Probe::default(), plan(3, [(505, 1_005, inject)]));
    let slow = |(since, until)| {
        let took = seen
            .pings(1, 2, since, until)
            .into_iter()
            .map(|(_, sent, received)| received.since(sent).as_millis());
        let (fast, slow): (Vec<u64>, Vec<u64>) = took.partition(|&took| took <= 10);
        assert!(fast.iter().all(|took| (1..=10).contains(took)), "{fast:?}");
        assert!(slow.iter().all(|took| (41..=50).contains(took)), "{slow:?}");
        slow.len()
    };
    assert_eq!((slow((0, 505)), slow((1_005, 1_505))), (0, 0));
    let during = slow((505, 1_005));
    assert!((15..=35).contains(&during), "{during} of 50 were slow");
}

fn on_links(link: Link) -> Observed {
    let network = Network { link, links: Vec::new() };
    run(&Probe::default(), Plan { network, ..plan(3, []) })
}

/// How often a ping arrived after a later ping of the same sender.
fn overtaken(seen: &Observed) -> usize {
    let received: Vec<u64> = seen.pings(1, 2, 0, 3_000).iter().map(|&(tick, ..)| tick).collect();
    received.windows(2).filter(|pair| pair[0] > pair[1]).count()
}

/// A link that reorders messages delays some of them by up to ten times its longest latency. A link with constant latency keeps their
/// order.
#[test]
fn a_reordering_link_lets_later_messages_overtake() {
    let steady = Link { latency: Latency::Constant(Duration::from_millis(5)), ..Link::default() };
    assert_eq!(overtaken(&on_links(steady.clone())), 0);
    let seen = on_links(Link { reorder: Ratio::from_percent(10), ..steady });
    assert!(overtaken(&seen) > 10);
    let longest =
        seen.pings(1, 2, 0, 3_000).iter().map(|&(_, sent, received)| received.since(sent)).max().unwrap();
    assert!(longest > Duration::from_millis(30) && longest <= Duration::from_millis(55), "{longest}");
}

/// A quiet end stops the reordering when the faults end, at 2.5 seconds.
#[test]
fn no_message_is_held_back_in_a_quiet_end() {
    let latency = Duration::from_millis(5);
    let link = Link { latency: Latency::Constant(latency), reorder: HALF, ..Link::default() };
    for is_quiet in [true, false] {
        let mut plan = Plan { network: link.clone().into(), ..plan(3, []) };
        plan.quiet_end = is_quiet;
        let seen = run(&Probe::default(), plan);
        let is_late = |since, until| {
            seen.pings(1, 2, since, until).iter().any(|&(_, sent, received)| received.since(sent) > latency)
        };
        assert_eq!((is_late(0, 2_400), is_late(2_501, 2_900)), (true, !is_quiet));
    }
}

/// Links can lose and duplicate messages without any fault.
#[test]
fn links_can_lose_and_duplicate_messages_without_a_fault() {
    let percent = Ratio::from_percent;
    let seen = on_links(Link { loss: percent(10), duplicate: percent(20), ..Link::default() });
    let stats = seen.run.stats;
    let share = |count: u64| count as f64 / stats.sent as f64;
    // Of 1,794 messages: three standard deviations are 2 and 3 %.
    assert!((share(stats.dropped) - 0.1).abs() < 0.022, "{} lost", share(stats.dropped));
    assert!((share(stats.duplicated) - 0.18).abs() < 0.03, "{} duplicated", share(stats.duplicated));
}

/// The settings of a single link apply to one direction only.
#[test]
fn settings_of_a_link_apply_to_one_direction() {
    let slow = Link { latency: Latency::Constant(Duration::from_millis(200)), ..Link::default() };
    let (from, to) = (Address::Node(NodeId(1)), Address::Node(NodeId(2)));
    let links = vec![DirectedLink { from, to, link: slow }];
    let network = Network { link: Link::default(), links };
    let seen = run(&Probe::default(), Plan { network, ..plan(3, []) });
    let took = |from, to| {
        let pings = seen.pings(from, to, 0, 2_000);
        pings.iter().map(|&(_, sent, received)| received.since(sent)).collect::<Vec<_>>()
    };
    assert!(took(1, 2).iter().all(|&took| took == Duration::from_millis(200)));
    for (from, to) in [(2, 1), (1, 3), (3, 2)] {
        assert!(took(from, to).iter().all(|&took| took <= Duration::from_millis(10)));
    }
}

/// Two partitions are active at the same time. When one ends, the other stays active.
#[test]
fn two_partitions_are_independent() {
    let side = |ids: &[u32]| {
        Fault::Partition(Partition { side: nodes(ids), direction: Direction::Both, clients: Clients::Reach })
    };
    let seen = run(&Probe::default(), plan(3, [(505, 1_505, side(&[1])), (505, 1_005, side(&[2]))]));
    let counts = |from, to| {
        [(505, 1_005), (1_005, 1_505), (1_505, 2_005)].map(|(a, b)| seen.pings(from, to, a, b).len())
    };
    assert_eq!(counts(1, 2), [0, 0, 50]);
    assert_eq!(counts(1, 3), [0, 0, 50]);
    assert_eq!(counts(2, 3), [0, 50, 50]);
}

/// Faults that are still active at the heal phase end there.
#[test]
fn the_heal_phase_ends_active_faults() {
    let faults = [
        (
            505,
            9_000,
            Fault::Partition(Partition {
                side: nodes(&[1]),
                direction: Direction::Both,
                clients: Clients::Cut,
            }),
        ),
        (505, 9_000, loss(100, nodes(&[2]), Target::All)),
        (505, 9_000, Fault::Pause(Pause { target: nodes(&[3]) })),
        (
            505,
            9_000,
            Fault::Crash(Crash { target: nodes(&[4]), after_effects: None, unsynced: CrashLoss::Nothing }),
        ),
    ];
    let seen = run(&Probe::default(), plan(5, faults));
    assert!(seen.pings(1, 5, 505, 2_500).is_empty() && seen.pings(2, 5, 505, 2_500).is_empty());
    assert_eq!((seen.ticks(3, 520, 2_490), seen.ticks(4, 520, 2_490)), (0, 0));
    for from in 1..=4 {
        assert!(seen.pings(from, 5, 2_500, 2_990).len() > 40, "n{from} sends pings again");
    }
    assert!(seen.of(4, 2_500, 2_510).contains(&Note::Started { records: 0 }));
}
