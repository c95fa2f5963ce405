//! Relations between runs that hold for every shipped system. They need no expected value, so the systems cannot be written to agree with them.

use std::collections::BTreeSet;
use std::sync::Arc;

use stormglass::plan::engine::{Engine, Run, Tracing};
use stormglass::plan::fault::{Fault, Target};
use stormglass::plan::kind::Kind;
use stormglass::plan::plan::{Plan, PlannedFault};
use stormglass::plan::scenario::TimedFault;
use stormglass::prelude::*;
use stormglass::{Registry, Scenario, SystemUnderTest};
use stormglass_explore::Report;
use stormglass_kernel::Kernel;
use stormglass_scenarios::{library, registry, registry_on, systems};
use stormglass_subject::AddEngines;

/// The kernel, but from the middle of the chaos phase on no message arrives. The checks are not told of it, so the system seems to be dead.
#[derive(Clone)]
struct Silenced;

impl Engine for Silenced {
    const NAME: &'static str = "silenced";

    fn lacks(&self, _kind: Kind) -> Option<&'static str> {
        None
    }

    fn run<S: System>(&self, system: &S, plan: &Arc<Plan>, tracing: Tracing) -> Run<S::Op, S::Ret> {
        let mut run = Kernel.run(system, &silenced(plan), tracing);
        run.injected_faults.retain(|injected| injected.fault < plan.faults.len());
        run
    }
}

fn silenced(plan: &Plan) -> Arc<Plan> {
    let (mut plan, timeline) = (plan.clone(), plan.timeline);
    let middle = timeline.warm_up + timeline.chaos.since(timeline.warm_up) / 2;
    for (id, at, until) in
        [(0, middle, timeline.heal), (1, timeline.heal + Duration::from_nanos(1), Time::MAX)]
    {
        plan.faults.push(PlannedFault {
            id: u64::from(u32::MAX) + id,
            at,
            until,
            after: None,
            ends_after: None,
            operations: 0,
            inject: Fault::loss(Ratio::ONE),
        });
    }
    Arc::new(plan)
}

impl AddEngines for Silenced {
    fn add_to<S: System>(&self, system: SystemUnderTest<S>) -> SystemUnderTest<S> {
        system.engine(Silenced)
    }
}

fn scenario(name: &str) -> Scenario {
    library().load(name, &registry()).unwrap().scenario
}

/// The storm of each system.
fn storms() -> Vec<Scenario> {
    let names = library().names().unwrap();
    let storms: Vec<Scenario> =
        names.iter().filter(|name| name.ends_with("/storm")).map(|name| scenario(name)).collect();
    assert!(systems().iter().all(|system| storms.iter().any(|storm| storm.system == system.name)));
    storms
}

/// Relations that take many runs are tested on these storms, and on the others in the long tests.
fn is_sample(storm: &Scenario) -> bool {
    ["raft", "quorum", "two-phase-commit"].contains(&&storm.system[..])
}

fn run(registry: &Registry, scenario: &Scenario, seed: u64) -> Report {
    let case = registry.get(&scenario.system).unwrap().case(scenario).unwrap();
    case.run(Seed(seed), Tracing::Off).unwrap()
}

fn violated(report: &Report) -> BTreeSet<&str> {
    report.verdicts.iter().filter_map(Verdict::violation).map(|violation| &violation.check[..]).collect()
}

#[test]
fn a_system_that_falls_silent_fails() {
    let registry = registry_on(&Silenced);
    for storm in storms() {
        let calm = Scenario { nemesis: None, outages: None, ..storm.clone() };
        for (scenario, seed) in [(storm.clone(), 1), (storm, 2), (calm, 3)] {
            let report = run(&registry, &scenario.clone().engine(Silenced::NAME), seed);
            assert!(
                violated(&report).contains("recovers"),
                "{} seed {seed}: {}",
                scenario.name,
                report.verdict
            );
        }
    }
}

/// Faults that last as long as an outage, and that every system tolerates.
fn tolerated(from: Duration, lasts: Duration, node: NodeId) -> Vec<TimedFault> {
    let inject = |text: &str| toml::from_str::<Fault>(text).unwrap();
    let lasting = [
        "loss = { rate = 0.001 }",
        "duplicate = { rate = 0.1 }",
        "delay = { add = { constant = '5ms' } }",
        "delay = { add = { constant = '3s' }, rate = 0.002 }",
        "clock-offset = { target = 'all', by = '+1ms' }",
        "slow-disk = { target = 'one', sync = { constant = '10ms' } }",
    ];
    let brief = |text| TimedFault::at(from + lasts / 4).lasts(Duration::from_millis(10)).inject(inject(text));
    let repeated = ["crash", "pause"].map(|kind| {
        let fault = inject(&format!("{kind} = {{ target = '{node}' }}"));
        TimedFault::at(from).lasts(Duration::from_millis(10)).repeat(lasts / 8, 8).inject(fault)
    });
    lasting
        .iter()
        .map(|text| TimedFault::at(from).lasts(lasts).inject(inject(text)))
        .chain(repeated)
        .chain([brief("client-death = { clients = 1 }"), brief("pause = { target = { clients = 1 } }")])
        .collect()
}

