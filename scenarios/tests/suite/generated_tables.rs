//! The tables that take minutes to generate lack no entry.

use std::collections::BTreeSet;

use stormglass::plan::kind::Kind;
use stormglass_scenarios::registry;

use crate::mentions::read;

/// The first cell of each row.
fn rows(file: &str) -> BTreeSet<String> {
    let text = read(file);
    let rows = text.lines().filter_map(|line| line.strip_prefix(' ')?.split("  ").next());
    rows.map(str::to_owned).collect()
}

#[test]
fn the_table_of_planted_bugs_has_exactly_those_of_the_shipped_systems() {
    let (registry, mut listed) = (registry(), rows("scenarios/BUGS.md"));
    // `regions` has no storm.
    let systems = registry.subjects().filter(|system| system.name != "regions");
    let bugs = systems.flat_map(|it| it.bugs.iter().map(|bug| format!("{} {}", it.name, bug.name)));
    listed.remove("bug");
    let bugs = BTreeSet::from_iter(bugs);
    let differences = Vec::from_iter(bugs.symmetric_difference(&listed));
    assert!(differences.is_empty(), "run `just bugs-docs`: {differences:?}");
}

/// The tests of the engines check the other rows.
#[test]
fn the_table_of_conformance_has_every_fault_of_the_engines() {
    let listed = rows("harness/engines/CONFORMANCE.md");
    let kinds = Kind::ALL.iter().filter(|kind| kind.unfit(Default::default()).is_none());
    let missing = Vec::from_iter(kinds.map(|kind| kind.name()).filter(|&name| !listed.contains(name)));
    assert!(missing.is_empty(), "run `just conformance-docs`: {missing:?}");
}
