//! The rules for the source of this crate.

use crate::imports::{cycles, sources, uses};

#[test]
fn a_layer_uses_only_those_that_are_listed_before_it() {
    let declared = include_str!("../../src/system.rs")
        .lines()
        .filter_map(|line| line.split_once("mod ")?.1.strip_suffix(';'));
    let layers: Vec<String> = declared.map(|name| format!("system::{name}")).collect();
    let uses = uses(&sources("src"));
    assert!(layers.len() > 1 && uses["system::nodes"].contains("system::host"));
    for (index, layer) in layers.iter().enumerate() {
        for used in uses.get(layer).into_iter().flatten() {
            assert!(layers[..index].contains(used), "{layer} uses {used}, which is above it");
        }
    }
}

#[test]
fn no_modules_of_a_layer_import_each_other() {
    let cycles = cycles(uses(&sources("src")));
    assert!(cycles.is_empty(), "these modules are in a cycle, or use one: {cycles:#?}");
}
