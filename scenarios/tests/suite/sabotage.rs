//! Breaks a service in six ways, under pairs of the options that affect judging. A sabotage of something that the scenario claims never
//! passes, and the healthy service is never accused. `snapshots/inputs/sabotage/options.toml` says what each option claims.

mod model;

use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::process::Command;

use serde::Deserialize;
use stormglass::core::random::Seed;
use stormglass::plan::engine::Tracing;
use stormglass::{Registry, linearizable_kv};
use stormglass_report::{Outcome, Tally};
use stormglass_scenarios::{library, registry};
use tempfile::{TempDir, tempdir};
use toml::{Table, Value};

const INPUTS: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/../snapshots/inputs/sabotage");
const SABOTAGES: [&str; 6] =
    ["dead", "never-writes", "forgets", "loses-a-node", "never-fails-over", "cuts-off-a-client"];

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Options {
    /// The scenario of `both` subjects, and what the `model` and the `program` add to it.
    base: BTreeMap<String, Variant>,
    option: BTreeMap<String, Variant>,
    /// The keys that no option sets, by the reason.
    irrelevant: BTreeMap<String, String>,
}

/// The head of the file explains the fields.
#[derive(Default, Deserialize)]
#[serde(default, deny_unknown_fields)]
struct Variant {
    set: Table,
    keys: String,
    only: Option<String>,
    excludes: Vec<String>,
    claims: Vec<String>,
    waives: Vec<String>,
    voids: Vec<String>,
    thin: bool,
}

fn options() -> Options {
    toml::from_str(&fs::read_to_string(format!("{INPUTS}/options.toml")).unwrap()).unwrap()
}

fn merge(into: &mut Table, from: &Table) {
    for (key, value) in from {
        match (into.get_mut(key), value) {
            (_, Value::String(word)) if word == "NONE" => _ = into.remove(key),
            (Some(Value::Table(own)), Value::Table(more)) => merge(own, more),
            (Some(Value::Array(own)), Value::Array(more)) if key == "checks" => own.extend(more.clone()),
            _ => _ = into.insert(key.clone(), value.clone()),
        }
    }
}

struct Bench {
    subject: &'static str,
    options: Options,
    registry: Registry,
    folder: TempDir,
}

impl Bench {
    fn new(subject: &'static str) -> Bench {
        let folder = tempdir().unwrap();
        let mut compiler = Command::new("cc");
        compiler.args([&format!("{INPUTS}/service.c"), "-o", "service"]).current_dir(&folder);
        assert!(subject == "model" || compiler.status().unwrap().success());
        Bench {
            subject,
            options: options(),
            registry: registry().with(linearizable_kv::<model::Service>()),
            folder,
        }
    }

    /// All pairs that can be combined. An option that is paired with itself is alone.
    fn pairs(&self) -> Vec<[&String; 2]> {
        let own = || {
            self.options
                .option
                .iter()
                .filter(|(_, it)| it.only.as_ref().is_none_or(|only| only == self.subject))
        };
        let excludes = |one: &Variant, other: &str| one.excludes.iter().any(|start| other.starts_with(start));
        let pairs = own().flat_map(|one| own().map(move |other| (one, other)));
        pairs
            .filter(|((a, one), (b, other))| a == b || a < b && !excludes(one, b) && !excludes(other, a))
            .map(|(one, other)| [one.0, other.0])
            .collect()
    }

    /// The outcome of one seed, and its list of claims.
    fn run(&self, scenario: &Table, sabotage: &str, seed: Seed) -> Result<(Outcome, String), String> {
        let [file, program] =
            ["sabotage.toml", "service"].map(|name| self.folder.path().join(name).display().to_string());
        fs::write(&file, scenario.to_string().replace("SABOTAGE", sabotage).replace("PROGRAM", &program))
            .unwrap();
        let loaded = library().load(&file, &self.registry).map_err(|error| error.to_string())?;
        let (case, mut tally) =
            (loaded.case(&self.registry).map_err(|error| error.to_string())?, Tally::default());
        let report = case.run(seed, Tracing::Off).map_err(|error| error.to_string())?;
        let verdict = report.verdict.to_string();
        tally.add(report, &loaded.scenario.expect);
        Ok((
            tally.outcome(&loaded.scenario),
            format!("{verdict}\n{}", tally.claims(&loaded.scenario).short_table(20)),
        ))
    }

