//! The rules for the source of this crate.

use crate::imports::{Sources, cycles, sources, uses};

/// At each level, modules can be ordered so that each uses only earlier ones.
#[test]
fn no_modules_import_each_other() {
    let sources = sources("src");

    let uses = uses(&sources);
    for (later, earlier) in
        [("run", "prepare"), ("judging", "run"), ("trying", "judging"), ("explain", "trying")]
    {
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
        for word in ["\"programs\"", "stormglass_core::op", "downcast_ref"] {
            assert!(!code.contains(word), "{} has `{word}`", module.join("::"));
        }
    }
}
