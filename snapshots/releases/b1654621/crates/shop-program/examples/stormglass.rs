//! The `stormglass` command for the scenarios of this crate. Run `cargo build` first, because an example does not rebuild the program.

use stormglass::{App, Library, Registry, programs};

fn main() -> std::process::ExitCode {
    App::new(Registry::new().with(programs::subject()), Library::in_folder("scenarios")).main()
}
