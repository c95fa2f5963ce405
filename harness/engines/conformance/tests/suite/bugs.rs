//! Planted bugs of Raft are found on each engine with a virtual clock.

use std::collections::BTreeSet;

use stormglass_conformance::bug_search::find_bug;
use stormglass_conformance::bugs::BUGS;
use stormglass_conformance::engines::{EngineId, registry};

#[test]
fn every_planted_bug_of_raft_is_in_the_suite() {
    let known: BTreeSet<&str> = registry().get("raft").unwrap().bugs.iter().map(|bug| bug.name).collect();
    assert_eq!(BUGS.iter().map(|bug| bug.name).collect::<BTreeSet<_>>(), known);
}

/// `just conformance-bugs` searches for all bugs.
#[test]
fn simple_bugs_are_found_on_every_engine_and_the_correct_version_passes() {
    let simple =
        ["even-quorum", "ack-before-fsync", "leader-counts-volatile-self", "truncate-always", "no-dedupe"];
    for bug in BUGS.iter().filter(|bug| simple.contains(&bug.name)) {
        for engine in EngineId::VIRTUAL {
            let search = find_bug(bug, engine, 30, 1).unwrap();
            assert!(search.is_good(), "{} on {}: {search}", bug.name, engine.name());
        }
    }
}
