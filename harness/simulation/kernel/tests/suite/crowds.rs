//! Faults of clients and regions have an effect, and only while they are active.
use crate::common::{Note, Observed, Probe, nodes, plan, run, with_operations};
use stormglass_core::disk::CrashLoss;
use stormglass_core::history::Operation;
use stormglass_core::prelude::*;
use stormglass_plan::fault::{
    ClientDeath, Direction, Fault, HotKey, Pause, RegionOutage, StaleClient, Surge, Target, WanBrownOut,
    WanCut, ZoneOutage,
};
use stormglass_plan::plan::Plan;
use stormglass_plan::topology::{Region, Topology};

fn words(seen: &Observed) -> Vec<String> {
    let word =
        |operation: &Operation<crate::common::Ask, crate::common::Tick>| operation.outcome.word().to_owned();
    seen.run.history.operations().iter().map(word).collect()
}

/// The operation of a client that dies has an unknown outcome. A new client replaces it and can invoke operations.
#[test]
fn the_operation_of_a_dead_client_has_an_unknown_outcome() {
    // The first operation uses n1, which is paused and does not reply. Then the client dies. Its successor invokes the second one.
    let pause = Fault::Pause(Pause { target: nodes(&[1]) });
    let faults = [(490, 1_500, pause), (505, 1_005, Fault::ClientDeath(ClientDeath { clients: 1 }))];
    let seen = run(&Probe::default(), with_operations(1, &[(500, 0, 1), (600, 0, 2)], plan(3, faults)));
    let operations = seen.run.history.operations();
    assert_eq!(words(&seen), ["info", "ok"]);
    assert_eq!(operations[0].outcome, Outcome::Info("its client died".into()));
    assert_eq!(operations[0].completed.unwrap().at, crate::common::ms(505));
    assert_eq!(operations[1].invoked.at, crate::common::ms(1_005));
    assert_ne!(operations[0].process, operations[1].process);
    assert_eq!((seen.effect(1).downs, seen.effect(1).operations), (1, 1));
}

/// A stale client can use only the node that it knows.
#[test]
fn a_stale_client_reaches_only_the_node_that_it_knows() {
    let fault = Fault::StaleClient(StaleClient { clients: 1, node: nodes(&[1]) });
    let invocations = [(300, 0, 2), (600, 0, 1), (700, 0, 2), (1_100, 0, 2)];
    let seen = run(&Probe::default(), with_operations(1, &invocations, plan(3, [(505, 1_005, fault)])));
    assert_eq!(words(&seen), ["ok", "ok", "info", "ok"]);
    assert_eq!(seen.effect(0).dropped, 1);
}

/// If there is no node that stale clients could know, the fault has no effect.
#[test]
fn without_a_leader_no_client_is_stale() {
    let fault = Fault::StaleClient(StaleClient { clients: 1, node: Target::Leader });
    let seen =
        run(&Probe::default(), with_operations(1, &[(600, 0, 1)], plan(3, [(505, 1_005, fault.clone())])));
    assert_eq!((words(&seen), seen.affected(0)), (vec!["ok".to_owned()], vec![]));
    assert!(seen.effect(0).is_none());
    let led = Probe { leader: Some(NodeId(2)), ..Probe::default() };
    let invocations = [(600, 0, 1), (800, 0, 2)];
    let seen = run(&led, with_operations(1, &invocations, plan(3, [(505, 1_005, fault)])));
    assert_eq!(words(&seen), ["info", "ok"]);
}

/// Faults of hosts can affect clients: a paused client receives its reply late.
#[test]
fn a_client_can_be_paused() {
    let fault = Fault::Pause(Pause { target: Target::Clients(1) });
    let seen = run(&Probe::default(), with_operations(1, &[(600, 0, 1)], plan(2, [(505, 1_005, fault)])));
    let operation = &seen.run.history.operations()[0];
    assert!(operation.completed.unwrap().at >= crate::common::ms(1_005));
    assert!(seen.effect(0).inputs > 0);
}

/// The effect of a surge or a hot key is the number of operations that the plan contains for it.
#[test]
fn load_faults_report_how_many_operations_they_changed() {
    let mut plan = with_operations(
        2,
        &[],
        plan(
            2,
            [
                (505, 1_005, Fault::Surge(Surge { factor: 3 })),
                (605, 705, Fault::HotKey(HotKey { share: Ratio::ONE })),
            ],
        ),
    );
    plan.faults[0].operations = 12;
    let seen = run(&Probe::default(), plan);
    assert_eq!((seen.effect(0).operations, seen.affected(0)), (12, vec![2, 3]));
    assert!(seen.effect(1).is_none(), "there were no operations while it was active");
}

