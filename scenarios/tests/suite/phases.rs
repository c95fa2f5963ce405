//! Each seed draws the phases of caches and periodic timers, so the mean time of a failover does not depend on when the fault begins.

use std::collections::BTreeMap;
use std::sync::Arc;

use stormglass::Scenario;
use stormglass::core::id::{Address, NodeId};
use stormglass::core::random::Seed;
use stormglass::core::trace::{Kind, Record};
use stormglass::plan::engine::Tracing;
use stormglass::plan::fault::{Fault, Target};
use stormglass::plan::latency::Latency;
use stormglass::plan::plan::{Plan, PlannedFault};
use stormglass::prelude::{Cluster, Duration, Time};
use stormglass_files::Source;
use stormglass_scenarios::{registry, systems};
use stormglass_subject::FinishedRun;

use crate::drawn::storms;

fn run(plan: Plan, tracing: Tracing) -> FinishedRun {
    let system = systems().into_iter().find(|system| system.name == plan.system).unwrap();
    system.configure(plan.configuration()).unwrap().start(&Arc::new(plan), tracing).finish()
}

fn records(plan: Plan) -> Vec<Record> {
    run(plan, Tracing::On).trace.unwrap().records
}

fn mean(spans: &[Duration]) -> f64 {
    spans.iter().map(|span| span.as_secs_f64()).sum::<f64>() / spans.len() as f64
}

/// When each timer of each node fires.
fn timers(plan: Plan) -> BTreeMap<(Option<Address>, String), Vec<Time>> {
    let mut timers: BTreeMap<_, Vec<Time>> = BTreeMap::new();
    for record in records(plan).into_iter().filter(|record| record.kind == Kind::Timer) {
        timers.entry((record.address, record.text)).or_default().push(record.at);
    }
    timers
}

/// Without faults, operations and random delays, only the system itself can make two seeds differ.
#[test]
fn no_periodic_timer_fires_at_the_same_times_in_two_seeds() {
    let (mut periodic, mut in_step) = (0, Vec::new());
    for (system, storm) in storms() {
        let mut plan = system.configure(storm.configuration()).unwrap().draw(&storm, Seed(0)).unwrap();
        let constant = Latency::Constant(Duration::from_millis(1));
        (plan.faults, plan.operations, plan.network) = Default::default();
        (plan.network.link.latency, plan.disk.sync) = (constant.clone(), constant);
        let [one, other] = [1, 2].map(|seed| timers(Plan { seed: Seed(seed), ..plan.clone() }));
        for (timer, times) in one.iter().filter(|(_, times)| times.len() >= 5) {
            periodic += 1;
            if other.get(timer).is_some_and(|others| others.last() == times.last()) {
                in_step.push((system.name, timer.clone()));
            }
        }
    }
    assert!(periodic > 100 && in_step.is_empty(), "of {periodic} timers: {in_step:#?}");
}

/// The next probe is sent after half an interval on average. The third one that times out takes the server down.
#[test]
fn a_balancer_notices_a_lost_server_in_the_same_mean_time_whenever_it_is_lost() {
    let expected = 0.2 / 2.0 + 2.0 * 0.2 + 0.15;
    for millis in [1_020, 1_180] {
        let (at, span) = (Time::ZERO + Duration::from_millis(millis), Duration::from_secs(3));
        let noticed = |seed| {
            let mut plan = Plan::quiet("balancing", Cluster::dense(2, 0), span, Seed(seed));
            plan.network.link.latency = Latency::Constant(Duration::from_micros(100));
            let inject = Fault::isolate(Target::Nodes(vec![NodeId(2)]));
            plan.faults = vec![PlannedFault {
                id: 1,
                at,
                until: plan.timeline.heal,
                after: None,
                ends_after: None,
                operations: 0,
                inject,
            }];
            let down = records(plan).into_iter().find(|record| record.text.contains("up: false"));
            down.unwrap().at.since(at)
        };
        // The standard error is 200 ms / √(12 × 200) = 4 ms.
        let mean = mean(&(0..200).map(noticed).collect::<Vec<_>>());
        assert!((mean - expected).abs() < 0.015, "lost at {at}: {mean} s");
    }
}

fn region_loss(second: u64) -> Scenario {
    let text = format!(
        r#"name = "phases/region-loss"
about = "The primary region fails while clients have cached its address."
system = "deployment"
params = {{ ttl = "30s", connection-age = "6s", probe-interval = "500ms", detection = "2s", rto = "1min" }}
workload.kv = {{ keys = 8, rate = 24 }}
phases = {{ warm-up = "2s", chaos = "66s", idle = "0s", settle = "1s", finish = "1s" }}
fault = [{{ at = "{second}s", lasts = "36s", inject = {{ region-outage = {{ region = "east" }} }} }}]

[topology]
latency = {{ east = {{ west = "10ms", south = "10ms" }}, west.south = "10ms" }}
regions = [
  {{ name = "east", zones = 3, nodes = 3 }},
  {{ name = "west", zones = 3, nodes = 3, clients = 3 }},
  {{ name = "south", zones = 3, nodes = 3, clients = 3 }},
]"#
    );
    Source::new("region-loss.toml", text)
        .scenario(&registry().names())
        .unwrap_or_else(|errors| panic!("{errors}"))
}

/// A client is served again after the detection time and the rest of its TTL, which is half of it on average.
#[test]
fn clients_follow_a_failover_in_the_same_mean_time_whenever_the_region_is_lost() {
    lose_the_region_at(&[25]);
}

#[test]
#[ignore = "takes many runs: just long-test"]
fn long_clients_follow_a_failover_in_the_same_mean_time_whenever_the_region_is_lost() {
    lose_the_region_at(&[10, 29]);
}

fn lose_the_region_at(seconds: &[u64]) {
    let deployment = systems().into_iter().find(|system| system.name == "deployment").unwrap();
    for &second in seconds {
        let (scenario, at) = (region_loss(second), Time::ZERO + Duration::from_secs(second));
        let mut waits = Vec::new();
        for seed in 0..20 {
            let plan =
                deployment.configure(scenario.configuration()).unwrap().draw(&scenario, Seed(seed)).unwrap();
            let (clients, history) = (plan.cluster.clone(), run(plan, Tracing::Off).history.outline());
            for client in clients.clients() {
                let mut own =
                    history.operations().iter().filter(|it| it.client == client && it.invoked.at > at);
                let served = own.find(|it| it.outcome.ok().is_some()).unwrap();
                waits.push(served.completed.unwrap().at.since(at));
            }
        }
        // The standard error is 30 s / √(12 × 120) = 0.8 s. Retries and round trips add less than a second.
        let mean = mean(&waits);
        assert!((mean - (2.0 + 30.0 / 2.0)).abs() < 3.0, "lost at {at}: {mean} s");
    }
}
