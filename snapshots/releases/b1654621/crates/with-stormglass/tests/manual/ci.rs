// From docs/guides/ci.md.

use std::process::ExitCode;

use stormglass::{Library, Registry, testing};

fn registry() -> Registry {
    Registry::new() // .with(stormglass::linearizable_kv::<MyStore>())
}

fn main() -> ExitCode {
    testing::main(registry, || Library::in_folder("scenarios"))
}
