//! Tests of shared sweeps with the shipped systems.
#![cfg(unix)]

use std::fs;

use serde_json::Value;
use stormglass_scenarios::library;

use crate::process::command;

/// A folder that a release wrote, and what that release printed about it. Its sweeps have violations, a found bug, undecided
/// runs and a missing range.
const OLDEST: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/../snapshots/releases/120c6c1/fleet");
/// The folders of all releases. The later ones add programs, modes, changes, what checks judged, assertions, known failures,
/// claims, promises, tries and a stack.
const RELEASED: [&str; 4] = [
    OLDEST,
    concat!(env!("CARGO_MANIFEST_DIR"), "/../snapshots/releases/d007551/fleet"),
    concat!(env!("CARGO_MANIFEST_DIR"), "/../snapshots/releases/654261e6/fleet"),
    concat!(env!("CARGO_MANIFEST_DIR"), "/../snapshots/releases/b1654621/fleet"),
];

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
    use stormglass_files::scenario_text;
    let (registry, library) = (stormglass_scenarios::registry(), stormglass_scenarios::library());
    for name in [library.names().unwrap(), library.skipped()].concat() {
        let scenario = library.load(&name, &registry).unwrap().scenario;
        let text = scenario_text::serialize(&scenario, serde_json::value::Serializer).unwrap();
        assert_eq!(scenario_text::deserialize(text).unwrap(), scenario);
    }
}

#[test]
fn the_status_of_a_released_folder_stays_the_same() {
    for folder in RELEASED {
        let (status, notes, code) = read_released(folder, &["status"]);
        let expected = released(folder, "status.txt").replace("violated  unknown\n", "violated  undecided\n");
        // Releases estimated the time left as if the seeds of all scenarios cost the same.
        let expected =
            String::from_iter(expected.split_inclusive('\n').filter(|it| !it.contains("seeds left")));
        assert_eq!((status.trim_end(), code), (expected.trim_end(), Some(0)));
        assert!(notes.contains("this is another build"), "{notes}");
    }
}

/// Every field is as the release reported it, except the details of failures, which need a replay.
#[test]
fn a_released_folder_is_reported_whole() {
    for folder in RELEASED {
        let (report, notes, code) = read_released(folder, &["report", "--format", "json"]);
        assert!(code == Some(1) && notes.contains("NOT REPLAYED"), "{notes}");
        let expected = released(folder, "report.jsonl");
        assert_eq!(report.lines().count(), expected.lines().count());
        for (now, then) in report.lines().zip(expected.lines()) {
            let [now, then] = [now, then].map(|line| {
                let mut result: Value = serde_json::from_str(line).unwrap();
                let failures = result["failures"].as_array_mut().unwrap();
                failures.iter_mut().for_each(|failure| *failure = failure["seed"].take());
                // These commands begin with the path of the program.
                let beyond = result.get_mut("beyond-promise").and_then(Value::as_array_mut);
                beyond.into_iter().flatten().for_each(|failure| failure["replay"] = Value::Null);
                result
            });
            assert_contains(&now, &then);
        }
    }
}

#[test]
fn the_report_of_a_released_folder_says_what_it_cannot_replay() {
    let pages = tempfile::tempdir().unwrap();
    let (report, notes, code) = read_released(OLDEST, &["report", "--html", pages.path().to_str().unwrap()]);
    assert!(code == Some(1) && notes.contains("--html has no effect"), "{notes}");
    assert_eq!(fs::read_dir(pages.path()).unwrap().count(), 0);
    // The results do not name the check of an undecided run.
    let expected =
        released(OLDEST, "report.txt").replace("vacuity", "unrecorded").replace("UNKNOWN", "UNDECIDED");
    assert_eq!(
        report.lines().skip_while(|it| !it.starts_with(" scenario ")).take(5).collect::<Vec<_>>(),
        expected.lines().take(5).collect::<Vec<_>>()
    );
    assert_eq!(report.lines().last(), expected.lines().last());
    for text in ["VIOLATED  lock/broken", "UNDECIDED raft/down", "← only with build ", "NOT REPLAYED"] {
        assert!(report.contains(text), "{text}: {report}");
    }
}

/// The report runs no seed, so it does not depend on the plans that this build draws, or even on its systems.
#[test]
fn a_released_folder_is_reported_without_its_systems() {
    let app = stormglass::App::new(stormglass::Registry::new(), library());
    let mut report = Vec::new();
    app.call(["stormglass", "fleet", "report", &format!("{OLDEST}/sweep")], &mut report).unwrap();
    assert_eq!(
        String::from_utf8(report).unwrap().lines().last(),
        released(OLDEST, "report.txt").lines().last()
    );
}

fn released(folder: &str, file: &str) -> String {
    fs::read_to_string(format!("{folder}/{file}")).unwrap()
}

/// The output, the notices and the exit code of a command of `fleet`.
fn read_released(folder: &str, arguments: &[&str]) -> (String, String, Option<i32>) {
    let output = command(&["fleet"]).args(arguments).arg(format!("{folder}/sweep")).output().unwrap();
    (
        String::from_utf8(output.stdout).unwrap(),
        String::from_utf8(output.stderr).unwrap(),
        output.status.code(),
    )
}

/// Later builds may add fields.
fn assert_contains(now: &Value, then: &Value) {
    match (now, then) {
        (Value::Object(now), Value::Object(then)) => {
            then.iter().for_each(|(key, then)| assert_contains(&now[key], then));
        }
        (Value::Array(now), Value::Array(then)) if now.len() == then.len() => {
            now.iter().zip(then).for_each(|(now, then)| assert_contains(now, then));
        }
        _ => assert_eq!(now, then),
    }
}
