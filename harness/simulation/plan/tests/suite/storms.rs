//! The shapes of storms, and the modes that seeds draw.

use std::collections::{BTreeMap, BTreeSet};

use stormglass_availability::Bounds;
use stormglass_core::op::kv::KvOp;
use stormglass_core::random::Seed;
use stormglass_core::time::{Duration, Time};
use stormglass_plan::fault::{Fault, Target};
use stormglass_plan::kind::Kind;
use stormglass_plan::modes::Mode;
use stormglass_plan::nemesis::{Intensity, Nemesis, Shape};
use stormglass_plan::plan;
use stormglass_plan::plan::{Plan, PlannedFault};
use stormglass_plan::scenario::{Scenario, TimedFault};
use stormglass_plan::trigger::Trigger;
use stormglass_plan::workload::{Kv, Mix};

const SECOND: Duration = Duration::from_secs(1);

fn storm() -> Scenario {
    let scenario = Scenario::named("test/storm").about("A test.").system("test").nodes(3..=7);
    scenario.workload(Kv { rate: 5, ..Kv::default() }).nemesis(Nemesis::default())
}

fn plans(scenario: &Scenario) -> Vec<Plan> {
    (0..300).map(|seed| plan::<KvOp>(scenario, Seed(seed)).unwrap()).collect()
}

fn lasts(fault: &PlannedFault) -> Duration {
    fault.until.since(fault.at)
}

fn count(plans: &[Plan], has: impl Fn(&Plan) -> bool) -> usize {
    plans.iter().filter(|plan| has(plan)).count()
}

#[test]
fn plans_of_every_shape_are_valid_and_have_faults() {
    for shape in [Shape::Spread, Shape::Dense, Shape::Long, Shape::Lasting, Shape::Narrow] {
        for timers in [vec![], vec![Duration::from_nanos(1), SECOND / 10, SECOND * 30, SECOND * 86_400]] {
            for plan in plans(&storm().nodes(1..=7).shapes([shape]).timers(timers)) {
                assert_eq!(plan.problems(), [], "{shape:?} {}", plan.seed);
                assert!(!plan.faults.is_empty(), "{shape:?} {}", plan.seed);
            }
        }
    }
}

#[test]
fn dense_storms_are_short_and_their_faults_follow_events() {
    let (dense, spread) = (plans(&storm().shapes([Shape::Dense])), plans(&storm().shapes([Shape::Spread])));
    let crashes_per_second = |plans: &[Plan]| {
        let crashes = plans.iter().flat_map(|plan| &plan.faults).filter(|it| it.inject.kind() == Kind::Crash);
        crashes.count() as f64
            / plans.iter().map(|plan| plan.timeline.heal.since(Time::ZERO).as_secs_f64()).sum::<f64>()
    };
    assert!(crashes_per_second(&dense) > 10.0 * crashes_per_second(&spread));
    assert!(dense.iter().all(|plan| plan.timeline.end <= spread[0].timeline.end));
    assert!(count(&dense, |plan| plan.timeline.chaos < Time::ZERO + SECOND * 11) > 100);
    let is_instant =
        |fault: &PlannedFault| fault.inject.kind() == Kind::Crash && lasts(fault) < SECOND / 5_000;
    assert!(count(&dense, |plan| plan.faults.iter().any(is_instant)) > 30);
    let events = |plans: &[Plan]| -> BTreeSet<String> {
        let triggers =
            plans.iter().flat_map(|plan| plan.faults.iter().filter_map(|fault| fault.after.clone()));
        let event = |trigger| {
            if let Trigger::Event { kind, .. } = trigger { kind.to_string() } else { unreachable!() }
        };
        triggers.map(event).collect()
    };
    assert_eq!((events(&dense).len(), events(&spread).len()), (5, 0));
}

