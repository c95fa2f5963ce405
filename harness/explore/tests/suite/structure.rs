//! The rules for the source of this crate.

use std::collections::BTreeSet;

use crate::imports::{Sources, cycles, sources, uses};

/// At each level, modules can be ordered so that each uses only earlier ones. `compat` has only former names.
#[test]
fn no_modules_import_each_other() {
    let mut sources = sources("src");
    sources.retain(|module, _| module.first().is_none_or(|name| name != "compat"));
    let uses = uses(&sources);
    for (later, earlier) in [("run", "prepare"), ("judging", "run"), ("explain", "judging")] {
        assert!(uses[later].contains(earlier), "{later} does not use {earlier}");
    }
    let cycles = cycles(uses);
    assert!(cycles.is_empty(), "these modules are in a cycle, or use one: {cycles:#?}");
}

#[test]
fn no_form_of_an_import_hides_a_cycle() {
    let has_cycle = |root: &str, inner: &str| {
        let modules = [("", root), ("low", ""), ("low inner", inner), ("high", "use crate::low::Low;")];
        let modules = modules
            .map(|(path, code)| (path.split_whitespace().map(str::to_owned).collect(), code.to_owned()));
        !cycles(uses(&Sources::from(modules))).is_empty()
    };
    assert!(!has_cycle("pub use high::High;", "use super::Low;"));
    for (root, inner) in [
        ("", "use super::super::high::High;"),
        ("", "use crate::{low::{self, Low}, high::High};"),
        ("", "fn f() { crate::high::f::<u8>() }"),
        ("pub use high::High;", "use crate::High;"),
        ("pub use high::High;", "use crate::*;"),
        ("pub use high::*;", "use crate::High;"),
        ("use self::high::{High as Other};", "use super::super::Other;"),
    ] {
        assert!(has_cycle(root, inner), "{root} {inner}");
    }
}

#[test]
fn no_module_names_a_system_or_an_operation() {
    for (module, code) in sources("src") {
        for word in ["programs", "stormglass_core::op", "downcast_ref"] {
            assert!(!code.contains(word), "{} has `{word}`", module.join("::"));
        }
    }
}

#[test]
fn only_the_border_knows_the_reserved_entry_of_params() {
    let crates =
        ["cli", "explore", "files", "kernel", "plan", "programs/system", "report", "stormglass", "subject"];
    let knows = |code: &str| {
        ["without_reserved", "check_unreserved", "compat::reserved", "params.stormglass"]
            .iter()
            .any(|word| code.contains(word))
    };
    let files = crates.iter().flat_map(|name| sources(&format!("../{name}/src")));
    let knowing: BTreeSet<String> =
        files.filter(|(_, code)| knows(code)).map(|(module, _)| module.join("::")).collect();
    // `trigger` only keeps two former paths.
    assert_eq!(Vec::from_iter(knowing), ["compat::reserved", "configure", "trigger"]);
}
