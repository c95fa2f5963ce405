//! Tests of `blame`: when a failure became inevitable, in kept plans whose decisive event is known.

use std::sync::atomic::AtomicBool;

use crate::support::{snapshots, stormglass};
use stormglass::core::random::Seed;
use stormglass::plan::scenario::Scenario;
use stormglass_explore::blame::{Blame, Forks};
use stormglass_explore::shrink::Effort;
use stormglass_files::Source;
use stormglass_report::blame_page;
use stormglass_scenarios::{library, registry};

/// The blame for the failure of a kept plan.
fn blamed(name: &str, jobs: usize) -> Blame {
    blamed_until(name, jobs, &AtomicBool::new(false))
}

/// The same, but stops when the flag is set.
fn blamed_until(name: &str, jobs: usize, stop: &AtomicBool) -> Blame {
    let source = Source::open(&library().regressions().join(format!("{name}.toml"))).unwrap();
    let registry = registry();
    let head = source.plan_head(&registry.names()).unwrap();
    let case = registry.get(&head.system).unwrap().saved(&source).unwrap().case;
    let report = stormglass_explore::audited(&case, Seed(0)).unwrap();
    let forks = Forks { min: 64, effort: Effort::DEFAULT, jobs, stop };
    case.blame(Seed(0), report.verdict.check(), &forks).unwrap().unwrap()
}

/// After the decisive event, more than 95 % of the runs with other random choices fail, and at the start fewer than half do. Both hold at a confidence
/// of 95 %. Unless the failure becomes likely in several steps, fewer than half fail just before the event too. Every remaining fault is needed.
/// The decisive event matches the description of the planted bug.
#[test]
fn the_decisive_event_is_named_and_every_fault_is_needed() {
    let cases = [
        // A deposed leader that still trusts its lease can be reached again.
        ("raft.bug-lease-on-wall-clock-15", "fault isolate ends"),
        // The leader is cut off, but clients still reach it.
        ("raft.bug-read-local-leader-96", "fault isolate begins on n2 (leader)"),
        // A write is executed and its reply is lost, so the client will repeat it.
        ("raft.bug-no-dedupe-0", "fault loss begins on n1"),
        // A client dies while it waits.
        ("lock.bug-dead-waiter-2", "fault client-death begins on c1"),
        // The leader restarts while a client has a session.
        ("lock.bug-no-grace-0", "fault crash-at-point begins on n2"),
        // The coordinator decides the commit that it forgets after the first acknowledgement.
        ("two-phase-commit.bug-forget-early-0", "decision commit"),
        // The coordinator decides the commit whose reply is lost.
        ("two-phase-commit.bug-ambiguous-retry-0", "decision commit"),
        // The controller restarts after it has begun an epoch.
        ("failover.bug-epoch-volatile-2", "n1  starts"),
        // The balancer pauses after a server has gone down.
        ("balancing.bug-trust-after-pause-13", "fault pause begins on n1"),
        // The old primary has resumed, does not know about the new one, and gets a write.
        ("replication.bug-old-primary-writes-2", "c0  invokes write 0 ← 1"),
    ];
    let gradual = ["lease-on-wall-clock", "dead-waiter"];
    for (name, event) in cases {
        let Blame { moment, faults, curve, unfinished, .. } = blamed(name, 2);
        let decided = moment.decided().unwrap_or_else(|| panic!("{name}: {moment:?}"));
        assert!(decided.what.iter().any(|what| what.contains(event)), "{name}: {:?}", decided.what);
        let before = decided.before.unwrap();
        assert!(decided.after.is_certain() && !before.is_certain(), "{name}: {decided:?}");
        assert!(before.is_open() || gradual.iter().any(|it| name.contains(it)), "{name}: {decided:?}");
        assert!(curve[0].is_open() && curve.last().unwrap().is_certain(), "{name}: {curve:?}");
        assert_eq!(unfinished, Vec::<String>::new(), "{name}");
        for fault in faults {
            assert!(fault.without.is_open() && fault.without.fails < 6, "{name}: {fault:?}");
        }
    }
}

/// A plan that fails with all random choices has no decisive event, and the result shows that.
#[test]
fn a_plan_that_always_fails_has_no_decisive_event() {
    let Blame { moment, .. } = blamed("raft.bug-even-quorum-0", 2);
    let decided = moment.decided().unwrap();
    assert!(decided.before.is_none() && decided.after.is_certain(), "{decided:?}");
}

/// If blame is stopped, it claims nothing and reports what is open.
#[test]
fn stopped_blame_reports_what_is_open() {
    let blame = blamed_until("raft.bug-lease-on-wall-clock-15", 2, &AtomicBool::new(true));
    let page = blame_page(&Scenario::named("raft/kept"), &blame);
    assert!(page.contains(" decided  between 0.000s and 1.002s; more effort narrows it"), "{page}");
    assert!(page.contains(" open     2 of 2 faults, "), "{page}");
}

/// The result does not depend on the number of parallel forks.
#[test]
fn blame_does_not_depend_on_the_number_of_workers() {
    let name = "raft.bug-vote-not-durable-94";
    assert_eq!(blamed(name, 1), blamed(name, 3));
}

/// The page of a blame shows the curve of failure rates and the decisive event.
#[test]
fn the_page_shows_the_curve_and_what_decided() {
    let file = library().regressions().join("raft.bug-lease-on-wall-clock-15.toml");
    let (page, _) = stormglass(&["blame", file.to_str().unwrap()]).unwrap();
    let blame = page.split_once("BLAME").unwrap().1.to_owned();
    snapshots(|| insta::assert_snapshot!("blame", blame));
}

/// A run that passes has nothing to blame.
#[test]
fn a_run_that_passes_blames_nothing() {
    let answer = stormglass(&["blame", "raft/isolated-leader", "--seed", "1"]).unwrap_err();
    assert!(answer.contains("there is nothing to blame"), "{answer}");
}
