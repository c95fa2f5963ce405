//! The `stormglass` command with the shipped systems.

use std::process::ExitCode;

use stormglass::App;
use stormglass_scenarios::{library, registry};

/// Every run of a sweep allocates and frees the same amount of memory. This allocator is fast at that.
#[global_allocator]
static ALLOCATOR: mimalloc::MiMalloc = mimalloc::MiMalloc;

fn main() -> ExitCode {
    App::new(registry(), library())
        .with_example("raft/bug-read-local-leader")
        .with_drill(
            "deployment/region-loss",
            &["fails over from ", "appoints ", "points DNS to ", "verified that ", "fails back to "],
        )
        .main()
}
