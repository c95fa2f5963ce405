//! An engine that transmits messages without delay and runs events on time gives the same run as the kernel.
use std::sync::Arc;

use stormglass_consensus::RaftKv;
use stormglass_core::history::Operation;
use stormglass_core::op::kv::{KvOp, KvRet};
use stormglass_core::prelude::*;
use stormglass_kernel::{ExternalWorld, Kernel, OutgoingMessage};
use stormglass_plan::engine::{Engine as _, InjectedFault, Run, Tracing};
use stormglass_plan::kind::Kind;
use stormglass_plan::nemesis::{Nemesis, Shape};
use stormglass_plan::plan::Plan;
use stormglass_plan::scenario::Scenario;
use stormglass_plan::workload::Kv;

/// A plan with many kinds of faults.
fn plan(seed: u64) -> Arc<Plan> {
    shaped_plan(seed, Shape::Spread)
}

fn shaped_plan(seed: u64, shape: Shape) -> Arc<Plan> {
    let scenario = Scenario::named("raft/external-world")
        .about("The same plan on two engines.")
        .system("raft")
        .nodes(3)
        .clients(3)
        .wire()
        .workload(Kv::default())
        .nemesis(Nemesis::default())
        .shapes([shape])
        .chaos(Duration::from_secs(4));
    Arc::new(stormglass_plan::plan::<KvOp>(&scenario, Seed(seed)).unwrap())
}

/// The simplest engine: it always runs the lane with the earliest event, and transmits each message in the time that `delay` returns.
fn engine(plan: &Arc<Plan>, delay: impl Fn(&OutgoingMessage) -> Duration) -> Run<KvOp, KvRet> {
    let mut world = ExternalWorld::new(&RaftKv::default(), plan, Tracing::Off);
    let mut in_flight: Vec<(Time, OutgoingMessage)> = Vec::new();
    loop {
        let lanes = (0..=world.nemesis()).filter(|&lane| lane == world.nemesis() || !world.is_down(lane));
        let next = lanes.filter_map(|lane| Some((world.next_event_at(lane)?, lane))).min();
        let arrives = in_flight.iter().map(|(at, _)| *at).min();
        let now = next.map(|(at, _)| at).into_iter().chain(arrives).min().unwrap();
        if now > plan.timeline.end {
            return world.finish();
        }
        for (_, message) in in_flight.extract_if(.., |(at, _)| *at <= now) {
            world.receive(&message, now);
        }
        if let Some((at, lane)) = next
            && at <= now
        {
            world.run_due_events(lane, now);
        }
        for host in world.take_restarting() {
            assert!(world.is_down(host));
            world.run_due_events(host, now);
        }
        assert!(!world.is_stopped());
        in_flight.extend(world.take_outgoing().into_iter().map(|message| (now + delay(&message), message)));
    }
}

/// What clients have observed: their operations in a comparable order.
fn observed(run: &Run<KvOp, KvRet>) -> Vec<impl Ord + std::fmt::Debug + use<>> {
    let observed = |operation: &Operation<KvOp, KvRet>| {
        let completed = operation.completed.map(|moment| moment.at);
        (operation.invoked.at, operation.client, operation.to_string(), completed, operation.server)
    };
    let mut observed: Vec<_> = run.history.operations().iter().map(observed).collect();
    observed.sort();
    observed
}

/// Every fault has the same meaning: clients observe the same operations and results in both runs.
#[test]
fn an_engine_without_delay_gives_the_histories_of_the_kernel() {
    let mut lost_by_resets = 0;
    for seed in 0..60 {
        let plan = plan(seed);
        let (kernel, external) =
            (Kernel.run(&RaftKv::default(), &plan, Tracing::Off), engine(&plan, |_| Duration::ZERO));
        // Only events of the same time can have a different order, and therefore different numbers.
        let (ours, theirs) = (observed(&kernel), observed(&external));
        let first = ours.iter().zip(&theirs).find(|(one, other)| one != other);
        assert!(first.is_none(), "seed {seed}: {first:#?}");
        assert_eq!(kernel.history.len(), external.history.len());
        assert_eq!(kernel.stats, external.stats);
        // The effects of faults are not compared, because the events of hosts that are down are processed later here.
        let struck = |run: &Run<KvOp, KvRet>| {
            let injected =
                |injected: &InjectedFault| (injected.fault, injected.at, injected.until, injected.on.clone());
            run.injected_faults.iter().map(injected).collect::<std::collections::BTreeSet<_>>()
        };
        assert_eq!(struck(&kernel), struck(&external), "seed {seed}");
        let lost = |run: &Run<KvOp, KvRet>| {
            let resets = run
                .injected_faults
                .iter()
                .filter(|injected| plan.faults[injected.fault].inject.kind() == Kind::Reset);
            resets.map(|injected| injected.effect.dropped).collect::<Vec<_>>()
        };
        assert_eq!(lost(&kernel), lost(&external), "seed {seed}");
        lost_by_resets += lost(&external).iter().sum::<u64>();
        let sorted = |mut run: Run<KvOp, KvRet>| {
            let mut downs: Vec<_> = run.downs.iter().map(|down| (down.from, down.node, down.until)).collect();
            downs.sort();
            run.leadership.sort_by_key(|change| (change.at, format!("{:?}", change.what)));
            (downs, run.leadership)
        };
        assert_eq!(sorted(kernel), sorted(external), "seed {seed}");
    }
    assert!(lost_by_resets > 10, "resets have lost {lost_by_resets} messages");
}

