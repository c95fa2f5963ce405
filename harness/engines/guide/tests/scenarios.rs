//! Runs every scenario and kept plan as a test.

fn main() -> std::process::ExitCode {
    stormglass::testing::main(shop::registry, || stormglass::Library::in_folder("scenarios"))
}
