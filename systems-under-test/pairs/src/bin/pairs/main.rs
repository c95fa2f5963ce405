//! Every state machine on every replication protocol.
//!
//! `stormglass-pairs table [SEEDS]` runs the storms of all pairs and prints the table. With other arguments this is the `stormglass`
//! command for these storms: `run raft/ledger`, `replay raft/ledger --seed 7`.

mod storms;
mod table;

use std::error::Error;
use std::io::{self, Write};
use std::process::ExitCode;

#[global_allocator]
static ALLOCATOR: mimalloc::MiMalloc = mimalloc::MiMalloc;

fn main() -> ExitCode {
    run().unwrap_or_else(|error| {
        // If the output is closed, the exit code still reports the error.
        drop(writeln!(io::stderr(), "error: {error}"));
        ExitCode::from(2)
    })
}

fn run() -> Result<ExitCode, Box<dyn Error>> {
    let app = storms::app()?;
    let arguments: Vec<String> = std::env::args().skip(1).collect();
    let seeds = match &arguments[..] {
        [table] if table == "table" => None,
        [table, seeds] if table == "table" => Some(stormglass_cli::args::seeds(seeds)?),
        _ => return Ok(app.main()),
    };
    stormglass_cli::start_watchdog();
    table::print(&app, seeds.as_ref(), &mut io::stdout())
}
