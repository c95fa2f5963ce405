//! A recording contains everything that the page of a run shows, and agrees with the run.

use stormglass_core::id::Address;
use stormglass_core::random::Seed;
use stormglass_core::time::Time;
use stormglass_core::trace::Kind;
use stormglass_explore::incident::Messages;
use stormglass_plan::engine::Tracing;

use crate::sweeps::case;

/// The recorded trace equals that of the run, and each recorded state equals the state when stepping through the run.
#[test]
fn a_recording_agrees_with_stepping_through_the_run() {
    let case = case("correct");
    let recording = case.record(Seed(3)).unwrap();
    let run = case.run(Seed(3), Tracing::On).unwrap();
    assert_eq!(recording.trace, run.trace.unwrap());
    assert_eq!((recording.report.digest, recording.every), (run.digest, 1));
    let mut walk = case.walk(Seed(3)).unwrap();
    let (mut records, mut states) = (0, recording.states.iter().peekable());
    let mut compared = 0;
    while walk.forward() {
        records += walk.last().len();
        while let Some(state) = states.next_if(|state| state.after == records) {
            assert_eq!(
                walk.snapshot(state.address).unwrap().state,
                state.text,
                "{} after {records}",
                state.address
            );
            compared += 1;
        }
    }
    assert!(compared > 100 && states.peek().is_none(), "{compared}");
}

/// Operations are those of the history, with the node that responded. Members are named, nodes first.
#[test]
fn a_recording_names_members_and_operations() {
    let recording = case("correct").record(Seed(3)).unwrap();
    let nodes: Vec<bool> = recording.members.iter().map(|member| member.address.node().is_some()).collect();
    assert_eq!(nodes, [true, false, false, false]);
    assert_eq!(recording.operations.len(), recording.report.invoked);
    let invokes = recording.trace.records.iter().filter(|record| record.kind == Kind::Invoke);
    let asked: Vec<(Time, Option<Address>)> = invokes.map(|record| (record.at, record.address)).collect();
    let operations = recording.operations.iter();
    assert_eq!(asked, operations.map(|asked| (asked.at, Some(asked.client))).collect::<Vec<_>>());
    assert!(recording.operations.iter().all(|asked| asked.outcome != "ok" || asked.server.is_some()));
}

/// The recording of a run that panics ends at the panic, and contains everything before it.
#[test]
fn a_panic_is_recorded_up_to_where_it_happened() {
    let recording = case("panics").record(Seed(1)).unwrap();
    assert_eq!(recording.report.verdict.check(), "panic");
    let whole = case("correct").record(Seed(1)).unwrap();
    let (cut, all) = (&recording.trace.records, &whole.trace.records);
    assert!(cut.len() > 20 && cut.len() < all.len(), "{} of {}", cut.len(), all.len());
    assert_eq!(cut[..], all[..cut.len()]);
    let answered = recording.operations.iter().filter(|asked| asked.outcome == "ok").count();
    assert!((5..10).contains(&answered), "{answered}");
}

#[test]
fn an_excerpt_ends_at_a_panic_and_none_follows_it() {
    let (case, end) = (case("panics"), Time::from_nanos(2_900_000_000));
    let whole = case.record(Seed(1)).unwrap();
    let (excerpt, _) = case.record_incident(Seed(1), Messages::Between(Time::ZERO, end)).unwrap();
    assert_eq!(excerpt.trace, whole.trace);
    assert_eq!(excerpt.report.verdict.violation().unwrap().at, whole.report.verdict.violation().unwrap().at);
    let (_, later) = case.record_incident(Seed(1), Messages::Between(end, Time::MAX)).unwrap();
    assert_eq!(later.excerpts, Some(Vec::new()));
}

#[test]
fn every_planned_request_fails_in_a_system_that_never_answers() {
    let case = case("silent");
    let (_, incident) = case.record_incident(Seed(1), Messages::Selected).unwrap();
    let failed: u64 = incident.traffic.regions[0].1.iter().map(|interval| interval.failed).sum();
    assert_eq!(failed as usize, case.start(Seed(1)).unwrap().0.operations.len());
}
