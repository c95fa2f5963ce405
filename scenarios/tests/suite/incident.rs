//! The overview of a run agrees with its measures, and its excerpts agree with its whole trace.

use stormglass::Scenario;
use stormglass::check::availability::Scope;
use stormglass::core::trace::{Kind, Record};
use stormglass::plan::engine::Tracing;
use stormglass::prelude::*;
use stormglass_explore::Case;
use stormglass_explore::incident::Messages;
use stormglass_scenarios::{library, registry};

use crate::support::stormglass;

const DRILL: &str = "deployment/region-loss";

fn case(name: &str) -> Case {
    changed_case(name, |scenario| scenario)
}

fn changed_case(name: &str, change: fn(Scenario) -> Scenario) -> Case {
    let registry = registry();
    let scenario = change(library().load(name, &registry).unwrap().scenario);
    registry.get(&scenario.system).unwrap().case(&scenario).unwrap()
}

/// Only a few messages are recorded, because the overview does not depend on them.
fn few() -> Messages {
    Messages::Between(Time::ZERO, Time::from_nanos(1))
}

#[test]
fn the_intervals_of_each_region_add_up_to_its_measures() {
    for (name, seeds) in [(DRILL, 1), ("raft/storm", 8), ("dns/storm", 3)] {
        let (case, mut errors) = (case(name), 0);
        for seed in 0..seeds {
            let (recording, incident) = case.record_incident(Seed(seed), few()).unwrap();
            let services = recording.report.availability.unwrap().unwrap().services;
            for (region, intervals) in incident.traffic.regions {
                let service = services.iter().find(|it| it.scope == Scope::Region(region.clone())).unwrap();
                let sums =
                    intervals.iter().fold((0, 0), |sums, it| (sums.0 + it.requests, sums.1 + it.failed));
                assert_eq!(
                    sums,
                    (service.invoked, service.invoked - service.served),
                    "{name} {seed} {region}"
                );
                errors += sums.1;
            }
        }
        assert!(errors > 0, "{name}");
    }
}

#[test]
fn the_marks_after_a_fault_tell_the_incident_in_order() {
    for (name, expected) in [
        (DRILL, &["detection", "failover", "promotion", "DNS", "alert", "resolution", "failback"][..]),
        ("failover/storm", &["detection", "failover", "promotion"]),
        ("raft/storm", &["detection", "promotion"]),
        ("dns/endpoints-killed", &["DNS", "DNS"]),
    ] {
        let case = case(name);
        let tells_it = |seed| {
            let (recording, incident) = case.record_incident(Seed(seed), few()).unwrap();
            let mut marks =
                incident.marks.in_order().into_iter().filter(|mark| mark.at >= recording.faults[0].at);
            expected.iter().all(|&kind| marks.any(|mark| mark.milestone.kind().name() == kind))
        };
        assert!((0..5).any(tells_it), "{name}");
    }
}

#[test]
fn excerpts_have_exactly_the_events_of_their_times() {
    let case = changed_case(DRILL, |scenario| scenario.chaos(Duration::from_secs(60)));
    let whole = case
        .clone()
        .logging(&"off".parse().unwrap())
        .run(Seed(1), Tracing::On)
        .unwrap()
        .trace
        .unwrap()
        .records;
    let second = |seconds| Time::ZERO + Duration::from_secs(seconds);
    for messages in [Messages::Selected, Messages::Between(second(5), second(6))] {
        let (recording, incident) = case.record_incident(Seed(1), messages).unwrap();
        let is_recorded =
            |at: Time| incident.excerpts.as_ref().unwrap().iter().any(|span| span.contains(&at));
        // The cause of a timer that was set before the excerpt is unknown.
        let event = |record: &Record| Record { cause: record.id, ..record.clone() };
        // Selected excerpts abridge the step in which a restarted node applies its whole log.
        let abridged =
            recording.trace.records.iter().filter(|record| record.text.contains("events of this step"));
        let abridged: Vec<Time> = abridged.map(|record| record.at).collect();
        let is_kept = |record: &&Record| record.kind != Kind::Event || !abridged.contains(&record.at);
        let recorded: Vec<Record> = recording.trace.records.iter().filter(is_kept).map(event).collect();
        let expected: Vec<Record> =
            whole.iter().filter(|record| is_recorded(record.at)).filter(is_kept).map(event).collect();
        assert!(expected.len() < whole.len() / 2 && is_recorded(recording.faults[0].at));
        assert_eq!(recorded.len(), expected.len());
        for (recorded, expected) in recorded.into_iter().zip(&expected) {
            assert!(recorded == *expected || expected.text.len() > 2_000, "{recorded}\n{expected}");
        }
        let invoked = recording.operations.iter().filter(|operation| is_recorded(operation.at));
        assert_eq!(invoked.count(), expected.iter().filter(|record| record.kind == Kind::Invoke).count());
        let has_all_marks = incident.marks.in_order().iter().all(|mark| is_recorded(mark.at));
        assert_eq!(has_all_marks, messages == Messages::Selected);
    }
}

#[test]
fn messages_that_cannot_be_recorded_are_rejected() {
    for (format, messages, expected) in [
        ("json", "all", "only works with --format html"),
        ("html", "5s", "expected two times"),
        ("html", "5..6s", "`5` is not a duration"),
        ("html", "6s..5s", "5s must be later than 6s"),
        ("html", "1d..2d", "the run ends at"),
    ] {
        let line = ["replay", "raft/storm", "--seed", "1", "--format", format, "--messages", messages];
        let error = stormglass(&line).unwrap_err();
        assert!(error.contains(expected), "{error}");
    }
}
