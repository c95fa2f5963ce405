//! Which lost writes of a run form one loss. The leader n3 is isolated from 2.002 s to 6 s, and n1 is leader from 2.6 s.

use super::*;

/// The writes of the client 1 in these steps, which begin every 100 ms.
fn writes(steps: impl Iterator<Item = usize>) -> BTreeSet<OperationId> {
    steps.map(|step| OperationId(4 * step + 1)).collect()
}

/// The number of writes and the period in milliseconds of each loss, and the number of writes that no failover explains.
fn losses(history: &TestHistory, events: &ClusterEvents) -> (Vec<(u64, u64)>, usize) {
    let requests = Requests::of(history, label, at(10_000)).expect("the history has operations");
    let measures =
        requests.measure(events, &MeasurementSettings::default()).expect("requests have succeeded");
    let each = measures.losses().iter().map(|loss| (loss.count, loss.period.as_millis())).collect();
    (each, measures.measured().lost_without_failover.len())
}

fn served() -> TestHistory {
    steady(|_, _| true)
}

fn down(node: u32, from: u64) -> Vec<Down> {
    vec![Down { node: NodeId(node), from: at(from), until: None }]
}

fn with_third_leader(mut events: ClusterEvents, elected: u64) -> ClusterEvents {
    events.leadership.push(Leadership { at: at(elected), what: LeadershipChange::BecameLeader(NodeId(2)) });
    events
}

#[test]
fn a_former_leader_loses_writes_until_its_fault_ends() {
    let events = ClusterEvents { lost: writes((22..=30).step_by(2)), ..events() };
    assert_eq!(losses(&served(), &events), (vec![(5, 800)], 0));
    assert_eq!(losses(&served(), &with_third_leader(events.clone(), 3_500)), (vec![(5, 800)], 0));

    let stopped = ClusterEvents { downs: down(3, 2_500), ..events.clone() };
    assert_eq!(losses(&served(), &stopped), (vec![(2, 295), (3, 400)], 3));
    let second_crash = with_third_leader(ClusterEvents { downs: down(1, 3_100), ..events }, 3_500);
    assert_eq!(losses(&served(), &second_crash), (vec![(2, 200), (3, 495)], 0));
}

#[test]
fn a_client_that_stays_with_a_former_leader_extends_its_loss() {
    let events = ClusterEvents { lost: writes(22..=70), ..events() };
    assert_eq!(losses(&served(), &events), (vec![(49, 4_800)], 0));

    let lost = &events.lost | &writes(80..=80);
    let second_crash = with_third_leader(ClusterEvents { lost, downs: down(1, 8_010), ..events }, 8_500);
    assert_eq!(losses(&served(), &second_crash), (vec![(49, 4_800), (1, 5)], 0));
}

#[test]
fn without_leaders_a_crash_splits_a_loss_only_if_the_client_noticed_it() {
    let events = ClusterEvents { lost: writes(22..=40), downs: down(2, 3_050), ..ClusterEvents::default() };
    assert_eq!(losses(&served(), &events).0, [(19, 1_800)]);
    assert_eq!(losses(&steady(|_, now| now != 3_100), &events).0, [(9, 800), (9, 845)]);
}

#[test]
fn an_answer_that_arrives_after_a_crash_is_lost_in_that_crash() {
    let lost = [OperationId(4 * 29 + 3), OperationId(4 * 30 + 1)].into();
    let events = ClusterEvents { lost, downs: down(2, 3_003), ..ClusterEvents::default() };
    assert_eq!(losses(&served(), &events).0, [(2, 100)]);
}
