//! Runs every scenario and kept plan as a test.

use stormglass::{Library, testing};

fn main() -> std::process::ExitCode {
    testing::main(system::registry, || Library::in_folder("scenarios"))
}
