//! Availability: measured from handwritten histories, and predicted by formulas.

mod bounds;
mod distributions;
mod gaps;
mod losses;
mod measured;
mod model;
mod yearly;

use std::collections::BTreeSet;

use stormglass_availability::{
    BoundScope, Bounds, Cause, ClusterEvents, Down, FaultPhase, FaultSpan, GapEnd, Label, Leadership,
    LeadershipChange, Measured, MeasurementSettings, Requests, Scope, measure, within_bounds,
};
use stormglass_core::history::{History, Operation, OperationId, Outcome};
use stormglass_core::id::{ClientId, NodeId, ProcessId};
use stormglass_core::random::Ratio;
use stormglass_core::time::{Duration, Time};
use stormglass_core::verdict::Verdict;

type TestHistory = History<&'static str, ()>;

fn at(millis: u64) -> Time {
    Time::ZERO + ms(millis)
}

fn ms(millis: u64) -> Duration {
    Duration::from_millis(millis)
}

/// Clients 0 and 1 are in `eu`, the others in `us`.
fn label(operation: &Operation<&'static str, ()>) -> Label {
    let region = if operation.client.0 < 2 { "eu" } else { "us" };
    Label { region: region.to_owned(), kind: operation.op.to_owned() }
}

fn invoke(history: &mut TestHistory, client: u32, op: &'static str, from: u64) -> OperationId {
    history.invoke(ProcessId(u64::from(client)), ClientId(client), op, at(from))
}

/// Two clients per region invoke an operation every 100 ms for ten seconds, each takes 5 ms. `served` decides which
/// succeed.
fn steady(served: impl Fn(u32, u64) -> bool) -> TestHistory {
    let mut history = TestHistory::new();
    for step in 0..100 {
        let now = step * 100;
        let open: Vec<(u32, OperationId)> = (0..4)
            .map(|client| {
                let op = if client % 2 == 0 { "read" } else { "write" };
                (client, invoke(&mut history, client, op, now))
            })
            .collect();
        for (client, id) in open {
            let outcome =
                if served(client, now) { Outcome::Ok(()) } else { Outcome::Fail("no leader".into()) };
            history.complete(id, outcome, None, at(now + 5));
        }
    }
    history
}

/// The leader n3 is isolated from 2.002 s to 6 s. n2 detects it at 2.4 s, and n1 is leader from 2.6 s.
fn events() -> ClusterEvents {
    let fault = |name: &str, begin, end, nodes: &[u32]| FaultSpan {
        name: name.to_owned(),
        begin: at(begin),
        end: at(end),
        nodes: nodes.iter().copied().map(NodeId).collect(),
    };
    let lead = |millis, what| Leadership { at: at(millis), what };
    ClusterEvents {
        faults: vec![fault("slow-disk", 500, 9_000, &[2]), fault("isolate", 2_002, 6_000, &[3])],
        leadership: vec![
            lead(100, LeadershipChange::BecameLeader(NodeId(3))),
            lead(2_400, LeadershipChange::SuspectedLoss(NodeId(2))),
            lead(2_600, LeadershipChange::BecameLeader(NodeId(1))),
        ],
        ..ClusterEvents::default()
    }
}

/// All operations fail from 2 s to 4 s.
fn outage(_: u32, now: u64) -> bool {
    !(2_000..4_000).contains(&now)
}

fn measured(history: &TestHistory, events: &ClusterEvents) -> Measured {
    measure(history, label, events, &MeasurementSettings::default()).expect("a history that can be measured")
}

fn judge(history: &TestHistory, events: &ClusterEvents, bounds: &Bounds) -> Verdict {
    within_bounds(history, label, events, bounds)
}

fn unknown_because(verdict: &Verdict, why: &str) {
    let Verdict::Unknown(undecided) = verdict else { panic!("{verdict}") };
    assert_eq!(undecided.check, "availability");
    assert!(undecided.reason.contains(why), "{verdict}");
}

fn violated_because(verdict: &Verdict, summary: &str, evidence: &str) {
    let Some(violation) = verdict.violation() else { panic!("{verdict}") };
    assert_eq!(violation.summary, summary);
    assert!(violation.evidence.iter().any(|line| line.contains(evidence)), "{:#?}", violation.evidence);
}
