//! The schema, the errors for unknown keys and the Rust types agree about what a file can contain.

use serde_json::Value as Json;
use stormglass_core::op::kv::KvOp;
use stormglass_core::random::{Ratio, Seed};
use stormglass_core::time::Duration;
use stormglass_files::{Source, scenario_text, schema, to_toml};
use stormglass_plan::alerts::{Alerts, ExpectedAlert, Resolution};
use stormglass_plan::change::{Change, Rollback, Version};
use stormglass_plan::fault::{Fault, Only, Reject, Target};
use stormglass_plan::kind::Kind;
use stormglass_plan::modes::Mode;
use stormglass_plan::nemesis::{Nemesis, Shape};
use stormglass_plan::scenario::{Scenario, TimedFault};
use stormglass_plan::workload::Kv;
use toml::{Table, Value};

/// A table of the schema that allows no other keys.
struct Closed {
    /// `[]` stands for an item of a list.
    path: Vec<String>,
    keys: Vec<String>,
}

fn closed_tables(
    root: &Json,
    schema: &Json,
    path: &[String],
    seen: &mut Vec<String>,
    found: &mut Vec<Closed>,
) {
    let inner = |step: &str| [path, &[step.to_owned()]].concat();
    if let Some(name) = schema["$ref"]
        .as_str()
        .and_then(|it| it.rsplit('/').next())
        .filter(|it| !seen.iter().any(|own| own == it))
    {
        seen.push(name.to_owned());
        closed_tables(root, &root["definitions"][name], path, seen, found);
    }
    let choices: Vec<&Json> =
        ["allOf", "anyOf", "oneOf"].iter().filter_map(|key| schema[key].as_array()).flatten().collect();
    choices.into_iter().for_each(|choice| closed_tables(root, choice, path, seen, found));
    let properties = schema["properties"].as_object().into_iter().flatten();
    if schema["additionalProperties"] == false {
        found.push(Closed {
            path: path.to_vec(),
            keys: properties.clone().map(|(key, _)| key.clone()).collect(),
        });
    }
    for (step, value) in properties
        .map(|(key, value)| (&key[..], value))
        .chain([("[]", &schema["items"]), ("a", &schema["additionalProperties"])])
    {
        if value.is_object() {
            closed_tables(root, value, &inner(step), seen, found);
        }
    }
}

#[test]
fn the_error_for_an_unknown_key_names_every_key_of_the_schema() {
    let (root, mut tables) = (schema::scenario(), Vec::new());
    closed_tables(&root, &root, &[], &mut Vec::new(), &mut tables);
    assert!(tables.len() > 120, "{}", tables.len());
    let mut denied = Vec::new();
    for Closed { path, keys } in &tables {
        let nest = |value: Value, step: &String| match &step[..] {
            "[]" => Value::Array(vec![value]),
            key => Table::from_iter([(key.to_owned(), value)]).into(),
        };
        let wrong = path.iter().chain(&["zzz".to_owned()]).rev().fold(Value::Integer(1), nest);
        let of_programs = path.iter().take(2).any(|key| {
            let tables =
                "program client script stack list-append set counter echo unique-ids rw-register queue log commands";
            tables.split(' ').any(|table| table == key)
        });
        let mut file: Table =
            format!("name = 'a'\nabout = 'A.'\nsystem = '{}'", if of_programs { "programs" } else { "raft" })
                .parse()
                .unwrap();
        file.extend(
            of_programs
                .then(|| "program.a = { nodes = 1, command = ['a'] }".parse::<Table>().unwrap())
                .into_iter()
                .flatten(),
        );
        file.extend(wrong.as_table().unwrap().clone());
        let errors = Source::new("a.toml", file.to_string()).scenario(&["raft", "programs"]).unwrap_err();
        let errors = errors.to_string();
        let expected = errors.split_once("expected").map_or("", |(_, keys)| keys);
        let names = |key: &String| {
            expected.split(|it: char| !it.is_alphanumeric() && it != '-').any(|word| word == key)
        };
        denied.extend(
            keys.iter()
                .filter(|key| !names(key))
                .map(|key| format!("{}: {key} is not in {expected}", path.join("."))),
        );
    }
    assert!(denied.is_empty(), "{}", denied.join("\n"));
}