#[test]
fn narrow_storms_are_short_and_repeat_few_kinds_of_faults_on_few_nodes() {
    let (narrow, spread) = (plans(&storm().shapes([Shape::Narrow])), plans(&storm().shapes([Shape::Spread])));
    let nodes = |plans: &[Plan]| plans.iter().map(|plan| plan.cluster.nodes().len()).sum::<usize>();
    assert!(nodes(&narrow) * 4 < nodes(&spread) * 3);
    assert!(narrow.iter().all(|plan| plan.timeline.chaos < spread[0].timeline.chaos));
    for plan in narrow.iter() {
        let kinds = BTreeSet::from_iter(plan.faults.iter().map(|it| it.inject.kind().name()));
        assert!(kinds.iter().filter(|&&kind| kind != "delay").count() <= 2, "{kinds:?}");
    }
    assert!(count(&narrow, |plan| plan.faults.len() >= 4) > 150);
}

#[test]
fn a_lasting_storm_ends_with_twice_the_recovery_time_without_a_new_fault() {
    for plan in plans(&storm().shapes([Shape::Lasting])) {
        let last = plan.faults.last().unwrap();
        assert_eq!(plan.timeline.chaos.since(last.at), storm().phases.settle * 2);
        assert!(
            plan.faults
                .iter()
                .all(|fault| fault.until <= last.at
                    || fault.at == last.at && fault.until == plan.timeline.heal)
        );
    }
}

#[test]
fn some_dense_storms_mostly_read_unless_the_workload_has_no_reads_or_keeps_its_rate() {
    let mostly_reads = |plan: &Plan| {
        let chaos =
            plan.operations.iter().filter(|it| (plan.timeline.warm_up..plan.timeline.chaos).contains(&it.at));
        let (reads, others): (Vec<_>, Vec<_>) = chaos.partition(|it| it.op.kind() == "read");
        reads.len() > 20 + others.len() * 3
    };
    let dense = storm().shapes([Shape::Dense]);
    assert!(count(&plans(&dense), mostly_reads) > 20);
    assert_eq!(count(&plans(&dense.clone().keeping_rate()), mostly_reads), 0);
    let writes = Kv { rate: 5, mix: Mix { read: 0, write: 1, cas: 0 }, ..Kv::default() };
    assert_eq!(count(&plans(&dense.workload(writes)), mostly_reads), 0);
}

#[test]
fn a_service_with_probes_every_30_seconds_meets_outages_of_minutes() {
    let defaults = "probe-interval = '30s'\nname = 'east'".parse().unwrap();
    let with_timers = |mut scenario: Scenario| {
        scenario.follow_timers_of(&defaults, &|_| false);
        plans(&scenario)
    };
    let drawn = with_timers(storm());
    let is_long = |fault: &PlannedFault| fault.inject.kind() == Kind::Crash && lasts(fault) > SECOND * 90;
    let long: Vec<&Plan> = drawn.iter().filter(|plan| plan.faults.iter().any(is_long)).collect();
    assert!(long.len() >= 3, "{} of 300", long.len());
    assert!(long.iter().all(|plan| plan.timeline.settle.since(plan.timeline.heal) >= SECOND * 60));
    // The scenario replaces a default.
    let quick = with_timers(storm().param("probe-interval", "1s"));
    assert!(quick.iter().flat_map(|plan| &plan.faults).all(|fault| lasts(fault) <= SECOND * 22));
}

#[test]
fn a_long_storm_has_about_as_many_operations_as_another() {
    let quiet = Nemesis { faults: Some(vec![Kind::Crash]), ..Nemesis::default() };
    let operations = |shape| {
        let scenario = storm().nemesis(quiet.clone()).shapes([shape]).timers([SECOND * 60]);
        plans(&scenario).iter().map(|plan| plan.operations.len()).sum::<usize>() as f64
    };
    assert!((0.9..1.1).contains(&(operations(Shape::Long) / operations(Shape::Spread))));
    // Eight minutes of chaos, at five operations per second.
    let steady = storm().nemesis(quiet).shapes([Shape::Long]).timers([SECOND * 60]).keeping_rate();
    assert!((2_200..2_700).contains(&plan::<KvOp>(&steady, Seed(1)).unwrap().operations.len()));
}