/// An engine that needs time to transmit messages gives a different run. Raft must still be correct.
#[test]
fn an_engine_with_delay_gives_a_different_correct_run() {
    let plan = plan(1);
    let late = engine(&plan, |_| Duration::from_millis(3));
    assert!(late.verdicts.is_empty(), "{:?}", late.verdicts);
    assert_ne!(late.digest, engine(&plan, |_| Duration::ZERO).digest);
    let completed = late.history.operations().iter().filter(|operation| operation.outcome.ok().is_some());
    assert!(completed.count() > 100);
}

/// A monitor that the plan disables reports no verdict. This does not change the run.
#[test]
fn disabled_monitors_report_no_verdict() {
    let mut raft = RaftKv::default();
    assert!(raft.plant("ack-before-fsync"));
    let broken = |plan: &Arc<Plan>| !Kernel.run(&raft, plan, Tracing::Off).verdicts.is_empty();
    let plan = (0..60)
        .map(plan)
        .find(broken)
        .expect("some crash loses a write that was acknowledged before its sync");
    let run_with = |checks: &[&str]| {
        let checks = Some(checks.iter().map(|&check| check.to_owned()).collect());
        Kernel.run(&raft, &Arc::new(Plan { checks, ..(*plan).clone() }), Tracing::Off)
    };
    let reported = |run: &Run<KvOp, KvRet>| -> Vec<String> {
        run.verdicts.iter().map(|verdict| verdict.check().to_owned()).collect()
    };
    let all = Kernel.run(&raft, &plan, Tracing::Off);
    let first = reported(&all).remove(0);
    assert_eq!(reported(&run_with(&[&first])), [first]);
    let none = run_with(&[]);
    assert_eq!((reported(&none), none.digest), (vec![], all.digest));
}

/// Such a fault has the same time as a step. Engines order these differently, so the runs may part after it.
#[test]
fn a_fault_that_waits_for_an_event_begins_as_in_the_kernel() {
    let mut compared = 0;
    for plan in (0..30).map(|seed| shaped_plan(seed, Shape::Dense)) {
        let first = |run: &Run<KvOp, KvRet>| {
            let waited = run.injected_faults.iter().filter(|it| plan.faults[it.fault].after.is_some());
            waited.map(|it| ((it.at, it.fault, it.on.len()), it.on.clone())).min().unzip()
        };
        let kernel = first(&Kernel.run(&RaftKv::default(), &plan, Tracing::Off));
        let external = first(&engine(&plan, |_| Duration::ZERO));
        assert_eq!(external.0, kernel.0, "seed {}", plan.seed);
        let Some((at, ..)) = kernel.0 else { continue };
        // The fault prefers the node of its event. Among simultaneous steps, the engine's order decides which node that is.
        assert!(external == kernel || nodes_with_inputs(&plan, at) > 1, "seed {}", plan.seed);
        compared += usize::from(external == kernel);
    }
    assert!(compared >= 15, "{compared}");
}

/// How many nodes start or receive a message at this time.
fn nodes_with_inputs(plan: &Arc<Plan>, at: Time) -> usize {
    use stormglass_core::trace::Kind::{Deliver, Start};
    let records = Kernel.run(&RaftKv::default(), plan, Tracing::Before(at)).trace.unwrap().records;
    let inputs = records.iter().filter(|record| record.at == at && matches!(record.kind, Start | Deliver));
    std::collections::BTreeSet::from_iter(inputs.filter_map(|record| record.address?.node())).len()
}