/// Two regions with a delay of 40 ms between them: two nodes and the client in the east, one node in the west.
fn far_apart(plan: Plan) -> Plan {
    let region = |name: &str, zones, nodes, clients| Region { name: name.to_owned(), zones, nodes, clients };
    let mut topology = Topology::of(vec![region("east", 2, 2, 1), region("west", 1, 1, 0)]);
    topology.jitter = Ratio::ZERO;
    let row = [("west".to_owned(), Duration::from_millis(40))];
    topology.latency.insert("east".to_owned(), row.into());
    Plan { topology: Some(topology), cluster: Cluster::dense(3, 1), ..plan }
}

fn delay(seen: &Observed, from: u32, to: u32, since: u64, until: u64) -> Vec<u64> {
    let pings = seen.pings(from, to, since, until);
    let mut delays: Vec<u64> =
        pings.iter().map(|&(_, sent, received)| received.since(sent).as_nanos() / 10_000).collect();
    delays.dedup();
    delays
}

/// The delay of a message depends on its distance: within a region or between regions, in both directions.
#[test]
fn the_delay_of_a_message_depends_on_its_distance() {
    let seen = run(&Probe::default(), far_apart(plan(3, [])));
    assert_eq!(delay(&seen, 1, 2, 0, 1_000), [100]);
    assert_eq!(delay(&seen, 1, 3, 0, 1_000), [4_000]);
    assert_eq!(delay(&seen, 3, 2, 0, 1_000), [4_000]);
}

fn crashed(seen: &Observed) -> Vec<u32> {
    (1..=3).filter(|&node| !seen.when(node, |note| matches!(note, Note::Crashed { .. })).is_empty()).collect()
}

/// An outage stops all nodes of its region or zone, and no others.
#[test]
fn an_outage_stops_exactly_the_nodes_of_its_region_or_zone() {
    let unsynced = CrashLoss::Nothing;
    let run_with = |fault| run(&Probe::default(), far_apart(plan(3, [(505, 1_005, fault)])));
    let region = |name: &str| Fault::RegionOutage(RegionOutage { region: Some(name.to_owned()), unsynced });
    assert_eq!(crashed(&run_with(region("east"))), [1, 2]);
    assert_eq!(crashed(&run_with(region("west"))), [3]);
    let zone = Fault::ZoneOutage(ZoneOutage { zone: Some("east/b".to_owned()), unsynced });
    let seen = run_with(zone);
    assert_eq!(crashed(&seen), [2]);
    assert_eq!(seen.effect(0).down, Duration::from_millis(500));
    let drawn = crashed(&run_with(Fault::RegionOutage(RegionOutage { region: None, unsynced })));
    assert!(drawn == [1, 2] || drawn == [3], "{drawn:?}");
}

/// A cut between regions does not affect messages within a region, including those of clients.
#[test]
fn a_wan_cut_does_not_affect_messages_within_a_region() {
    let fault = Fault::WanCut(WanCut { region: Some("east".to_owned()), direction: Direction::Both });
    let invocations = [(600, 0, 1), (700, 0, 3)];
    let faulty = with_operations(1, &invocations, plan(3, [(505, 1_005, fault)]));
    let seen = run(&Probe::default(), far_apart(faulty));
    let during = |from, to| seen.pings(from, to, 505, 1_005).len();
    assert_eq!((during(1, 2), during(1, 3), during(3, 2)), (50, 0, 0));
    assert_eq!(words(&seen), ["ok", "info"]);
    assert!(seen.effect(0).dropped >= 200);
}

/// A brown-out delays and loses only messages between regions.
#[test]
fn a_brown_out_affects_only_messages_between_regions() {
    let fault = Fault::WanBrownOut(WanBrownOut { factor: 3, loss: Ratio::from_percent(50) });
    let seen = run(&Probe::default(), far_apart(plan(3, [(505, 1_005, fault)])));
    assert_eq!(delay(&seen, 1, 2, 505, 1_005), [100]);
    assert_eq!(delay(&seen, 1, 3, 505, 1_005), [12_000]);
    assert_eq!(delay(&seen, 1, 3, 1_005, 1_505), [4_000]);
    let through = seen.pings(1, 3, 505, 1_005).len();
    assert!((10..=40).contains(&through), "{through}");
    assert!(seen.effect(0).dropped > 0 && seen.effect(0).disturbed > 0);
}