#[test]
fn bounds_and_timed_faults_keep_their_phases_and_light_storms_are_never_dense() {
    let timeline = storm().phases.timeline();
    let bounded = Scenario { availability: Some(Bounds::default()), ..storm().timers([SECOND * 30]) };
    assert!(plans(&bounded).iter().all(|plan| plan.timeline == timeline));
    let crash = TimedFault {
        at: timeline.chaos,
        lasts: None,
        after: None,
        repeat: None,
        inject: Fault::crash(Target::One),
    };
    let timed = Scenario { faults: vec![crash], ..storm() };
    assert!(plans(&timed).iter().all(|plan| plan.timeline.chaos >= timeline.chaos));
    let light = storm().nemesis(Nemesis { intensity: Intensity::Light, ..Nemesis::default() });
    assert!(plans(&light).iter().all(|plan| plan.faults.iter().all(|fault| fault.after.is_none())));
}

#[test]
fn faults_that_cannot_apply_are_not_drawn() {
    let has = |nodes: u32, kind| {
        count(&plans(&storm().nodes(nodes)), |plan| {
            plan.faults.iter().any(|fault| fault.inject.kind() == kind)
        }) > 0
    };
    assert_eq!([has(3, Kind::Ring), has(4, Kind::Ring)], [false, true]);
    assert_eq!([has(1, Kind::Sever), has(2, Kind::Sever)], [false, true]);
}

fn with_modes() -> Scenario {
    let mut leases = Mode::new([("reads", "lease")]);
    (leases.except, leases.min_nodes, leases.weight) = (vec![Kind::Crash], 4, 3);
    let scenario =
        storm().mode("reads", "quorum", &Mode::new([("reads", "quorum")])).mode("reads", "leases", &leases);
    scenario.mode("log", "whole", &Mode::default()).mode("log", "short", &Mode::new([("snapshots", true)]))
}

#[test]
fn each_seed_draws_one_mode_of_each_group_by_its_weight() {
    let mut drawn: BTreeMap<String, usize> = BTreeMap::new();
    for plan in plans(&with_modes().nodes(5)) {
        *drawn.entry(plan.params.to_string().replace('\n', " ")).or_default() += 1;
    }
    let counts: Vec<usize> = drawn.values().copied().collect();
    // The expected numbers are 112, 112, 37 and 37.
    assert!(counts.len() == 4 && counts[..2].iter().all(|count| (87..138).contains(count)), "{drawn:?}");
    assert!(counts[2..].iter().all(|count| (20..55).contains(count)), "{drawn:?}");
}

#[test]
fn a_mode_keeps_its_conditions_and_never_replaces_a_setting_of_the_scenario() {
    let is_lease = |plan: &Plan| plan.params["reads"].as_str() == Some("lease");
    let drawn = plans(&with_modes());
    assert!(count(&drawn, is_lease) > 50);
    for plan in drawn.iter().filter(|plan| is_lease(plan)) {
        assert!(plan.cluster.nodes().len() >= 4);
        assert!(plan.faults.iter().all(|fault| fault.inject.kind() != Kind::Crash));
    }
    assert_eq!(count(&plans(&with_modes().nodes(5).param("reads", "lease")), is_lease), 300);
    let both = Mode::new([("ttl", "1000ms"), ("reads", "lease")]);
    let asked = storm().mode("cache", "off", &Mode::default()).mode("cache", "on", &both).param("ttl", "1s");
    assert_eq!(count(&plans(&asked), is_lease), 300);
    assert!(
        plans(&with_modes().param("reads", "local"))
            .iter()
            .all(|plan| plan.params["reads"].as_str() == Some("local"))
    );
}
