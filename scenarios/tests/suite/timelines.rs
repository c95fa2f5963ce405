//! Timelines of kept failures. A reader who knows the protocol, but not our code, should understand each bug from its
//! page.

use crate::support::{snapshots, stormglass};
use stormglass_scenarios::library;

/// Each page shows the operations, faults and messages that led to the violation, without repetitions.
#[test]
fn a_timeline_shows_what_led_to_the_violation() {
    let kept = [
        "raft.bug-read-local-leader-96",
        "raft.bug-no-dedupe-0",
        "raft.bug-vote-not-durable-94",
        "replication.bug-old-primary-writes-2",
        "two-phase-commit.bug-forget-early-0",
        "lock.bug-release-unowned-3",
        "failover.bug-epoch-volatile-2",
        "balancing.bug-trust-after-pause-13",
    ];
    let pages = kept.map(|name| {
        let file = library().regressions().join(format!("{name}.toml"));
        let (page, _) = stormglass(&["replay", file.to_str().unwrap()]).unwrap();
        let (page, _commands) = page.split_once("\n replay ").unwrap();
        page.lines().filter(|line| !line.contains("The plan saved in")).collect::<Vec<_>>().join("\n")
    });
    snapshots(|| insta::assert_snapshot!("timelines", pages.join("\n")));
}

#[test]
fn a_verdict_on_a_logged_event_quotes_it() {
    let (page, _) = stormglass(&[
        "run",
        "deployment/storm",
        "--set",
        "bug=dns/fails-closed",
        "--seeds",
        "10",
        "--no-shrink",
    ])
    .unwrap();
    assert!(page.contains("has logged: answers"), "{page}");
}

#[test]
fn a_story_ends_with_the_event_of_the_part_that_its_verdict_names() {
    for (bug, event) in [
        ("bug=dns/fails-closed", "answers the DNS query"),
        ("bug=detection/timeout-of-one-period", "declares [n"),
    ] {
        let (page, _) = stormglass(&["run", "deployment/storm", "--set", bug, "--seeds", "4"]).unwrap();
        assert!(page.lines().rfind(|line| line.contains('•')).unwrap().contains(event), "{page}");
    }
}
