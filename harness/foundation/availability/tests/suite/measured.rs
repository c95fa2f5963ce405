//! Measurements, checked against values computed by hand.

use super::*;

/// Requests for 9.905 s; down from the request at 2.000 s to the success at 4.005 s; 80 of 400 operations failed.
#[test]
fn an_outage_is_measured_to_the_nanosecond() {
    let measured = measured(&steady(outage), &events());
    let whole = measured.whole();
    assert_eq!((whole.invoked, whole.served), (400, 320));
    assert_eq!((whole.measured, whole.down()), (ms(9_905), ms(2_005)));
    assert_eq!((whole.mtbf(), whole.mttr()), (Some(ms(7_900)), Some(ms(2_005))));
    assert_eq!(whole.availability().unwrap().to_string(), "79.7576%"); // 7900 / 9905
    assert_eq!(whole.success().to_string(), "80%");
    let by_window: Vec<(u64, u64)> =
        whole.windows.iter().map(|window| (window.invoked, window.served)).collect();
    assert_eq!(by_window[1..5], [(40, 40), (40, 0), (40, 0), (40, 40)]);
    let budget = whole.budget(Ratio::from_percent(90));
    assert_eq!(budget.downtime_left().to_string(), "-1014.5ms");
    assert_eq!(budget.unserved_left(), -40);
}

/// Of two active faults, the one that began closest to the beginning of the gap is named first. Without faults there
/// is no cause.
#[test]
fn a_gap_names_its_closest_fault_first() {
    let measured = measured(&steady(outage), &events());
    let gap = &measured.whole().unavailable[0];
    assert_eq!((gap.from, gap.until, gap.ended, gap.invoked), (at(2_000), at(4_005), GapEnd::Served, 84));
    assert_eq!(gap.causes, [Cause::Fault(1), Cause::Fault(0)]);
    let down = ClusterEvents {
        downs: vec![Down { node: NodeId(7), from: at(1_990), until: None }],
        ..ClusterEvents::default()
    };
    let named = |events: &ClusterEvents| of_the_outage(events).whole().unavailable[0].causes.clone();
    assert_eq!(named(&down), [Cause::Down(0)]);
    assert_eq!(named(&ClusterEvents::default()), []);
}

fn of_the_outage(events: &ClusterEvents) -> Measured {
    measured(&steady(outage), events)
}

/// A fault that ended long before the gap or began after it is not a cause. A fault that began during the gap is one.
#[test]
fn exactly_the_faults_that_overlap_a_gap_are_causes() {
    let mut events = events();
    events.faults[0].end = at(1_400);
    let causes = |events: &ClusterEvents| of_the_outage(events).whole().unavailable[0].causes.clone();
    events.faults[1].begin = at(4_100);
    assert_eq!(causes(&events), []);
    events.faults[1].begin = at(2_600);
    assert_eq!(causes(&events), [Cause::Fault(1)]);
}

/// If a fault took a node down, the downtime is not a second cause. A downtime without a fault is a cause.
#[test]
fn a_node_that_a_fault_took_down_is_not_named_twice() {
    let down = |node, from| Down { node: NodeId(node), from: at(from), until: None };
    let events = ClusterEvents { downs: vec![down(3, 2_002), down(7, 2_500)], ..events() };
    let causes = of_the_outage(&events).whole().unavailable[0].causes.clone();
    let words = ["isolate on n3 from 2.002s", "n7 down from 2.500s", "slow-disk on n2 from 0.500s"];
    assert_eq!(events.describe_all(&causes), words);
}

/// If one region is cut off, only its availability is affected. The system still serves others.
#[test]
fn a_region_has_an_availability_of_its_own() {
    let measured = measured(&steady(|client, now| client < 2 || outage(client, now)), &events());
    let down = |scope: Scope| measured.service(&scope).unwrap().unavailable.len();
    assert_eq!(down(Scope::Whole), 0);
    assert_eq!((down(Scope::Region("eu".into())), down(Scope::Region("us".into()))), (0, 1));
    assert_eq!((down(Scope::Kind("read".into())), down(Scope::Client(ClientId(3)))), (0, 1));
    assert_eq!(measured.service(&Scope::Region("mars".into())), None);
}

/// The same for kinds of operations: reads continue while all writes fail.
#[test]
fn a_kind_has_an_availability_of_its_own() {
    let history = steady(|client, now| client % 2 == 0 || outage(client, now));
    let bounds = Bounds { unavailable_at_most: Some(ms(1_000)), ..Bounds::default() };
    assert_eq!(judge(&history, &events(), &bounds.clone()), Verdict::Ok);
    violated_because(
        &judge(&history, &events(), &Bounds { of: BoundScope::EachKind, ..bounds }),
        "write operations unavailable for 2.01s, longer than 1s",
        "from 2.000s to 4.005s (2.01s) none of 42 operations succeeded: isolate on n3 from 2.002s; slow-disk on n2 from 0.500s",
    );
}

