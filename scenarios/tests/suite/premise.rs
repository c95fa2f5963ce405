//! The minimized plan of a program's assertion passes once the bug is fixed. The files are in `snapshots/inputs/premise`.

use std::fs;

use crate::installed::{read, run};

/// Minimizes the failure of an input, and checks that the fix lets the plan pass. Returns the story of the plan.
fn story(name: &str) -> String {
    let folder = tempfile::tempdir().unwrap();
    let input = read(concat!(env!("CARGO_MANIFEST_DIR"), "/../snapshots/inputs/premise"), name);
    fs::write(folder.path().join(name), input).unwrap();
    let report = run(&folder, &format!("run {name}"), 1);
    let replay = report
        .lines()
        .find(|line| line.starts_with(" replay ") && line.contains("target/stormglass/"))
        .expect(&report);
    let plan = replay.rsplit(' ').next().unwrap();
    let fixed = read(&folder, plan).replace("FIXED = False", "FIXED = True");
    fs::write(folder.path().join("fixed.toml"), fixed).unwrap();
    run(&folder, "replay fixed.toml", 0);
    run(&folder, &format!("replay {plan}"), 1)
}

#[test]
fn an_assertion_keeps_its_written_fault() {
    let story = story("fault.toml");
    assert!(story.contains("3.000s    fault full-disk"), "{story}");
}

#[test]
fn a_forbidden_line_keeps_its_written_change() {
    let story = story("change.toml");
    assert!(story.contains("touch /data/drained"), "{story}");
}

#[test]
fn a_final_command_keeps_its_time_to_settle() {
    story("settling.toml");
}