const EVERYTHING: &str = r#"
    name = "a"
    about = "A."
    system = "raft"
    params.heartbeat = "50ms"
    workload.kv = {}
    modes.reads.on = { params.lease = true, except = ["only", "crash"] }
    change = [{ at = "2s", on = "all", restart = "next", every = "1s", stages = [1], rollback.errors = 0.1 }]
    versions.next.bug = "forgets"
    fault = [
        { at = "2s", inject.only = { message = "Append", inject.loss.rate = 0.5 } },
        { at = "3s", inject.reject.side = "one" },
    ]
    nemesis = { faults = ["crash", "only", "loss"], shapes = ["dense"], timers = ["1s"], keep-rate = false }

    [alerts]
    rules = "rules.yml"
    resolve-within = "1s"
    fires = [{ alert = "A", during = "only", within = "1s" }, { alert = "B", during = "crash", within = "1s" }]
    resolves = [{ alert = "A", within = "2s" }]
    quiet = ["C"]
"#;

fn read(text: &str) -> Scenario {
    Source::new("a.toml", text).scenario(&["raft"]).unwrap_or_else(|errors| panic!("{errors}"))
}

#[test]
fn every_key_can_be_written_in_rust() {
    let secs = Duration::from_secs;
    let lossy = Only::message("Append", Fault::loss(Ratio::from_percent(50)));
    let built =
        Scenario::named("a").about("A.").system("raft").param("heartbeat", "50ms").workload(Kv::default());
    let mut scenario = built
        .fault(TimedFault::at(secs(2)).inject(lossy))
        .fault(TimedFault::at(secs(3)).inject(Reject::new(Target::One)));

    let mode = Mode { except: vec![Kind::Only, Kind::Crash], ..Mode::new([("lease", true)]) };
    scenario.modes.entry("reads".into()).or_default().insert("on".into(), mode);
    let (mut change, mut rollback, mut version) =
        (Change::restart(secs(2), "all", "next").every(secs(1)), Rollback::default(), Version::default());
    (rollback.errors, version.bug) = (Some(Ratio::from_percent(10)), Some("forgets".into()));
    (change.stages, change.rollback) = (Some(vec![1]), Some(rollback));
    scenario.changes.steps.push(change);
    scenario.changes.versions.insert("next".into(), version);
    let nemesis = scenario.nemesis.insert(Nemesis::default());
    nemesis.faults = Some(vec![Kind::Crash, Kind::Only, Kind::Loss]);
    (nemesis.shapes, nemesis.timers, nemesis.keep_rate) =
        (Some(vec![Shape::Dense]), Some(vec![secs(1)]), Some(false));
    scenario.alerts = Some(Alerts {
        rules: "rules.yml".into(),
        interval: None,
        resolve_within: secs(1),
        fires: vec![
            ExpectedAlert::new("A", Kind::Only, secs(1)),
            ExpectedAlert::new("B", Kind::Crash, secs(1)),
        ],
        resolves: vec![Resolution::new("A", secs(2))],
        quiet: vec!["C".into()],
    });

    assert_eq!(read(EVERYTHING), scenario);
}

#[test]
fn a_scenario_and_its_plans_open_again_after_their_serialize() {
    let scenario = read(EVERYTHING);
    assert_eq!(read(&scenario_text::write(&scenario).unwrap()), scenario);
    let mut triggers = 0;
    for seed in 0..10 {
        let mut plan = stormglass_plan::plan::<KvOp>(&scenario, Seed(seed)).unwrap();
        plan.buggify.insert("point".to_owned(), Ratio::from_percent(10));
        triggers += plan.faults.iter().filter(|fault| fault.after.is_some()).count();
        assert_eq!(Source::new("a.plan", to_toml(&plan).unwrap()).plan::<KvOp>(&["raft"]), Ok(plan));
    }
    assert!(triggers > 0);
}

/// The text is what b1654621 writes into the manifest of a fleet, and what its hunts take their checksum from.
#[test]
fn a_scenario_with_keys_in_its_params_opens_whole() {
    let text = include_str!("../packed/written.toml");
    let scenario = read(include_str!("../packed/scenario.toml"));
    assert_eq!(scenario_text::deserialize(toml::Value::from(text)).unwrap(), scenario);
    assert_eq!(scenario_text::write(&stormglass_files::migrate::packed(scenario)).unwrap(), text);
}
