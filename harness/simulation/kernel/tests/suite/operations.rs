//! Clients and their operations: when they begin, wait, expire, and have an unknown outcome.
use crate::common::{Ask, Probe, Tick, ms, nodes, plan, run, with_operations};
use stormglass_core::prelude::*;
use stormglass_kernel::World;
use stormglass_plan::engine::Tracing;
use stormglass_plan::fault::{Fault, Pause};
use stormglass_plan::plan::{Limits, Plan};

/// A client has one operation at a time. The next one begins at the time when the previous one completes.
#[test]
fn an_operation_waits_until_its_client_is_free() {
    let invocations = [(100, 0, 1), (101, 0, 2), (102, 0, 3), (103, 1, 1)];
    let seen = run(&Probe::default(), with_operations(2, &invocations, plan(3, [])));
    let operations = seen.run.history.operations();
    let of_first: Vec<_> = operations.iter().filter(|operation| operation.client == ClientId(0)).collect();
    assert_eq!(of_first.iter().map(|operation| operation.op.0.0).collect::<Vec<_>>(), [1, 2, 3]);
    for pair in of_first.windows(2) {
        assert_eq!(pair[0].completed.unwrap().at, pair[1].invoked.at);
        assert!(pair[0].completed < Some(pair[1].invoked));
    }
    let other = operations.iter().find(|operation| operation.client == ClientId(1)).unwrap();
    assert_eq!(other.invoked.at, ms(103), "another client does not wait");
    assert!(matches!(other.outcome, Outcome::Ok(Tick(10 | 11))), "{other}");
    assert_eq!(other.server, Some(NodeId(1)));
}

#[test]
fn an_operation_waits_for_one_of_another_client_if_the_plan_orders_them() {
    let mut plan = with_operations(2, &[(100, 0, 1), (100, 0, 2), (100, 1, 3)], plan(3, []));
    plan.order.push([plan.operations[1].id, plan.operations[2].id]);
    let seen = run(&Probe::default(), plan.clone());
    let [_, first, second] = seen.run.history.operations() else { panic!("there are three") };
    assert_eq!((second.client, second.invoked.at), (ClientId(1), first.completed.unwrap().at));
    plan.order[0].reverse();
    assert_eq!(plan.problems()[0].path, "order[0]");
}

/// Operations of the chaos phase that have not begun at its end expire. Operations of the last phase do not.
#[test]
fn operations_of_the_chaos_phase_expire_at_its_end() {
    // The node of the first operation is paused. The client gives up after 100 ms, in the idle phase.
    let fault = Fault::Pause(Pause { target: nodes(&[1]) });
    let invocations = [(1_950, 0, 1), (1_960, 0, 2), (1_970, 0, 3), (2_900, 0, 2)];
    let seen = run(&Probe::default(), with_operations(1, &invocations, plan(3, [(505, 2_600, fault)])));
    let invoked: Vec<(Time, u32)> = seen
        .run
        .history
        .operations()
        .iter()
        .map(|operation| (operation.invoked.at, operation.op.0.0))
        .collect();
    assert_eq!(invoked, [(ms(1_950), 1), (ms(2_900), 2)]);
}

/// After an operation with an unknown outcome, the client continues as a new process.
#[test]
fn a_client_continues_as_a_new_process_after_an_unknown_outcome() {
    let fault = Fault::Pause(Pause { target: nodes(&[1]) });
    let invocations = [(100, 0, 1), (600, 0, 1), (800, 0, 2), (900, 1, 2)];
    let seen = run(&Probe::default(), with_operations(2, &invocations, plan(3, [(505, 1_005, fault)])));
    let outcomes: Vec<(u64, &str)> = seen
        .run
        .history
        .operations()
        .iter()
        .map(|operation| (operation.process.0, operation.outcome.word()))
        .collect();
    assert_eq!(outcomes, [(0, "ok"), (0, "info"), (2, "ok"), (1, "ok")]);
}

/// The limit of events stops the run by name, and what is left is unknown.
#[test]
fn a_run_that_reaches_its_limit_of_events_is_unknown() {
    let limited = |events| run(&Probe::default(), Plan { limits: Limits { events }, ..plan(3, []) }).run;
    let stopped = limited(500);
    assert_eq!(stopped.stats.events, 500);
    let [Verdict::Unknown(why)] = &stopped.verdicts[..] else { panic!("{:?}", stopped.verdicts) };
    assert_eq!(why.check, "limits");
    assert!(why.reason.contains("after 500 events") && why.reason.contains("3.000s"), "{}", why.reason);
    assert!(limited(100_000).verdicts.is_empty());
}

/// A message to an address outside the cluster is a bug of the system. The panic names the sender and the receiver.
#[test]
#[should_panic(expected = "c0 sends a message to n9, which is not a member of the cluster")]
fn a_message_to_an_unknown_receiver_panics() {
    let plan = with_operations(1, &[(100, 0, 9)], plan(3, []));
    World::new(Probe::default(), std::sync::Arc::new(plan), Tracing::Off).run_until(ms(200));
}

/// Nodes are found by id even if the ids have gaps.
#[test]
fn nodes_are_found_if_ids_have_gaps() {
    let sparse = Plan { cluster: Cluster::new([3, 40, 7].map(NodeId), 0), ..plan(3, []) };
    let seen = run(&Probe::default(), with_operations(1, &[(105, 0, 40)], sparse));
    let operation = &seen.run.history.operations()[0];
    assert_eq!((operation.op.clone(), operation.server), (Ask(NodeId(40)), Some(NodeId(40))));
    assert_eq!(seen.pings(3, 40, 0, 1_000).len(), 99);
}
