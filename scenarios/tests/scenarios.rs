//! Runs every shipped scenario as a test with the scenario's name.

use std::process::ExitCode;

use stormglass_scenarios::{library, registry};

/// The same allocator as in the command.
#[global_allocator]
static ALLOCATOR: mimalloc::MiMalloc = mimalloc::MiMalloc;

fn main() -> ExitCode {
    stormglass::testing::main(registry, library)
}
