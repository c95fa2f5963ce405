//! `stormglass init` alone. It compiles in seconds, because it contains no simulator and no systems.
#![allow(clippy::print_stdout, clippy::print_stderr, reason = "a command")]

use std::process::ExitCode;

use clap::Parser;
use stormglass_init::NewCrate;

fn main() -> ExitCode {
    match NewCrate::parse().write() {
        Ok(next_steps) => {
            println!("{next_steps}");
            ExitCode::SUCCESS
        }
        Err(error) => {
            eprintln!("{error}");
            ExitCode::from(2)
        }
    }
}
