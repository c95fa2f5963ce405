//! Availability bounds that accept, reject, or cannot be decided.

use super::*;

/// A loss that is detected too late is a violation. Without a recorded detection the verdict is unknown.
#[test]
fn the_detection_time_has_a_bound() {
    let history = steady(outage);
    let bound = |millis| Bounds { detection: Some(ms(millis)), ..Bounds::default() };
    assert_eq!(judge(&history, &events(), &bound(398)), Verdict::Ok);
    violated_because(
        &judge(&history, &events(), &bound(397)),
        "the loss of leader n3 was detected after 398ms, later than 397ms",
        "leader n3 lost: isolate on n3 from 2.002s",
    );
    let mut events = events();
    events.leadership.truncate(1);
    events.downs = vec![Down { node: NodeId(3), from: at(8_000), until: None }];
    unknown_because(
        &judge(&history, &events, &bound(397)),
        "it is unknown when the loss was detected: leader n3",
    );
}

/// An acknowledged write that was lost without a later failover breaks every bound on lost writes.
#[test]
fn a_write_lost_without_a_failover_is_a_violation() {
    let history = steady(outage);
    let events = ClusterEvents { lost: [OperationId(4 * 90 + 1)].into(), ..events() };
    let bounds = Bounds { rpo: Some(Duration::from_secs(60)), ..Bounds::default() };
    let verdict = judge(&history, &events, &bounds);
    let violation = verdict.violation().unwrap();
    assert_eq!(violation.summary, "1 acknowledged writes were lost without a later failover");
    assert_eq!(violation.operations, [OperationId(361)]);
}

/// Each bound accepts its exact value, and rejects one nanosecond or one millionth less.
#[test]
fn bounds_are_exact() {
    let (history, events) = (steady(outage), events());
    let just = |span: Duration| Duration::from_nanos(span.as_nanos() - 1);
    let none = Bounds::default;
    let edges = [
        (
            Bounds { availability: Some(Ratio::from_ppm(797_576)), ..none() },
            Bounds { availability: Some(Ratio::from_ppm(797_577)), ..none() },
        ),
        (
            Bounds { success: Some(Ratio::from_percent(80)), ..none() },
            Bounds { success: Some(Ratio::from_ppm(800_001)), ..none() },
        ),
        (
            Bounds { unavailable_at_most: Some(ms(2_005)), ..none() },
            Bounds { unavailable_at_most: Some(just(ms(2_005))), ..none() },
        ),
        (Bounds { rto: Some(ms(2_003)), ..none() }, Bounds { rto: Some(just(ms(2_003))), ..none() }),
        (Bounds { p99: Some(ms(5)), ..none() }, Bounds { p99: Some(just(ms(5))), ..none() }),
    ];
    for (kept, broken) in edges {
        assert_eq!(judge(&history, &events, &kept.clone()), Verdict::Ok, "{kept:?}");
        assert!(judge(&history, &events, &broken.clone()).violation().is_some(), "{broken:?}");
    }
}

/// Several broken bounds give one violation that names all of them.
#[test]
fn all_broken_bounds_are_reported() {
    let bounds =
        Bounds { availability: Some(Ratio::ONE), rto: Some(ms(1)), p99: Some(ms(1)), ..Bounds::default() };
    let verdict = judge(&steady(outage), &events(), &bounds);
    violated_because(
        &verdict,
        "whole system available for 79.7576% of 9.91s, less than 100%",
        "isolate on n3",
    );
    violated_because(
        &verdict,
        &verdict.violation().unwrap().summary.clone(),
        "also: clients not served for 2s after the loss of leader n3",
    );
    violated_because(
        &verdict,
        &verdict.violation().unwrap().summary.clone(),
        "also: p99 latency in region us",
    );
}

/// If availability cannot be measured, the verdict is unknown, with the reason.
#[test]
fn a_degenerate_history_is_unknown() {
    let bounds = || Bounds { availability: Some(Ratio::from_percent(50)), ..Bounds::default() };
    let calm = ClusterEvents::default();
    unknown_because(&judge(&TestHistory::new(), &calm, &bounds()), "the history has no operations");
    unknown_because(&judge(&steady(|_, _| false), &calm, &bounds()), "none of 400 operations succeeded");
    let mut instant = TestHistory::new();
    let id = invoke(&mut instant, 0, "read", 1_000);
    instant.complete(id, Outcome::Ok(()), None, at(1_000));
    unknown_because(&judge(&instant, &calm, &bounds()), "all operations happened at 1.000s");
    let mut backwards = steady(|_, _| true);
    invoke(&mut backwards, 0, "read", 1_000);
    unknown_because(&judge(&backwards, &calm, &bounds()), "time ran backwards: operation 400");
    let mut early = TestHistory::new();
    let id = invoke(&mut early, 0, "read", 1_000);
    early.complete(id, Outcome::Ok(()), None, at(999));
    unknown_because(&judge(&early, &calm, &bounds()), "time ran backwards: operation 0");
    unknown_because(&judge(&steady(|_, _| true), &calm, &Bounds::default()), "no bound is set");
}

