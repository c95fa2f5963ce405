//! The minimized failures of real servers in `snapshots/servers`.

use std::fs;

use std::process::Command;

use tempfile::tempdir;

use crate::installed::{read, run};

pub(crate) const PLANS: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/../snapshots/servers");
/// These plans are of an older model, and their exact runs now pass. Further runs must find them, or leave them undecided.
const OUTDATED: [&str; 6] = [
    "nats/reported-3299",
    "nats/reported-7564",
    "zookeeper/known-failed-sync",
    "zookeeper/reported-2099",
    "zookeeper/reported-4394",
    "zookeeper/reported-4925",
];

/// Replays a plan, which must violate its check. Returns its story, which must be short.
#[track_caller]
pub(crate) fn story(name: &str) -> Vec<String> {
    let (folder, plan) = (tempdir().unwrap(), read(PLANS, &format!("{name}.toml")));
    fs::write(folder.path().join("plan.toml"), &plan).unwrap();
    run(&folder, "unpack plan.toml", 0);
    let page = run(&folder, "replay plan.toml", 1);
    let plan: toml::Table = plan.parse().unwrap();
    let head = page.lines().find(|line| line.starts_with("VIOLATED")).unwrap();
    assert!(head.contains(plan["checks"][0].as_str().unwrap()), "{page}");
    let is_timed =
        |line: &&str| line.trim_start().split_once("s  ").is_some_and(|it| it.0.parse::<f64>().is_ok());
    let story: Vec<String> =
        page.lines().skip_while(|it| !is_timed(it)).take_while(is_timed).map(str::to_owned).collect();
    assert!(story.len() <= 30, "{page}");
    story
}

/// Each entry has the parts of one line.
#[track_caller]
pub(crate) fn assert_in_order(story: &[String], expected: &[&[&str]]) {
    let mut lines = story.iter();
    for parts in expected {
        let is_meant = |line: &String| parts.iter().all(|part| line.contains(part));
        assert!(lines.any(is_meant), "{parts:?} is missing or too early in:\n{}", story.join("\n"));
    }
}

/// `servers/inside.rs` also replays a plan of etcd and one of Redis.
#[test]
#[ignore = "downloads the servers: just servers-test"]
fn quick_plans_still_show_their_failures() {
    for name in [
        "consul/bug-stale-reads",
        "etcd/reported-14370",
        "haproxy/bug-retried-request",
        "nats/reported-5876",
        "nginx/bug-retried-request",
        "postgres/bug-fsync-off",
    ] {
        story(name);
    }
}

#[test]
#[ignore = "downloads etcd: just servers-test"]
fn quick_plan_of_format_2_still_loses_a_write_of_etcd() {
    let story = story("../releases/d007551/server-plans/etcd.known-lost-write-16");
    assert_in_order(&story, &[&["fault crash"], &["lost bytes", ".wal"], &["• c0 ok read 0 → 1"]]);
}

#[test]
#[ignore = "downloads the servers: just server-plans"]
fn every_plan_still_shows_its_failure() {
    let names = |path: &str| {
        let entries = fs::read_dir(format!("{PLANS}/{path}")).unwrap();
        entries.map(|entry| entry.unwrap().file_name().into_string().unwrap()).collect::<Vec<_>>()
    };
    for server in names("") {
        for plan in names(&server) {
            let name = format!("{server}/{}", plan.trim_end_matches(".toml"));
            if OUTDATED.contains(&&name[..]) {
                assert_does_not_pass(&name);
            } else {
                story(&name);
            }
        }
    }
}

#[track_caller]
fn assert_does_not_pass(name: &str) {
    let (folder, plan) = (tempdir().unwrap(), format!("{PLANS}/{name}.toml"));
    run(&folder, &format!("unpack {plan}"), 0);
    let output = Command::new(env!("CARGO_BIN_EXE_stormglass"))
        .args(["replay", &plan])
        .current_dir(&folder)
        .output()
        .unwrap();
    assert!(matches!(output.status.code(), Some(1 | 3)), "{name}: {output:?}");
}

#[test]
#[ignore = "downloads SeaweedFS: just server-plans"]
fn the_story_of_seaweedfs_has_its_crash_and_the_file_that_it_lost() {
    assert_in_order(
        &story("seaweedfs/filer-not-synced"),
        &[
            &["• c", "ok write"],
            &["fault crash"],
            &["filer  crashed and lost"],
            &["filer  lost bytes", "/data/filerldb2/", "it answered write"],
            &["• c", "ok read"],
        ],
    );
}
