//! Kept plans that no test runs fail the other tests.

use std::fs;
use std::process::Command;

use crate::assert_contains;

const PLAN: &str = "# Kept from old/name, seed 0\nformat = 2\nscenario = \"old/name\"\nsystem = \"sim\"\n";

/// The orphans that a package with a plan in each of these folders reports, if only one other test runs, as with nextest.
fn orphans(folders: &[&str]) -> String {
    let package = tempfile::tempdir().unwrap();
    let code = "// fn removed\nfn elsewhere() { Scenario::named(\"shop/chosen\") }";
    let files = [("Cargo.toml", "[package]"), ("tests/sim.rs", ""), ("tests/other.rs", code)];
    let plans = folders.iter().map(|folder| (format!("{folder}/plan.toml"), PLAN));
    for (file, text) in plans.chain(files.map(|(file, text)| (file.to_owned(), text))) {
        let file = package.path().join(file);
        fs::create_dir_all(file.parent().unwrap()).unwrap();
        fs::write(file, text).unwrap();
    }
    let mut test = Command::new(std::env::current_exe().unwrap());
    test.args(["--exact", "doubts::example_with_a_node_that_waits"]);
    let output = test.current_dir(&package).env("CARGO_MANIFEST_DIR", package.path()).output().unwrap();
    let text = String::from_utf8(output.stdout).unwrap().replace('\\', "/");
    let orphans = Vec::from_iter(text.lines().filter(|line| line.contains("NOT RUN")));
    assert_eq!(output.status.success(), orphans.is_empty(), "{text}");
    orphans.join("\n")
}

#[test]
fn plans_of_tests_that_do_not_run_now_are_no_orphans() {
    let folders = [
        "snapshots/tests/sim.debugging.tickets_grow",
        "snapshots/tests/sim.debugging.tickets_grow.2",
        "snapshots/tests/other.elsewhere",
        "snapshots/tests/shop.chosen",
    ];
    assert_eq!(orphans(&folders), "");
}

#[test]
fn plans_of_a_renamed_test_module_file_or_scenario_fail() {
    let folders = [
        "snapshots/tests/sim.debugging.tickets_shrink",
        "snapshots/tests/sim.tickets_grow",
        "snapshots/tests/sim.elsewhere",
        "snapshots/tests/other.removed",
        "snapshots/tests/former.elsewhere",
        "snapshots/tests/shop.former",
    ];
    let printed = orphans(&folders);
    for folder in folders {
        assert_contains(&printed, &[&format!("1 kept plan in `{folder}` NOT RUN")]);
    }
    assert_eq!(printed.lines().count(), folders.len(), "{printed}");
}

#[test]
fn plans_outside_of_the_folders_of_tests_fail() {
    for (folder, named) in [
        ("snapshots/tests", "snapshots/tests/plan.toml"),
        ("snapshots/plans/old.name", "snapshots/plans"),
        ("kept/tests/old.name", "kept/tests"),
    ] {
        assert_contains(&orphans(&[folder]), &[&format!("`{named}` NOT RUN")]);
    }
}
