//! What shipped systems declare about themselves, and what each seed draws from it.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use stormglass::Scenario;
use stormglass::core::random::Seed;
use stormglass::core::settings::SettingRange;
use stormglass::plan::engine::Tracing;
use stormglass::plan::fault::{Fault, Slow, Target};
use stormglass::plan::nemesis::Nemesis;
use stormglass::plan::plan::Plan;
use stormglass::plan::scenario::{Phases, TimedFault};
use stormglass::prelude::Duration;
use stormglass_scenarios::{library, registry, systems};
use stormglass_subject::AnySystem;

/// Every shipped system, with its storm.
pub(crate) fn storms() -> Vec<(AnySystem, Scenario)> {
    let (library, registry) = (library(), registry());
    let storms = library.names().unwrap().into_iter().filter(|name| name.ends_with("/storm"));
    let storms: Vec<Scenario> = storms.map(|name| library.load(&name, &registry).unwrap().scenario).collect();
    let storm_of = |system: AnySystem| {
        let storm = storms.iter().find(|storm| storm.system == system.name).unwrap().clone();
        (system, storm)
    };
    systems().into_iter().map(storm_of).collect()
}

/// Every role that nodes have in a few storms is declared by the system.
#[test]
fn nodes_have_only_declared_roles() {
    for (system, storm) in storms() {
        let configured = system.configure(storm.configuration()).unwrap();
        let declared: BTreeSet<&str> = system.roles.iter().map(|role| role.0).collect();
        let mut played = BTreeSet::new();
        for seed in 0..3 {
            let plan = Arc::new(configured.draw(&storm, Seed(seed)).unwrap());
            let drawn = system.configure(plan.configuration()).unwrap();
            let mut run = drawn.start(&plan, Tracing::Off);
            while run.step(plan.timeline.end) {
                played.extend(
                    plan.cluster.nodes().iter().filter_map(|&node| run.role(node.into())).map(|role| role.0),
                );
            }
        }
        let has_one_role = declared.iter().filter(|&&role| role != "stopped").count() == 1;
        assert!(
            played.is_subset(&declared) && (played.len() > 1 || has_one_role),
            "{}: {played:?}",
            system.name
        );
    }
}

/// Every shipped system is slower on slow machines: inputs are delayed, and clients wait longer for replies.
#[test]
fn every_system_is_slow_on_slow_machines() {
    for (system, storm) in storms() {
        let name = system.name;
        let calm =
            Scenario { nemesis: None, outages: None, faults: Vec::new(), phases: Phases::default(), ..storm };
        let slow = Fault::Slow(Slow { target: Target::All, factor: 1_000, step: Duration::ZERO });
        let slow = TimedFault::at(Duration::from_secs(2)).lasts(Duration::from_secs(8)).inject(slow);
        let configured = system.configure(calm.configuration()).unwrap();
        let run = |scenario: &Scenario| {
            let plan = Arc::new(configured.draw(scenario, Seed(1)).unwrap());
            configured.start(&plan, Tracing::Off).finish()
        };
        let (late, calm) = (run(&calm.clone().fault(slow)), run(&calm));
        let effect = late.injected_faults[0].effect;
        assert!(effect.inputs > 100 && effect.delay > Duration::from_millis(100), "{name}: {effect}");
        let waited = |run: &stormglass_subject::FinishedRun| {
            let outline = run.history.outline();
            let spans = outline
                .operations()
                .iter()
                .filter_map(|operation| Some(operation.completed?.at.since(operation.invoked.at).as_nanos()));
            spans.sum::<u64>() / outline.operations().len() as u64
        };
        assert!(waited(&late) > waited(&calm), "{name}: {} and {}", waited(&late), waited(&calm));
    }
}

/// A storm for this system, with at most one setting.
fn storm(system: &AnySystem, setting: Option<(&str, &str)>) -> Scenario {
    let storm = Scenario::named("mine").about("Something holds.").system(system.name);
    let storm = storm.nemesis(Nemesis::default());
    setting.into_iter().fold(storm, |storm, (name, value)| storm.param(name, value))
}