    fn scenario(&self, chosen: &[&Variant]) -> Table {
        let bases = ["both", self.subject].map(|name| &self.options.base[name]);
        let mut scenario = Table::new();
        bases.iter().chain(chosen).for_each(|it| merge(&mut scenario, &it.set));
        // The options change the one fault as a table.
        if let Some(fault) = scenario.get_mut("fault") {
            *fault = Value::Array(vec![fault.clone()]);
        }
        scenario
    }

    /// Describes each wrong result of a pair.
    fn mistakes(&self, pair: [&String; 2], seed: Seed) -> Vec<String> {
        let bases = ["both", self.subject].map(|name| &self.options.base[name]);
        let chosen = Vec::from_iter(BTreeSet::from(pair).into_iter().map(|name| &self.options.option[name]));
        let scenario = self.scenario(&chosen);
        let is_claimed = |sabotage: &&str| {
            let says = |all: &[&Variant], list: fn(&Variant) -> &Vec<String>| {
                all.iter().flat_map(|it| list(it)).any(|it| it == sabotage)
            };
            (says(&bases, |it| &it.claims) && !says(&chosen, |it| &it.waives)
                || says(&chosen, |it| &it.claims))
                && !says(&chosen, |it| &it.voids)
        };
        let mistake = |sabotage| {
            let (outcome, claims) = match self.run(&scenario, sabotage, seed) {
                Ok(result) => result,
                Err(error) => return Some(format!("{pair:?} is invalid: {error}")),
            };
            let is_right = match sabotage {
                "healthy" => {
                    // A lost message can move the role after the last request has begun. No request then shows the end of that failover.
                    let moves_late = pair.iter().any(|it| *it == "lossy")
                        && claims.contains("without a fault; clients not served again");
                    let is_thin = moves_late || chosen.iter().any(|it| it.thin);
                    outcome == Outcome::Ok || outcome == Outcome::Unknown && is_thin
                }
                // A store that is still empty has nothing to forget.
                "forgets" if claims.contains("without an earlier write") => true,
                _ => outcome != Outcome::Ok,
            };
            (!is_right).then(|| format!("{pair:?}, seed {seed}: {sabotage} is {outcome:?}: {claims}"))
        };
        SABOTAGES.into_iter().filter(is_claimed).chain(["healthy"]).filter_map(mistake).collect()
    }
}

/// Runs one `part` of the pairs. Each has its own seed, which `STORMGLASS_SABOTAGE_SEED` shifts, and which also decides its part.
/// `STORMGLASS_SABOTAGE_OPTION` selects the pairs of one option.
fn check(subject: &'static str, part: u64, parts: u64) {
    let bench = Bench::new(subject);
    let first: u64 = std::env::var("STORMGLASS_SABOTAGE_SEED").map_or(0, |seed| seed.parse().unwrap());
    let is_drawn = |seed: u64| (seed.wrapping_mul(0x9e37_79b9_7f4a_7c15) >> 32) % parts == part;
    let option = std::env::var("STORMGLASS_SABOTAGE_OPTION").ok();
    let is_wanted = |pair: &[&String; 2]| option.as_ref().is_none_or(|it| pair.contains(&it));
    let sample = Vec::from_iter(
        (first..).zip(bench.pairs()).filter(|(seed, pair)| is_drawn(*seed) && is_wanted(pair)),
    );
    let mistakes = Vec::from_iter(sample.iter().flat_map(|&(seed, pair)| bench.mistakes(pair, Seed(seed))));

    assert!(sample.len() >= 8 && mistakes.is_empty(), "{}", mistakes.join("\n"));
}