/// The drill violates the check, also with each tolerated fault added. `node` is one that the system can do without.
#[track_caller]
fn assert_still_missed(drill: &Scenario, check: &str, node: NodeId) {
    let (registry, outage) = (registry(), &drill.faults[0]);
    let added = tolerated(outage.at.since(Time::ZERO), outage.lasts.unwrap(), node);
    for fault in [None].into_iter().chain(added.into_iter().map(Some)) {
        let scenario =
            Scenario { faults: drill.faults.iter().cloned().chain(fault.clone()).collect(), ..drill.clone() };
        let report = run(&registry, &scenario, 1);
        assert!(violated(&report).contains(check), "{} with {fault:?}: {}", drill.name, report.verdict);
    }
}

#[test]
fn a_tolerated_fault_hides_no_missed_bound() {
    miss_bounds(is_sample);
}

#[test]
#[ignore = "takes many runs: just long-test"]
fn long_a_tolerated_fault_hides_no_missed_bound() {
    miss_bounds(|storm| !is_sample(storm));
}

fn miss_bounds(is_selected: fn(&Scenario) -> bool) {
    for storm in storms().into_iter().filter(is_selected) {
        let (from, lasts) = (storm.phases.warm_up + storm.phases.chaos / 4, storm.phases.chaos / 2);
        let outage = TimedFault::at(from).lasts(lasts).inject(Fault::crash(Target::All));
        let mut drill = Scenario { nemesis: None, outages: None, faults: vec![outage], ..storm };
        drill.cluster.ids = stormglass::plan::scenario::Ids::Dense;
        for bound in ["unavailable-at-most", "rto"] {
            drill.availability = Some(toml::from_str(&format!("{bound} = '{}'", lasts / 3)).unwrap());
            assert_still_missed(&drill, "availability", NodeId(1));
        }
    }
}

#[test]
fn a_tolerated_fault_hides_no_missed_promise() {
    miss_promises(|name| name.ends_with("/region-loss"));
}

#[test]
#[ignore = "takes many runs: just long-test"]
fn long_a_tolerated_fault_hides_no_missed_promise() {
    miss_promises(|name| !name.ends_with("/region-loss"));
}

fn miss_promises(is_selected: fn(&str) -> bool) {
    for (name, region, check, node) in [
        ("deployment/region-loss", "east", "served-within-rto", 27),
        ("deployment/synchronous", "east", "served-within-rto", 27),
        ("deployment/active-active", "east", "served-within-rto", 27),
        ("cross-region/region-loss", "us-east-1", "within-rto", 9),
    ] {
        if !is_selected(name) {
            continue;
        }
        let outage = toml::from_str::<Fault>(&format!("region-outage = {{ region = '{region}' }}")).unwrap();
        let outage = TimedFault::at(Duration::from_secs(5)).lasts(Duration::from_secs(16)).inject(outage);
        let drill = Scenario { faults: vec![outage], alerts: None, ..scenario(name) };
        let drill = drill.param("detection", "20s").chaos(Duration::from_secs(22));
        let node = node.min(drill.members().nodes.max);
        assert_still_missed(&drill, check, NodeId(node));
    }
}

/// For each system: its storm, and the first two scenarios with a planted bug, each at a seed that fails if one of the first few does.
#[test]
fn turning_off_a_check_changes_no_other() {
    turn_off_each_check(is_sample);
}

#[test]
#[ignore = "takes many runs: just long-test"]
fn long_turning_off_a_check_changes_no_other() {
    turn_off_each_check(|storm| !is_sample(storm));
}

fn turn_off_each_check(is_selected: fn(&Scenario) -> bool) {
    let (registry, names) = (registry(), library().names().unwrap());
    for storm in storms().into_iter().filter(is_selected) {
        let prefix = storm.name.replace("/storm", "/bug-");
        let planted =
            names.iter().filter(|name| name.starts_with(&prefix)).take(2).map(|name| scenario(name));
        for scenario in planted.chain([storm]) {
            let all = Scenario { checks: None, ..scenario };
            let tries = if all.bug.is_some() { 3 } else { 1 };
            let mut reports = all.seed_range().take(tries).map(|seed| run(&registry, &all, seed));
            let first = reports.next().unwrap();
            let whole = &if first.verdict.is_ok() {
                reports.find(|it| !it.verdict.is_ok()).unwrap_or(first)
            } else {
                first
            };
            let checks: Vec<&str> =
                registry.get(&all.system).unwrap().checks().iter().map(|check| check.name).collect();
            for off in checks.iter().filter(|&&check| check != "availability") {
                let rest = all
                    .clone()
                    .checks(checks.iter().copied().filter(|check| check != off))
                    .expect(Default::default());
                let expected: Vec<&Verdict> =
                    whole.verdicts.iter().filter(|verdict| verdict.check() != *off).collect();
                let report = run(&registry, &rest, whole.seed.0);
                assert_eq!(
                    // A figure stays beyond its bound.
                    report.verdicts.iter().filter(|it| it.check() != "within-bounds").collect::<Vec<_>>(),
                    expected,
                    "{} without {off}",
                    all.name
                );
            }
        }
    }
}
