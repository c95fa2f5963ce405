//! Different failures of programs stay apart, however similar their messages are.

use std::collections::BTreeSet;
use std::fs;

use serde_json::Value;
use tempfile::{TempDir, tempdir};

use crate::installed::{read, run};
use crate::support::stormglass;

const TWO: &str = include_str!("../../../snapshots/inputs/two-assertions.toml");

fn folder_with(scenario: &str) -> TempDir {
    let folder = tempdir().unwrap();
    fs::write(folder.path().join("two.toml"), scenario).unwrap();
    folder
}

/// The same scenario with other commands, in which `$coin` is 0 in three seeds and 1 in three others.
fn running(commands: &str) -> String {
    let (start, _) = TWO.split_once("stormglass-assert always").unwrap();
    format!("{start}echo up; {commands}\nexec sleep infinity\"\"\"]\n")
}

/// The number of seeds of each kind of failure.
fn kinds(scenario: &str) -> Vec<u64> {
    let folder = folder_with(scenario);
    let file = folder.path().join("two.toml");
    let (json, _) = stormglass(&["run", file.to_str().unwrap(), "--no-shrink", "--format", "json"]).unwrap();
    assert!(!json.contains("details of a violation") && !json.contains("stormglass details"), "{json}");
    let result: Value = serde_json::from_str(&json).unwrap();
    result["kinds"].as_array().unwrap().iter().map(|kind| kind["seeds"].as_u64().unwrap()).collect()
}

#[test]
fn two_assertions_are_two_failures() {
    assert_eq!(kinds(TWO), [3, 3]);
    assert_eq!(kinds(&TWO.replace("'the ", &format!("'{}", "a long start ".repeat(30)))), [3, 3]);
    let folder = folder_with(TWO);
    run(&folder, "fleet run two.toml --out fleet", 0);
    for line in ["run two.toml", "fleet report fleet"] {
        let report = run(&folder, line, 1);
        assert!(report.contains("the s3 copy") && report.contains("the ext4 copy"), "{report}");
        let stories = BTreeSet::from_iter(report.lines().filter(|line| line.contains("-assertions-")));
        assert_eq!(stories.len(), 2, "{report}");
    }
}

#[test]
fn one_assertion_is_one_failure_whatever_its_details() {
    assert_eq!(kinds(&running("stormglass-assert always 'the s3 copy is complete' test $coin = 2")), [6]);
}

#[test]
fn exits_differ_by_status_and_place_and_forbidden_lines_by_pattern() {
    let settings = "ready = 'up'\nnever = ['E0', 'E1']\nrestart = 'no'";
    let kinds = |commands: &str| kinds(&(running(commands).replace("seeds = 6", "seeds = 2") + settings));
    assert_eq!(kinds("exit 1$coin"), [1, 1]);
    assert_eq!(kinds("echo panicked at main.rs:1$coin:5:; exit 101"), [1, 1]);
    assert_eq!(kinds("echo panicked at main.rs:10:5:; echo key $coin; exit 101"), [2]);
    assert_eq!(kinds("echo E$coin"), [1, 1]);
    let word = "$(echo $coin | tr 01 xy)";
    assert_eq!(kinds(&format!("echo E0 {word}")), [1, 1]);
    assert_eq!(kinds(&format!("echo fatal: {word}; exit 1")), [1, 1]);
    assert_eq!(kinds("echo panicked at main.rs:1$coin:5:; sleep 3; exit 101"), [2]);
}

#[test]
fn a_hunt_has_a_cause_for_each_assertion() {
    let folder = folder_with(TWO);
    let [file, output] = ["two.toml", "hunt"].map(|name| folder.path().join(name).display().to_string());
    let hunt = |_| {
        let (text, _) =
            stormglass(&["hunt", &file, "--for", "200ms", "--jobs", "1", "--output", &output]).unwrap();
        (text, serde_json::from_str::<Value>(&read(&output, "hunt.json")).unwrap())
    };
    // Each part runs at least one seed.
    let (text, record) =
        (0..6).map(hunt).find(|(_, record)| record["next-seed"].as_u64() >= Some(6)).unwrap();
    let causes = record["causes"].as_array().unwrap();
    let listed = |line: &&str| line.starts_with("1. ") || line.starts_with("2. ");
    let count = |word| text.lines().filter(listed).filter(|line| line.contains(word)).count();
    assert_eq!((causes.len(), count("s3"), count("ext4")), (2, 1, 1), "{text}");
}

#[test]
fn a_known_line_does_not_excuse_another_one_of_the_same_moment() {
    let known = "never = ['^oops']\n[[known]]\ncheck = 'no-forbidden-lines'\npattern = 'ancient'\nlink = 'the tracker'";
    for (lines, code) in
        [("oops new\noops ancient", 1), ("oops ancient\noops new", 1), ("oops\nin the ancient function", 0)]
    {
        let commands = format!("stormglass-assert reachable here; echo '{lines}'");
        run(&folder_with(&(running(&commands) + known)), "replay two.toml --seed 0", code);
    }
}

#[test]
fn an_earlier_line_excuses_an_exit_but_no_crash() {
    for (end, code) in [("kill -SEGV $$", 1), ("exit 1", 0)] {
        let commands = format!("stormglass-assert reachable here; echo bye; sleep 9; {end}");
        let report = run(
            &folder_with(&(running(&commands) + "may-exit.lines = ['bye']")),
            "run two.toml --seeds 1 --no-shrink",
            code,
        );
        assert_eq!(report.contains("`may-exit` allows it; its last line: bye"), code == 0, "{report}");
    }
}
