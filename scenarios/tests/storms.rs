//! The only test of `just mutants`: the command runs general storms until a seed fails.
//!
//! The arguments are the number of seeds, and the names of the storms.

use std::process::{Command, ExitCode};

fn main() -> ExitCode {
    let arguments: Vec<String> = std::env::args().skip(1).collect();
    let (seeds, storms) = arguments.split_first().expect("the arguments are SEEDS STORM...");
    let (mut first, seeds) = (0_u64, seeds.parse().expect("the first argument is a number of seeds"));
    while first < seeds {
        // A sweep runs all its seeds, and most mutants fail in one of the first.
        let end = (first * 2 + 4).min(seeds);
        let mut run = Command::new(env!("CARGO_BIN_EXE_stormglass"));
        run.args(["run", "--no-shrink", "--seeds", &format!("{first}..{end}")]).args(storms);
        if !run.status().expect("cargo has built the command").success() {
            return ExitCode::FAILURE;
        }
        first = end;
    }
    ExitCode::SUCCESS
}
