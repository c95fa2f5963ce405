//! The samples that a run adds to the distributions. The leader n3 is isolated from 2.002 s, and n1 is leader from 2.6 s.

use stormglass_availability::Measures;

use super::*;

/// The number of samples and the largest one in milliseconds.
fn samples(name: &str, served: impl Fn(u32, u64) -> bool, events: &ClusterEvents) -> Option<(u64, u64)> {
    let requests = Requests::of(&steady(served), label, at(10_000)).expect("the history has operations");
    let all = requests
        .measure(events, &MeasurementSettings::default())
        .expect("requests have succeeded")
        .distributions();
    let (_, found) = all.into_iter().find(|(own, _)| *own == name)?;
    Some((found.samples(), found.percentile(100).as_millis()))
}

#[test]
fn a_failover_lasts_until_the_last_client_is_served() {
    // The last failure is at 4.405 s. The client then pauses until its next request.
    let served = |client, now| !(2_000..3_000 + 500 * u64::from(client)).contains(&now);
    assert_eq!(samples(Measures::FAILOVER_TIME, served, &events()), Some((1, 4_405 - 2_002)));
    assert_eq!(samples(Measures::WITHOUT_LEADER, served, &events()), Some((1, 598)));
    assert_eq!(samples(Measures::REQUEST_LATENCY, served, &events()), Some((396 - 70, 5)));
}

#[test]
fn a_successful_write_shows_a_leader_and_a_read_does_not() {
    let only = |served| move |client, now| client == served || outage(client, now);
    assert_eq!(samples(Measures::WITHOUT_LEADER, only(0), &events()), Some((1, 598)));
    assert_eq!(samples(Measures::WITHOUT_LEADER, only(1), &events()), None);
}

#[test]
fn a_leader_without_a_successor_is_missing_until_the_end() {
    let mut events =
        ClusterEvents { downs: vec![Down { node: NodeId(3), from: at(2_002), until: None }], ..events() };
    events.leadership.truncate(1);
    assert_eq!(samples(Measures::WITHOUT_LEADER, |_, now| now < 2_000, &events), Some((1, 7_998)));
}
