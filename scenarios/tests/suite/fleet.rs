//! Tests of shared sweeps with the shipped systems.

use std::fs;

use stormglass_scenarios::{library, registry};

use crate::process::command;

/// Workers read scenarios from the manifest, which is JSON.
#[test]
fn every_scenario_is_the_same_after_it_was_in_a_manifest() {
    for name in library().names().unwrap() {
        let scenario = library().load(&name, &registry()).unwrap().scenario;
        let json = serde_json::to_string(&scenario).unwrap();
        assert_eq!(scenario, serde_json::from_str(&json).unwrap(), "{name}");
    }
}

/// A worker that does not find the planted bug has broken checks, or runs something else.
#[test]
fn a_worker_that_misses_the_canary_publishes_nothing() {
    let place = tempfile::tempdir().unwrap();
    let folder = place.path().to_str().unwrap();
    let run = ["fleet", "run", "lock/storm", "--seeds", "10", "--out", folder];
    assert_eq!(command(&run).output().unwrap().status.code(), Some(0));
    let result = place.path().join("results/lock/storm/0-10.json");
    fs::remove_file(&result).unwrap();
    let manifest = place.path().join("manifest.json");
    let text = fs::read_to_string(&manifest).unwrap();
    let (before, digest) = text.split_once("\"digest\":\"").expect("the lock service has planted bugs");
    fs::write(&manifest, format!("{before}\"digest\":\"0000{}", &digest[4..])).unwrap();
    let refused = command(&run).output().unwrap();
    let error = String::from_utf8(refused.stderr).unwrap();
    assert!(error.contains("this machine does not find the planted bug `"), "{error}");
    assert_eq!((refused.status.code(), result.exists()), (Some(2), false));
}

/// Workers read their scenario from the manifest, where it is text.
#[test]
fn every_shipped_scenario_is_the_same_after_writing_and_reading() {
    use stormglass::files::scenario_text;
    let (registry, library) = (stormglass_scenarios::registry(), stormglass_scenarios::library());
    for name in library.names().unwrap() {
        let scenario = library.load(&name, &registry).unwrap().scenario;
        let text = scenario_text::serialize(&scenario, serde_json::value::Serializer).unwrap();
        assert_eq!(scenario_text::deserialize(text).unwrap(), scenario);
    }
}
