//! The `stormglass` command for the systems of this crate.

use stormglass::{App, Library};

fn main() -> std::process::ExitCode {
    let app = App::new(system::registry(), Library::in_folder("scenarios"));
    app.with_example("shop/bug").main()
}
