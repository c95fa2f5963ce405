//! Runs every scenario of the applications as a test with the same name.

use std::path::Path;
use std::process::ExitCode;

use stormglass::{Library, Registry};

fn registry() -> Registry {
    stormglass_applications::systems().into_iter().fold(Registry::new(), Registry::with)
}

fn library() -> Library {
    Library::in_folder(Path::new(env!("CARGO_MANIFEST_DIR")).join("../scenarios"))
}

fn main() -> ExitCode {
    stormglass::testing::main(registry, library)
}
