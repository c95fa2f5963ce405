//! Recommends an optimised build before a long sweep.

use std::ops::Range;

use stormglass_plan::scenario::Scenario;

use crate::app::App;
use crate::invocation::with_profile;
use crate::output::notice;

/// Prints a warning if this build is not optimised and the scenarios have many seeds.
pub(crate) fn warn<'s>(app: &App, sweeps: impl Iterator<Item = (&'s Scenario, &'s Range<u64>)>) {
    // A search for a planted bug ends when it is found.
    let complete = sweeps.filter(|(scenario, _)| scenario.bug.is_none());
    let runs = complete.map(|(_, seeds)| seeds.end - seeds.start).fold(0, u64::saturating_add);
    if let Some(command) = faster_command(app.called(), runs).filter(|_| cfg!(debug_assertions)) {
        notice(&format!("this build is not optimised, and {runs} runs take long; `{command}` is faster"));
    }
}

/// The command with the fastest profile that is worth its build time for this number of runs; `None` for a short sweep.
fn faster_command(called: &str, runs: u64) -> Option<String> {
    match runs {
        0..10_000 => None,
        10_000..1_000_000 => Some(with_profile(called, "--release")),
        _ => Some(with_profile(called, "--profile sweep")),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_faster_command_depends_on_the_number_of_runs() {
        for (called, runs, expected) in [
            ("cargo run --", 9_999, None),
            ("cargo run -p shop --", 10_000, Some("cargo run --release -p shop --")),
            ("./stormglass", 1_000_000, Some("cargo run --profile sweep --")),
        ] {
            assert_eq!(faster_command(called, runs).as_deref(), expected);
        }
    }
}