/// Detected 398 ms after the loss, followed by n1, served again at 4.005 s: computed by hand.
#[test]
fn a_failover_lasts_from_its_fault_to_the_first_success() {
    let measured = measured(&steady(outage), &events());
    let [failover] = &measured.failovers[..] else { panic!("{:?}", measured.failovers) };
    assert_eq!(
        (failover.from, failover.to, failover.cause),
        (NodeId(3), Some(NodeId(1)), Some(Cause::Fault(1)))
    );
    assert_eq!((failover.lost, failover.detection), (at(2_002), Some(ms(398))));
    assert_eq!((failover.rto.at_least, failover.rto.at_most), (ms(2_003), Some(ms(2_003))));
    assert_eq!((failover.rpo, failover.lost_writes.len()), (Duration::ZERO, 0));
}

/// Writes acknowledged at 1.905 s and 1.405 s are lost. The older one is 597 ms older than the loss of the leader at
/// 2.002 s.
#[test]
fn the_oldest_lost_write_determines_the_rpo() {
    let history = steady(outage);
    let lost: BTreeSet<OperationId> = [4 * 14 + 1, 4 * 19 + 3, 4 * 25 + 1].map(OperationId).into();
    let events = ClusterEvents { lost, ..events() };
    let failover = &measured(&history, &events).failovers[0];
    // The third write was never acknowledged, so it may be lost.
    assert_eq!((failover.rpo, failover.lost_writes.len()), (ms(597), 2));
    violated_because(
        &judge(&history, &events, &Bounds { rpo: Some(ms(500)), ..Bounds::default() }),
        "the failover from n3 lost 2 acknowledged writes, up to 597ms old (limit: 500ms)",
        "leader n3 lost: isolate on n3 from 2.002s; detected after 398ms; n1 elected after 598ms; clients served \
         again after 2s",
    );
    violated_because(
        &judge(&history, &events, &Bounds { lost_writes: Some(1), ..Bounds::default() }),
        "the failover from n3 lost 2 acknowledged writes (limit: 1)",
        "leader n3 lost",
    );
    let enough = Bounds { rpo: Some(ms(597)), lost_writes: Some(2), ..Bounds::default() };
    assert_eq!(judge(&history, &events, &enough), Verdict::Ok);
}

/// A term ends with the crash, not with the slow disk before it. A new term of the same leader without a fault is not
/// a failover.
#[test]
fn a_failover_begins_with_the_fault_that_took_the_leader_down() {
    let lead =
        |millis, node| Leadership { at: at(millis), what: LeadershipChange::BecameLeader(NodeId(node)) };
    let mut events = events();
    events.downs = vec![Down { node: NodeId(2), from: at(5_000), until: Some(at(5_050)) }];
    events.leadership = vec![lead(0, 2), lead(1_000, 2), lead(5_300, 3), lead(7_000, 1)];
    let failovers = measured(&steady(|_, _| true), &events).failovers;
    let seen: Vec<_> =
        failovers.iter().map(|failover| (failover.from.0, failover.cause, failover.lost)).collect();
    // The slow disk affected n2 in its first term, and its second term began during the fault.
    let expected =
        [(2, Some(Cause::Fault(0)), at(500)), (2, Some(Cause::Down(0)), at(5_000)), (3, None, at(7_000))];
    assert_eq!(seen, expected);
}

/// Latencies are reported per region and fault phase, with the number of operations that did not succeed.
#[test]
fn latencies_are_grouped_by_region_and_fault_phase() {
    let mut events = events();
    events.faults.remove(0);
    let measured = measured(&steady(outage), &events);
    let of = |region: &str, fault_phase| {
        let mut entries = measured.latencies.iter();
        let found =
            entries.find(|latency| latency.region == region && latency.fault_phase == fault_phase).unwrap();
        (found.served, found.unserved, found.percentiles.map(|percentiles| percentiles.p99))
    };
    assert_eq!(of("eu", FaultPhase::Before), (40, 0, Some(ms(5))));
    // The requests of 2.000 s were open when the fault began at 2.002 s. Those of 6.000 s were invoked when it ended.
    assert_eq!(of("eu", FaultPhase::During), (42, 40, Some(ms(5))));
    assert_eq!(of("us", FaultPhase::After), (78, 0, Some(ms(5))));
}
