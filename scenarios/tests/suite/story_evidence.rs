//! Stories of real programs use the user's names, show the cause, and blame nothing else.
#![cfg(all(target_os = "linux", target_arch = "x86_64"))]

use std::fs;

use tempfile::tempdir;

use crate::installed::{read, run};

fn input(name: &str) -> String {
    read(concat!(env!("CARGO_MANIFEST_DIR"), "/../snapshots/inputs/stories"), name)
}

/// Runs the command line with this text as `a.toml`.
#[track_caller]
fn output(text: &str, line: &str, code: i32) -> String {
    let folder = tempdir().unwrap();
    fs::write(folder.path().join("a.toml"), text).unwrap();
    run(&folder, line, code)
}

#[track_caller]
fn check(story: &str, present: &[&str], absent: &[&str]) {
    present.iter().for_each(|it| assert!(story.contains(it), "`{it}` is missing:\n{story}"));
    absent.iter().for_each(|it| assert!(!story.contains(it), "`{it}` is there:\n{story}"));
}

#[test]
fn a_small_plan_shows_all_operations_and_a_large_one_the_unanswered_write() {
    let plan = input("cancelled-write.toml");
    check(&output(&plan, "replay a.toml", 1), &["write 0 ← 2", "read 1"], &[]);
    let reads = String::from_iter(
        (10..20).map(|id| format!("{{ id = {id}, at = '1s', client = 'c0', op.read.key = 1 }},\n")),
    );
    let large = plan.replace("operations = [", &format!("operations = [{reads}"));
    check(&output(&large, "replay a.toml", 1), &["write 0 ← 2"], &["read 1"]);
}

#[test]
fn a_story_names_services_and_shows_what_triggered_a_fault() {
    let scenario = input("charged-twice.toml");
    let story = output(&scenario, "replay a.toml --seed 0 --log info", 1);
    let lines = [
        "payments  | charged 7 for n2   ← triggers a fault",
        "payments  | charged 7 for n2\n",
        "on payments, `sh` exits",
        "  error: n1 has charged twice",
        "crash worker-",
        "worker-2  logs up",
        "payments is n1",
    ];
    check(&story, &lines, &[".netrc", " n1  "]);
    let page = output(&scenario, "replay a.toml --seed 0 --format html", 1);
    check(&page, &["\"name\":\"worker-2\"", "on payments, `sh` exits"], &["on n1"]);
}

#[test]
fn options_and_known_failures_accept_ids_and_names() {
    for node in ["n1", "payments"] {
        let known = format!("[[known]]\ncheck = 'keeps-running'\npattern = '^on {node},'\nlink = 'here'");
        let scenario = format!("checks = ['keeps-running']\n{}{known}", input("charged-twice.toml"));
        check(&output(&scenario, "replay a.toml --seed 0", 0), &["KNOWN"], &[]);
        let state = output(&scenario, &format!("replay a.toml --seed 0 --at 1s --node {node}"), 0);
        check(&state, &["group: \"payments\""], &[]);
    }
    let json = output(&input("charged-twice.toml"), "run a.toml --no-shrink --format json", 1);
    check(&json, &["\"summary\":\"on n1,"], &[]);
    // The printed entry would otherwise accept the same exit of any other service.
    check(
        &output(&input("charged-twice.toml"), "replay a.toml --seed 0", 1),
        &["^on payments, "],
        &[r"n\d+,"],
    );
}

#[test]
fn a_missing_element_says_which_replicas_differ() {
    let story = output(&input("replicas-differ.toml"), "replay a.toml", 1);
    check(&story, &["5 is present for east", "missing for west"], &[]);
    let eventual = input("replicas-differ.toml")
        .replace("adds-are-kept", "converges")
        .replace("params.workload", "params.eventual = true\nparams.workload")
        .replace("\"5s\",", "\"2s\",");
    let story = output(&eventual, "replay a.toml --shrink", 1);
    check(&story, &["] from east", "is present for east"], &[]);
}

#[test]
fn a_story_cites_the_lost_data_with_its_crash_and_no_other_files() {
    let crash = "faults = [{ id = 1, at = '1.5s', until = '2s', inject.crash = { target = 'all', unsynced = 'everything' } }]";
    let story = output(&input("replicas-differ.toml").replace("faults = []", crash), "replay a.toml", 1);
    check(
        &story,
        &["fault crash", "/data/elements"],
        &["store.log", "lock.mdb", "config.xml", "present for"],
    );
}

#[test]
fn a_torn_record_is_blamed_on_neither_syncs_nor_an_optional_file() {
    let story =
        output(&input("torn-sector.toml"), "replay a.toml --seed 0 --shrink --set disk.atomic-write=1", 1);
    // The entry of `[[known]]` has the words of the check.
    check(
        story.split("\n accept ").next().unwrap(),
        &["the record is damaged", "/data/record"],
        &["a sync takes", "store-optional", "no fault explains"],
    );
}

#[test]
fn test_commands_are_not_measured_as_requests() {
    let page = output(&input("slow-command.toml"), "replay a.toml --seed 0 --format html", 1);
    check(
        &page,
        &["an order is lost", "\"services\":[]", "\"outages\":[]"],
        &["<td>availability", "gai.conf"],
    );
}
