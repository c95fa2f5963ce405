//! Flaky tests: a search finds their races, and accuses no correct version.

use std::fs;
use std::process::Command;

use tempfile::{TempDir, tempdir};

use super::{built, outcome, repeat, stormglass};

const SOURCE: &str = include_str!("races.c");
const RACES: [&str; 4] = ["sleeps", "locks-twice", "publishes-early", "forks"];

const MANIFEST: &str = r#"
package = { name = "flaky", edition = "2024" }
workspace = {}
lib.path = "flaky.rs"
dependencies.tokio = { version = "1", features = ["rt-multi-thread", "macros", "fs", "net", "time", "io-util"] }
"#;

/// A seed fails, and the printed line fails in the same way.
fn assert_is_found(folder: &TempDir, command: &str) {
    let (status, out, errors) = stormglass(folder, &format!("exec --seeds 300 -- {command}"));
    assert!(![0, 3].contains(&status) && !errors.contains("differs"), "{command}: {errors}");
    let again = repeat(folder, &errors);
    assert!((again.0, &again.1) == (status, &out) && errors.starts_with(&again.2), "{errors}{again:?}");
}

fn assert_passes(folder: &TempDir, options: &str, command: &str) {
    let (status, out, errors) = stormglass(folder, &format!("exec {options} -- {command}"));
    assert_eq!(status, 0, "{command}: {out}{errors}");
}

#[test]
fn a_search_finds_races_that_need_a_delay_or_a_preemption() {
    let folder = built(SOURCE);
    for race in &RACES[..2] {
        assert_is_found(&folder, &format!("./program {race}"));
        assert_passes(&folder, "--seeds 15", &format!("./program {race} correct"));
    }
}

#[test]
#[ignore = "runs many real processes: just races-test"]
fn further_races_are_found_and_no_correct_version_is_accused() {
    let folder = built(SOURCE);
    RACES[2..].iter().for_each(|race| assert_is_found(&folder, &format!("./program {race}")));
    RACES.iter().for_each(|race| assert_passes(&folder, "--seeds 100", &format!("./program {race} correct")));
    assert_passes(&folder, "--seeds 100 --no-delays", "./program sleeps");
}

#[test]
#[ignore = "builds tokio, and runs many real processes: just races-test"]
fn four_flaky_tests_on_tokio_are_found_and_their_correct_versions_pass() {
    let folder = tempdir().unwrap();
    fs::write(folder.path().join("Cargo.toml"), MANIFEST).unwrap();
    fs::write(folder.path().join("flaky.rs"), include_str!("flaky.rs")).unwrap();
    let mut cargo = Command::new(env!("CARGO"));
    let errors = outcome(cargo.args(["test", "--no-run", "--target-dir", "target"]).current_dir(&folder)).2;
    let program = errors.rsplit_once('(').and_then(|it| it.1.split_once(')')).expect(&errors).0;
    for test in ["connects_before_bind", "sleeps_instead_of_waiting", "locks_twice", "reads_before_flush"] {
        assert_is_found(&folder, &format!("{program} --exact {test}"));
        assert_passes(&folder, "--seeds 300", &format!("{program} --exact correct::{test}"));
    }
    assert_passes(&folder, "--seeds 300", &format!("{program} --exact correct::sleeps_generously"));
}
