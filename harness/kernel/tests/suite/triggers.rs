//! Faults that wait for the answer to an operation.

use std::sync::Arc;

use stormglass_core::prelude::*;
use stormglass_kernel::MonitoredRun;
use stormglass_plan::engine::Tracing;
use stormglass_plan::fault::Fault;
use stormglass_plan::plan::Plan;
use stormglass_plan::trigger::Trigger;

use crate::common::{Probe, ms, nodes, plan, run, run_traced, with_operations};

/// Two clients ask n1 in turn. It crashes for 200 ms, after the trigger and not before `at`.
fn crashing(at: u64, trigger: &Trigger) -> Plan {
    let operations = [(100, 0, 1), (500, 1, 1), (600, 0, 1), (2_600, 0, 1)];
    let mut plan = with_operations(2, &operations, plan(2, [(at, at + 200, Fault::crash(nodes(&[1])))]));
    plan.set_trigger(0, Some(trigger));
    plan
}

#[test]
fn a_fault_begins_when_the_answer_is_sent_and_the_answer_arrives() {
    let plan = crashing(0, &Trigger::answer(1, 1));
    let mut watched = MonitoredRun::new(&Probe::default(), &Arc::new(plan.clone()), Tracing::Off);
    watched.run_until(Time::MAX);
    let answers = watched.world().answers().to_vec();
    let summary: Vec<_> =
        answers.iter().map(|answer| (answer.operation, answer.message, answer.from)).collect();
    assert_eq!(summary, [0, 1, 3].map(|operation| (operation, 1, NodeId(1))));
    let (run, sent) = (watched.finish(), answers[1].sent);
    assert!(ms(500) < sent && sent < run.history.operations()[1].completed.unwrap().at);
    assert_eq!((run.downs[0].from, run.downs[0].until), (sent, Some(sent + Duration::from_millis(200))));
    assert_eq!(run_traced(&Probe::default(), plan, Tracing::On).run.digest, run.digest);
}

#[test]
fn a_fault_never_begins_if_its_trigger_is_too_early_too_late_or_missing() {
    for (at, operation, message) in [(550, 1, 1), (0, 3, 1), (0, 1, 2)] {
        let seen = run(&Probe::default(), crashing(at, &Trigger::answer(operation, message)));
        assert_eq!(seen.run.injected_faults, []);
    }
}