/// Draws the plan of one seed, and checks that the system accepts its settings.
fn drawn(system: &AnySystem, scenario: &Scenario, seed: u64) -> Plan {
    let configured = system.configure(scenario.configuration()).unwrap();
    let plan = configured.draw(scenario, Seed(seed)).unwrap();
    system.configure(plan.configuration()).unwrap_or_else(|problem| panic!("{}: {problem}", system.name));
    plan
}

/// The settings, with paths such as `raft.pre-vote` for those of parts.
fn by_path(settings: toml::Table) -> Vec<(String, toml::Value)> {
    let flat = |(name, value): (String, toml::Value)| match value {
        toml::Value::Table(part) => {
            by_path(part).into_iter().map(|(key, value)| (format!("{name}.{key}"), value)).collect()
        }
        value => vec![(name, value)],
    };
    settings.into_iter().flat_map(flat).collect()
}

/// Seeds draw settings within the ranges that a system declares. Settings in the scenario stay unchanged, even outside
/// the range. Without a storm all settings have their defaults.
#[test]
fn seeds_draw_settings_within_their_ranges() {
    let systems = [
        (stormglass_consensus::systems().remove(0), ("heartbeat-interval", "120ms")),
        (stormglass_paxos::systems().remove(0), ("retry-max", "300ms")),
        (stormglass_commitment::systems().remove(0), ("vote-timeout", "90ms")),
        (stormglass_lock::systems().remove(0), ("keep-alive", "800ms")),
        (stormglass_failover::systems().remove(0), ("heartbeat", "250ms")),
        (stormglass_balancing::systems().remove(0), ("probe-timeout", "190ms")),
        (stormglass_replication::systems().remove(0), ("failover-after", "90ms")),
    ];
    for (system, fixed) in systems {
        let (system, name) = (&system, system.name);
        let ranges: BTreeMap<&str, SettingRange> =
            system.drawn_settings().into_iter().map(|setting| (setting.name, setting.range)).collect();
        let mut values: BTreeMap<String, BTreeSet<String>> = BTreeMap::new();
        for seed in 0..500 {
            for (setting, value) in by_path(drawn(system, &storm(system, None), seed).params) {
                let within = match &ranges[&setting[..]] {
                    SettingRange::Span(range) => {
                        value.as_str().is_some_and(|text| range.contains(&text.parse::<Duration>().unwrap()))
                    }
                    SettingRange::Count(range) => {
                        value.as_integer().is_some_and(|count| range.contains(&u32::try_from(count).unwrap()))
                    }
                    SettingRange::Switch => value.as_bool().is_some(),
                };
                assert!(within, "{name}: {setting} = {value}");
                values.entry(setting).or_default().insert(value.to_string());
            }
            let plan = drawn(system, &storm(system, Some(fixed)), seed);
            assert_eq!(plan.params[fixed.0].as_str(), Some(fixed.1), "{name}");
        }
        assert_eq!(values.len(), ranges.len(), "{name}");
        assert!(values.values().all(|values| values.len() > 1), "{name}: {values:?}");
        let calm = Scenario { nemesis: None, ..storm(system, None) };
        assert!(drawn(system, &calm, 1).params.is_empty(), "{name}");
    }
}

#[test]
fn a_sweep_names_the_modes_that_no_seed_drew_and_an_error_those_that_conflict() {
    let call = |arguments: &str| crate::support::stormglass(&arguments.split(' ').collect::<Vec<_>>());
    let run = "run raft/storm --seeds 3 --set phases.chaos=1s --set params.lease-reads=true";
    let (json, _) = call(&format!("{run} --format json")).unwrap();
    let json: serde_json::Value = serde_json::from_str(&json).unwrap();
    assert!(
        json["never-reached"].as_array().unwrap().contains(&"the mode reads.quorum is drawn".into()),
        "{json}"
    );
    let (page, _) = call("explain raft/storm --seed 0 --set params.checksums=true").unwrap();
    assert!(page.contains("messages.checksums"), "{page}");
    let late = "--set modes.a.late.params.election-timeout-min=280ms --set modes.b.soon.params.election-timeout-max=200ms";
    let error = call(&format!("{run} {late}")).unwrap_err().to_string();
    assert!(error.contains("draws the modes a.late, b.soon"), "{error}");
    let error = call(&format!("{run} --set modes.log.whole.params.snapshots=1")).unwrap_err().to_string();
    assert!(error.contains("unknown field `snapshots`"), "{error}");
}