#[test]
fn a_sabotaged_model_never_passes() {
    check("model", 0, 8);
}

#[test]
#[cfg(all(target_os = "linux", target_arch = "x86_64"))]
fn a_sabotaged_program_never_passes() {
    check("program", 0, 128);
}

#[test]
#[ignore = "all pairs: just sabotage"]
fn all_pairs_of_the_model() {
    check("model", 0, 1);
}

#[test]
#[ignore = "all pairs: just sabotage"]
fn all_pairs_of_the_program_1() {
    check("program", 0, 4);
}

#[test]
#[ignore = "all pairs: just sabotage"]
fn all_pairs_of_the_program_2() {
    check("program", 1, 4);
}

#[test]
#[ignore = "all pairs: just sabotage"]
fn all_pairs_of_the_program_3() {
    check("program", 2, 4);
}

#[test]
#[ignore = "all pairs: just sabotage"]
fn all_pairs_of_the_program_4() {
    check("program", 3, 4);
}

#[test]
#[cfg(all(target_os = "linux", target_arch = "x86_64"))]
fn the_end_of_a_run_hides_no_lost_node() {
    let pair = ["bound-long-rto", "phase-no-settle"].map(String::from);
    assert_eq!(Bench::new("program").mistakes(pair.each_ref(), Seed(147)).join("\n"), "");
}

#[test]
fn one_client_that_never_writes_again_does_not_pass() {
    let bench = Bench::new("model");
    // In the short phase, that client often tries no write.
    for finish in ["3s", "300ms"] {
        let mut scenario = bench.scenario(&[]);
        scenario["phases"]["chaos"] = "12s".into();
        scenario["phases"]["settle"] = "5s".into();
        scenario["phases"]["finish"] = finish.into();
        for seed in (0..16).map(Seed) {
            let (outcome, claims) = bench.run(&scenario, "one-client-never-writes", seed).unwrap();
            assert_ne!(outcome, Outcome::Ok, "{finish}, seed {seed}: {claims}");
        }
    }
}

#[test]
fn every_key_of_the_schema_is_covered_or_irrelevant() {
    let schema: serde_json::Value = serde_json::from_str(include_str!("../../scenario.schema.json")).unwrap();
    // The settings of the other systems are judged by their own checks.
    let tables = schema["definitions"].as_object().unwrap().iter().map(|(name, table)| (&name[..], table));
    let tables = tables
        .filter(|(name, _)| !name.contains('.') || name.starts_with("programs."))
        .chain([("Scenario", &schema)]);
    let keys = tables.flat_map(|(name, table)| {
        table["properties"].as_object().into_iter().flatten().map(move |(key, _)| format!("{name}:{key}"))
    });
    let each = |text: &str| -> Vec<String> {
        let lists = text.split_whitespace().map(|list| list.split_once(':').unwrap());
        lists.flat_map(|(table, keys)| keys.split(',').map(move |key| format!("{table}:{key}"))).collect()
    };
    let Options { base, option, irrelevant } = options();
    let mut listed = BTreeSet::from_iter(irrelevant.values().flat_map(|keys| each(keys)));
    for (name, variant) in base.iter().chain(&option) {
        let text = serde_json::to_string(&variant.set).unwrap();
        for key in each(&variant.keys) {
            assert!(
                text.contains(&format!("\"{}\":", key.split_once(':').unwrap().1)),
                "{name} does not set {key}"
            );
            listed.insert(key);
        }
    }
    let differing = &BTreeSet::from_iter(keys) ^ &listed;
    assert!(
        differing.is_empty(),
        "give each key an option in {INPUTS}/options.toml, or list it as irrelevant: {differing:?}"
    );
}
