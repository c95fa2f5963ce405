//! What only the crates of Stormglass share. It may change in any release.

use std::process::ExitCode;

use crate::{Library, Registry, Scenario, testing};

/// As [`testing::main`], but a scenario that must pass ends after this number of `seeds`, or later as soon as it is fully checked.
/// With zero seeds, its test is ignored.
#[must_use]
pub fn test_first_seeds(
    registry: fn() -> Registry,
    library: fn() -> Library,
    seeds: fn(&Scenario) -> u64,
) -> ExitCode {
    testing::run(registry, library, seeds)
}
