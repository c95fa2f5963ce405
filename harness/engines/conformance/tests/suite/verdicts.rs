//! A small part of the suite on all engines: the storms, and bugs that every run finds. `just conformance` runs the whole suite.

use stormglass_conformance::engines::EngineId;
use stormglass_conformance::suite::{RowSubject, all_subjects, run};
use stormglass_conformance::table::table;

#[test]
fn storms_and_simple_bugs_have_the_same_verdict_on_all_engines() {
    let plain = ["even-quorum", "ack-before-fsync", "truncate-always"];
    let some: Vec<RowSubject> = all_subjects()
        .into_iter()
        .filter(|subject| match subject {
            RowSubject::Fault(_) => false,
            RowSubject::Storm(..) => true,
            RowSubject::Bug(bug) => plain.contains(&bug.name),
        })
        .collect();
    assert_eq!(some.len(), 15);
    let rows = run(&some, &EngineId::ALL, 1, |_| ());
    let (text, unexplained) = table(&rows);
    assert_eq!(unexplained, 0, "{text}");
}
