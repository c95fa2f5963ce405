//! The `stormglass` command for the published crates under test. `table [CRATE]...` prints the table of their bugs.

mod table;

use std::io::{self, Write};
use std::process::ExitCode;

use stormglass::{App, Library, Registry};

#[global_allocator]
static ALLOCATOR: mimalloc::MiMalloc = mimalloc::MiMalloc;

fn main() -> ExitCode {
    let registry = Registry::new()
        .with(published_consensus::system())
        .with(published_membership::system())
        .with(published_storage::system());
    let app = App::new(registry, Library::in_folder(concat!(env!("CARGO_MANIFEST_DIR"), "/scenarios")));
    let mut arguments = std::env::args().skip(1);
    if arguments.next().as_deref() != Some("table") {
        return app.main();
    }
    stormglass_cli::start_watchdog();
    table::print(&app, &arguments.collect::<Vec<_>>(), &mut io::stdout()).unwrap_or_else(|error| {
        // If the output is closed, the exit code still reports the error.
        drop(writeln!(io::stderr(), "error: {error}"));
        ExitCode::from(2)
    })
}
