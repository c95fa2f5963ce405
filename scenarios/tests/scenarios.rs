//! Runs every shipped scenario as a test with the scenario's name.
//!
//! An expected violation is searched for in all seeds, unless that takes long. A scenario that must pass runs its first seeds here, and all of them in `suite/shipped.rs`.

#[path = "suite/shipped/searches.rs"]
mod searches;

use std::process::ExitCode;

use stormglass_scenarios::{library, registry};

/// The same allocator as in the command.
#[global_allocator]
static ALLOCATOR: mimalloc::MiMalloc = mimalloc::MiMalloc;

/// One run of these drills takes seconds, so only `suite/shipped.rs` runs them. Shorter drills and tests have the same features.
const LONG: &[&str] = &[
    "changes/bad-delete",
    "deployment/burn-rate",
    "deployment/burn-rate-zone",
    "recovery/active-active",
    "recovery/pilot-light",
];

fn main() -> ExitCode {
    match std::env::var_os("STORMGLASS_SEEDS") {
        Some(_) => stormglass::testing::main(registry, library),
        None => stormglass::testing::first_seeds(registry, library, |scenario| {
            let mut long = LONG.iter().chain(searches::LONG_SEARCHES.iter().map(|(name, _)| name));
            if long.any(|name| *name == scenario.name) { 0 } else { scenario.seeds.div_ceil(10) }
        }),
    }
}
