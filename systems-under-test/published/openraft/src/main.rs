//! The `stormglass` command with only this application.

use std::process::ExitCode;

use stormglass::{App, Library, Registry};

fn main() -> ExitCode {
    let registry = stormglass_openraft::systems().into_iter().fold(Registry::new(), Registry::with);
    App::new(registry, Library::in_folder(concat!(env!("CARGO_MANIFEST_DIR"), "/scenarios"))).main()
}
