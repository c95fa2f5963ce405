//! Runs the binary of this crate in the scenarios of `scenarios/programs`. `STORMGLASS_SEEDS` chooses other seeds.

#![cfg(all(target_os = "linux", target_arch = "x86_64"))]
#![allow(clippy::unwrap_used, reason = "tests")]

use stormglass::{Library, Registry, Scenario};

const FOLDER: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/../../scenarios/programs");

fn registry() -> Registry {
    Registry::new().with(stormglass::programs::subject())
}

fn load(name: &str, seeds: u64) -> Scenario {
    let loaded = Library::in_folder(FOLDER).load(&format!("{FOLDER}/{name}.toml"), &registry());
    Scenario { seeds, ..loaded.unwrap().scenario }
}

/// The scenario finds the bug, and passes without it.
fn check_bug(name: &str) {
    let mut scenario = load(&format!("bug-{name}"), 3);
    stormglass::testing::check(&registry(), &scenario);

    let command = scenario.params["program"]["store"]["command"].as_array_mut().unwrap();
    assert_eq!(command.split_off(command.len() - 2), ["--bug".into(), name.into()]);
    scenario.expect = Default::default();
    stormglass::testing::check(&registry(), &scenario);
}

#[test]
fn the_store_passes_the_storm() {
    stormglass::testing::check(&registry(), &load("storm", 4));
}

#[test]
fn a_missing_sync_is_found() {
    check_bug("missing-sync");
}

#[test]
fn a_stale_read_is_found() {
    check_bug("stale-read");
}

#[test]
fn a_lease_on_the_wall_clock_is_found() {
    check_bug("wall-clock-lease");
}
