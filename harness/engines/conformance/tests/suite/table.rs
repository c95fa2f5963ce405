//! The generated table is complete.

use stormglass_conformance::suite::all_subjects;

#[test]
fn the_table_has_every_row_of_the_suite() {
    let table = include_str!("../../../CONFORMANCE.md");
    let rows = all_subjects().into_iter().map(|subject| subject.name());
    let missing = Vec::from_iter(rows.filter(|name| !table.contains(&format!("\n {name}  "))));
    assert!(missing.is_empty(), "run `just conformance-docs`: {missing:?}");
}