/// An outage that the end of the history cuts off is unknown while it is shorter than the bound, and then a
/// violation.
#[test]
fn an_outage_without_an_end_is_unknown_until_it_breaks_the_bound() {
    let history = steady(|_, now| now < 8_000);
    let bound = |millis| Bounds { unavailable_at_most: Some(ms(millis)), ..Bounds::default() };
    unknown_because(
        &judge(&history, &ClusterEvents::default(), &bound(5_000)),
        "the outage lasted until the end of the history",
    );
    assert!(judge(&history, &ClusterEvents::default(), &bound(1_000)).violation().is_some());
    // The leader is lost at 8 s, and there is no new leader.
    let mut events = events();
    events.leadership.truncate(1);
    events.downs = vec![Down { node: NodeId(3), from: at(8_000), until: None }];
    let rto = |millis| Bounds { rto: Some(ms(millis)), ..Bounds::default() };
    unknown_because(
        &judge(&history, &events, &rto(5_000)),
        "whether clients were served within 5s: leader n3 lost: n3 down from 8.000s",
    );
    assert!(judge(&history, &events, &rto(1_000)).violation().is_some());
    events.leadership.clear();
    unknown_because(&judge(&history, &events, &rto(1_000)), "no node became leader");
}

/// A write waits behind a slow read until the run ends. Only a read that is not served leaves it open how long the outage lasts.
#[test]
fn a_kind_that_only_waited_behind_another_has_no_open_outage() {
    let verdict = |read: Outcome<()>, bound| {
        let mut history = steady(|_, _| true);
        let id = invoke(&mut history, 0, "read", 10_000);
        history.complete(id, read, None, at(10_700));
        let mut requests = Requests::of(&history, label, at(10_700)).unwrap();
        let write = Label { region: "eu".to_owned(), kind: "write".to_owned() };
        requests.was_not_sent(ClientId(0), write, at(10_050)..at(10_700), at(10_700));
        let measures = requests.measure(&ClusterEvents::default(), &MeasurementSettings::default()).unwrap();
        let bounds =
            Bounds { unavailable_at_most: Some(ms(bound)), of: BoundScope::EachKind, ..Bounds::default() };
        bounds.judge(measures.measured())
    };
    assert_eq!(verdict(Outcome::Ok(()), 1_000), Verdict::Ok);
    violated_because(
        &verdict(Outcome::Ok(()), 600),
        "read operations unavailable for 700ms, longer than 600ms",
        "write operations unavailable for 650ms",
    );
    unknown_because(&verdict(Outcome::Info("timeout".into()), 1_000), "read operations");
}

/// Without requests the moment of recovery is unknown: the recovery time is a range, and a bound within it is
/// undecided.
#[test]
fn a_recovery_without_requests_is_a_range() {
    // Requests succeed until 2 s and fail until 2.5 s. There are none until 9 s.
    let mut history = TestHistory::new();
    for now in (0..100).map(|step| step * 100).filter(|now| !(2_500..9_000).contains(now)) {
        let id = invoke(&mut history, 0, "read", now);
        let outcome =
            if !(2_000..9_000).contains(&now) { Outcome::Ok(()) } else { Outcome::Info("lost".into()) };
        history.complete(id, outcome, None, at(now + 5));
    }
    let failover = &measured(&history, &events()).failovers[0];
    assert_eq!((failover.rto.at_least, failover.rto.at_most), (ms(403), Some(ms(7_003))));
    let rto = |millis| judge(&history, &events(), &Bounds { rto: Some(ms(millis)), ..Bounds::default() });
    assert_eq!(rto(7_003), Verdict::Ok);
    unknown_because(&rto(1_000), "it is unknown whether clients were served within 1s");
    assert!(rto(400).violation().is_some());
}

/// Bounds can be written and read back in any format of scenarios. Misspelled names are rejected.
#[test]
fn bounds_are_serializable() {
    let bounds = Bounds {
        availability: Some(Ratio::from_ppm(999_000)),
        unavailable_at_most: Some(ms(2_000)),
        of: BoundScope::EachRegion,
        ..Bounds::default()
    };
    let text = serde_json::to_string(&bounds).unwrap();
    assert!(
        text.starts_with(r#"{"availability":0.999,"unavailable-at-most":"2s","of":"each-region""#),
        "{text}"
    );
    assert_eq!(serde_json::from_str::<Bounds>(&text).unwrap(), bounds);
    let typo = serde_json::from_str::<Bounds>(r#"{"avialability": 0.9}"#).unwrap_err().to_string();
    assert!(typo.contains("unknown field `avialability`"), "{typo}");
}

/// An election within the bound shows a detection in time, and a loss to which no node reacts does not pass.
#[test]
fn the_detection_bound_of_a_run_needs_a_reaction() {
    let judge = |kept: &[usize], millis| {
        let all = events();
        let events =
            ClusterEvents { leadership: kept.iter().map(|&index| all.leadership[index]).collect(), ..all };
        let requests = Requests::of(&steady(outage), label, at(10_000)).unwrap();
        let measures = requests.measure(&events, &MeasurementSettings::default()).unwrap();
        Bounds { detection: Some(ms(millis)), ..Bounds::default() }.judge_run(&measures)
    };
    assert_eq!([judge(&[0, 2], 598), judge(&[0], 3_998)], [Verdict::Ok, Verdict::Ok]);
    unknown_because(&judge(&[0, 2], 597), "it is unknown when the loss was detected");
    unknown_because(
        &judge(&[0], 3_997),
        "no node became a candidate while the leader was lost: isolate on n3",
    );
}
