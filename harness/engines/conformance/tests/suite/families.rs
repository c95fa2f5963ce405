//! Every shipped system passes its storm on the engines with virtual clocks. Five are tested in more depth.

use std::sync::Arc;

use serde::Serialize;
use serde::de::DeserializeOwned;
use stormglass_balancing::balancer::Balancing;
use stormglass_commitment::two_phase_commit::TwoPhaseCommit;
use stormglass_conformance::engines::{EngineId, case_of, registry, scenario};
use stormglass_conformance::shipped::{ScenarioResult, SeedLimits, run_virtual, scenarios};
use stormglass_conformance::storms::{MIN_SECONDS, storms_lasting};
use stormglass_core::prelude::*;
use stormglass_failover::Failover;
use stormglass_lock::Lock;
use stormglass_madsim::Madsim;
use stormglass_plan::configure::configure;
use stormglass_plan::engine::{Engine, Tracing};
use stormglass_plan::scenario::{Phases, Scenario};
use stormglass_plan::workload::Operations;
use stormglass_replication::PassiveKv;
use stormglass_turmoil::Turmoil;

#[test]
fn every_system_passes_its_storm_on_madsim() {
    every_system_passes_on(EngineId::Madsim);
}

#[test]
fn every_system_passes_its_storm_on_turmoil() {
    every_system_passes_on(EngineId::Turmoil);
}

/// Runs the whole storm of each registered system with nodes, twice with the same seed.
fn every_system_passes_on(engine: EngineId) {
    let shipped = scenarios();
    for system in registry().names().into_iter().filter(|system| !["regions", "programs"].contains(system)) {
        let storm =
            shipped.iter().find(|scenario| scenario.system == system && scenario.name.ends_with("/storm"));
        let case = case_of(storm.unwrap_or_else(|| panic!("{system} has no storm")), engine);
        let [one, other] = [Seed(0); 2].map(|seed| case.run(seed, Tracing::Off).unwrap());
        assert!(one.verdict.is_ok(), "{system}: {}", one.verdict);
        assert_eq!(one.digest, other.digest, "{system}");
    }
}

/// Runs 20 seeds of the system's storm twice each. Histories must be equal, and neighbouring seeds must give different runs.
fn repeats<S>()
where
    S: System + Serialize + DeserializeOwned + Default,
    S::Op: Operations + PartialEq,
    S::Ret: PartialEq,
{
    let storms = storms_lasting(MIN_SECONDS).map(|storm| storm.scenario());
    let scenario = storms.into_iter().find(|storm| storm.system == S::NAME).unwrap();
    let ms = Duration::from_millis;
    let brief = Phases { warm_up: ms(1_300), chaos: ms(700), idle: ms(50), settle: ms(250), finish: ms(200) };
    let scenario = scenario.phases(brief);
    repeats_on::<S, _>(&Madsim, &scenario);
    repeats_on::<S, _>(&Turmoil, &scenario);
}

fn repeats_on<S, E: Engine>(engine: &E, scenario: &Scenario)
where
    S: System + Serialize + DeserializeOwned + Default,
    S::Op: Operations + PartialEq,
    S::Ret: PartialEq,
{
    let system: S = configure(&scenario.params, None).unwrap();
    let (mut before, mut successes) = (None, 0);
    for seed in 0..20 {
        let plan = Arc::new(stormglass_plan::plan::<S::Op>(scenario, Seed(seed)).unwrap());
        let run = || engine.run(&system, &plan, Tracing::Off);
        let (one, other) = (run(), run());
        let name = E::NAME;
        assert_eq!(one.history.operations(), other.history.operations(), "seed {seed} on {name}");
        assert_eq!(
            (one.digest, &one.injected_faults),
            (other.digest, &other.injected_faults),
            "seed {seed} on {name}"
        );
        assert_ne!(before.replace(one.digest), Some(one.digest), "seed {seed} on {name}");
        successes += one.history.operations().iter().filter(|one| one.outcome.ok().is_some()).count();
    }
    assert!(successes > 300, "{successes} successes on {}", E::NAME);
}

#[test]
fn the_lock_is_deterministic() {
    repeats::<Lock>();
}

#[test]
fn two_phase_commit_is_deterministic() {
    repeats::<TwoPhaseCommit>();
}

#[test]
fn balancing_is_deterministic() {
    repeats::<Balancing>();
}

#[test]
fn replication_is_deterministic() {
    repeats::<PassiveKv>();
}

#[test]
fn failover_is_deterministic() {
    repeats::<Failover>();
}

/// The shipped scenario finds the bug, and the correct version passes the same seeds.
#[test]
fn planted_bugs_of_four_systems_are_found_on_other_engines() {
    let bugs = [
        "lock/bug-no-grace",
        "two-phase-commit/bug-silence-is-yes",
        "balancing/bug-drain-ignored",
        "replication/bug-ack-before-fsync",
    ];
    let shipped = scenarios();
    for name in bugs {
        let bug = shipped.iter().find(|scenario| scenario.name == name).unwrap();
        for engine in [EngineId::Madsim, EngineId::Turmoil] {
            let result = run_virtual(bug, engine, SeedLimits { seeds: 0, limit: 20 }).unwrap();
            assert!(matches!(result, ScenarioResult::Found(..)), "{name} on {}: {result}", engine.name());
        }
    }
}

/// The model has no nodes, so other engines cannot run it. The error is the same if the scenario itself names the engine.
#[test]
fn other_engines_reject_the_availability_model() {
    let regions = scenarios().into_iter().find(|scenario| scenario.system == "regions").unwrap();
    let refused = |result| match result {
        ScenarioResult::Refused(why) => why,
        other => panic!("{other}"),
    };
    let from_engine_name =
        refused(run_virtual(&regions, EngineId::Turmoil, SeedLimits { seeds: 1, limit: 1 }).unwrap());
    let text = "name = \"r\"\nabout = \"r\"\nsystem = \"regions\"\nengine = \"turmoil\"\n";
    let registry = registry();
    let from_scenario =
        registry.get("regions").unwrap().case(&scenario("r", text)).err().unwrap().to_string();
    for why in [from_engine_name, from_scenario] {
        assert!(why.contains("unknown engine `turmoil`") && why.contains("sends no messages"), "{why}");
    }
}
