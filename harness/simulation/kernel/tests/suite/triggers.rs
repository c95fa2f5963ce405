//! Faults that wait for the answer to an operation, or for an event of a node.

use std::sync::Arc;

use stormglass_core::disk::CrashLoss;
use stormglass_core::prelude::*;
use stormglass_core::random::Seed;
use stormglass_core::trace::Kind;
use stormglass_kernel::MonitoredRun;
use stormglass_plan::engine::Tracing;
use stormglass_plan::fault::{Crash, Fault, Target};
use stormglass_plan::plan::Plan;
use stormglass_plan::trigger::{NodeEvent, Trigger};

use crate::common::{Probe, RECORD, ms, nodes, plan, run, run_traced, with_operations};

/// Two clients ask n1 in turn. It crashes for 200 ms, after the trigger and not before `at`.
fn crashing(at: u64, trigger: &Trigger) -> Plan {
    let operations = [(100, 0, 1), (500, 1, 1), (600, 0, 1), (2_600, 0, 1)];
    let mut plan = with_operations(2, &operations, plan(2, [(at, at + 200, Fault::crash(nodes(&[1])))]));
    plan.faults[0].after = Some(trigger.clone());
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

/// When and where one of three nodes goes down, if a crash of 5 ms waits from `at` on for an event. c0 asks n2 at 500 ms, and c1 asks n3 at
/// 700 ms. n2 restarts at 1,003 ms.
fn crash_after(probe: &Probe, at: u64, event: NodeEvent, nth: u32) -> Option<(Time, usize)> {
    let faults = [(at, at + 5, Fault::crash(Target::One)), (990, 1_003, Fault::crash(nodes(&[2])))];
    let mut plan = with_operations(2, &[(500, 0, 2), (700, 1, 3)], plan(3, faults));
    plan.faults[0].after = Some(Trigger::event(event, nth));
    let seen = run(probe, plan.clone());
    assert_eq!(run_traced(probe, plan, Tracing::On).run.digest, seen.run.digest);
    let crash = seen.run.injected_faults.iter().find(|injected| injected.fault == 0)?;
    assert_eq!(crash.until, Some(crash.at + Duration::from_millis(5)));
    Some((crash.at, crash.on[0]))
}

#[test]
fn a_fault_hits_the_node_of_its_event() {
    let probe = Probe { leader: Some(NodeId(2)), ..Probe::default() };
    let after = |at, event, nth| crash_after(&probe, at, event, nth);
    assert!(
        after(100, NodeEvent::Reply, 1)
            .is_some_and(|(at, host)| host == 1 && (ms(500)..ms(511)).contains(&at))
    );
    assert!(
        after(100, NodeEvent::Reply, 2)
            .is_some_and(|(at, host)| host == 2 && (ms(700)..ms(711)).contains(&at))
    );
    assert_eq!(after(100, NodeEvent::Reply, 3), None);
    assert_eq!(after(100, NodeEvent::Restart, 1), Some((ms(1_003), 1)));
    assert_eq!(after(100, NodeEvent::RoleChange, 1), Some((ms(1_003), 1)));
    assert_eq!(after(100, NodeEvent::UnsyncedWrite, 1), None);
}

#[test]
fn only_the_first_of_many_equal_messages_is_unusual() {
    let after =
        |at, nth| crash_after(&Probe::default(), at, NodeEvent::UnusualMessage, nth).map(|(at, _)| at);
    assert_eq!(
        [after(5, 1), after(5, 3), after(5, 4), after(15, 1)],
        [Some(ms(10)), Some(ms(10)), None, None]
    );
}

#[test]
fn a_crash_after_an_unsynced_write_loses_it() {
    let crash = Crash { target: Target::One, after_effects: None, unsynced: CrashLoss::Everything };
    let mut plan = plan(1, [(105, 115, crash.into())]);
    plan.faults[0].after = Some(Trigger::event(NodeEvent::UnsyncedWrite, 1));
    let seen = run(&Probe { durable: true, ..Probe::default() }, plan);
    assert_eq!((seen.run.downs[0].from, seen.effect(0).bytes), (ms(110), RECORD as u64));
}

/// Three nodes, of which n2 leads. c0 asks n3 at 500 ms, and c1 asks n1 at 510 ms. Each fault waits from 100 ms on, and lasts for 200 ms.
/// `wait` is the trigger of the second operation.
fn at_points(names: &str, faults: &[(&str, &str)], wait: Option<&str>) -> crate::common::Observed {
    fn read<T: serde::de::DeserializeOwned>(text: &str) -> T {
        toml::from_str(text).unwrap()
    }
    let planned = faults.iter().map(|(_, fault)| (100, 300, read(fault)));
    let mut plan = with_operations(2, &[(500, 0, 3), (510, 1, 1)], plan(3, planned));
    for (fault, (after, _)) in plan.faults.iter_mut().zip(faults) {
        fault.after = Some(read(after));
    }
    plan.names = read(names);
    plan.waits.extend(wait.map(|trigger| (1, read(trigger))));
    assert_eq!(plan.problems(), []);
    let probe = Probe { leader: Some(NodeId(2)), ..Probe::default() };
    let seen = run(&probe, plan.clone());
    assert_eq!(run_traced(&probe, plan, Tracing::On).run.digest, seen.run.digest);
    seen
}

#[test]
fn a_fault_ends_at_its_point_or_else_at_its_time() {
    let down_until = |ends_after: &str| {
        let faults = [(100, 900, Fault::crash(nodes(&[1]))), (300, 400, Fault::crash(nodes(&[2])))];
        let mut plan = plan(3, faults);
        plan.faults[0].ends_after = Some(toml::from_str(ends_after).unwrap());
        assert_eq!(plan.problems(), []);
        run(&Probe { leader: Some(NodeId(2)), ..Probe::default() }, plan).run.downs[0].until
    };
    assert_eq!(down_until("event = { kind = 'role-change', name = 'leader', delay = '7ms' }"), Some(ms(407)));
    assert_eq!(down_until("event = { kind = 'role-change', name = 'leader', delay = '2s' }"), Some(ms(900)));
    assert_eq!(down_until("event.kind = 'failed-sync'"), Some(ms(900)));
}

const ACKNOWLEDGED: &str = "step = { kind = 'acknowledged', id = 0, by = 'old' }";

#[test]
fn an_acknowledgement_is_the_moment_at_which_the_answer_is_sent() {
    let sent = at_points("", &[("answer.operation = 0", "crash.target = 'n3'")], None).run.downs[0].from;
    for after in [ACKNOWLEDGED, "event = { kind = 'acknowledged', by = 'old' }"] {
        let run = at_points("", &[(after, "crash.target = '@old'")], None).run;
        assert_eq!((run.downs[0].node, run.downs[0].from), (NodeId(3), sent));
        assert!(run.history.operations()[0].outcome.ok().is_some());
    }
}

#[test]
fn a_name_means_the_same_node_in_later_steps() {
    let faults = [
        (ACKNOWLEDGED, "crash.target = '@old'"),
        ("step = { kind = 'invoked', id = 0 }", "crash.target = 'n1'"),
        // n1 restarts first.
        ("event = { kind = 'restart', by = 'old' }", "isolate.target = ['@old', '@boss']"),
        ("step = { kind = 'fault-ends', id = 2, delay = '5ms' }", "pause.target = '@other'"),
    ];
    let begun = at_points("boss.role = 'leader'\nother = {}", &faults, None).run.injected_faults;
    let hit: Vec<_> = begun.iter().map(|it| (it.fault, &it.on[..])).collect();
    assert_eq!(hit, [(1, &[0][..]), (0, &[2]), (2, &[1, 2]), (3, &[0])]);
    let after = |millis| begun[1].at + Duration::from_millis(millis);
    assert_eq!([begun[0].at, begun[2].at, begun[3].at], [ms(500), after(200), after(405)]);
}

#[test]
fn an_operation_waits_for_its_point() {
    let invoked = |wait| {
        let run =
            at_points("", &[("step = { kind = 'invoked', id = 0 }", "crash.target = 'n2'")], Some(wait)).run;
        run.history.operations().get(1).map(|it| it.invoked.at)
    };
    assert_eq!(
        invoked("event = { kind = 'role-change', name = 'leader', since = 0, delay = '1ms' }"),
        Some(ms(701))
    );
    assert_eq!(invoked("step = { kind = 'fault-begins', id = 0, delay = '50ms' }"), Some(ms(550)));
    assert_eq!(invoked("step = { kind = 'fault-begins', id = 0 }"), Some(ms(510)));
    assert_eq!(invoked("event = { kind = 'role-change', name = 'candidate' }"), None);
}

#[test]
fn an_operation_at_the_time_zero_waits_for_the_start_of_its_client() {
    let starts_first = |seed| {
        let plan = Plan { seed: Seed(seed), ..with_operations(1, &[(0, 0, 1)], plan(1, [])) };
        let records = run_traced(&Probe::default(), plan, Tracing::On).run.trace.unwrap().records;
        let place = |kind| {
            records.iter().rposition(|it| it.kind == kind && it.address == Some(ClientId(0).into())).unwrap()
        };
        place(Kind::Start) < place(Kind::Invoke)
    };
    assert!((0..16).all(starts_first));
}
