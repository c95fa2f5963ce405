//! The `stormglass` command for the published crates under test.

use std::process::ExitCode;

use stormglass::{App, Library, Registry};

#[global_allocator]
static ALLOCATOR: mimalloc::MiMalloc = mimalloc::MiMalloc;

fn main() -> ExitCode {
    let registry = Registry::new();
    App::new(registry, Library::in_folder(concat!(env!("CARGO_MANIFEST_DIR"), "/scenarios"))).main()
}
