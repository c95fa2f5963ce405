//! What only the crates of Stormglass share. It may change in any release.

use std::io::Write;

use stormglass_core::id::Address;
use stormglass_core::random::Seed;
use stormglass_core::trace::Kind;
use stormglass_explore::{Case, Report, Sweep, audited, traced};
use stormglass_plan::engine::Tracing;
use stormglass_plan::internal::secrets;
use stormglass_plan::problem::Problem;
use stormglass_plan::scenario::Scenario;
pub use stormglass_story::internal::NO_REQUEST;
pub use stormglass_story::internal::beyond_promise;

use crate::exit::UsageError;
use crate::invocation::test_binary;
pub use crate::keep::forms::Keeper;
pub use crate::kept::judging::{Passed, denies_stale, judge as judge_kept};
pub use crate::kept::opening::FindScenario;
use crate::output::print;
use crate::output::{Output, Treatment, notice};
use crate::progress::SweepProgress;
use crate::single_run::SingleRun;
use crate::test_sweep::{Found, TestSweep};

/// Reports a failure as soon as it is found, even while a test runner captures the output.
///
/// The tests of Stormglass provoke failures all the time. They set `STORMGLASS_CAPTURE`, so that only a test that fails shows them.
#[expect(clippy::print_stderr, reason = "test runners capture only what the macros print")]
pub fn announce(text: &str) {
    match std::env::var_os("STORMGLASS_CAPTURE").is_some() && test_binary().is_some() {
        true => eprintln!("{}", secrets::masked(text)),
        false => notice(text),
    }
}

/// Shows the remaining time of the sweep that begins now, which must be one that runs all its seeds.
pub fn estimate_time(progress: &mut SweepProgress, sweep: &Sweep, case: &dyn Case) {
    progress.estimate(sweep, case.is_costly());
}

/// As [`TestSweep::judge`]. A scenario that must pass ends after `enough` seeds, or later as soon as it is fully checked.
pub fn judge_first(sweep: TestSweep<'_>, scenario: &Scenario, enough: u64) -> Result<Option<Found>, String> {
    sweep.judge_first(scenario, enough)
}

/// Runs and audits a seed. The report of a failure says what it needs.
///
/// # Errors
/// If no plan can be drawn for the seed.
pub fn diagnosed(case: &dyn Case, seed: Seed) -> Result<Report, Problem> {
    let mut report = audited(case, seed)?;
    case.diagnose(&mut report);
    Ok(report)
}

/// An output for settings, which a mask would change, and for a user who asks to see secrets.
pub const fn unmasked<W: std::io::Write>(out: W) -> Output<W> {
    Output::with(out, Treatment::Escaped)
}

/// Prints every event with [`Tracing::On`], and otherwise the log lines. If there are `hosts`, the events of other hosts are left out.
///
/// # Errors
/// If no plan can be drawn for the seed, or `out` cannot be written to.
pub fn print_events(
    run: &SingleRun,
    tracing: Tracing,
    hosts: &[Address],
    out: &mut dyn Write,
) -> Result<(), UsageError> {
    let traced = traced(&*run.case, run.seed, tracing).map_err(|problem| run.error(&problem))?;
    let names = traced.host_names;
    for record in traced.trace.unwrap_or_default().records {
        let is_selected = hosts.is_empty() || record.address.is_none_or(|host| hosts.contains(&host));
        if is_selected && (tracing == Tracing::On || record.kind == Kind::Log) {
            print(out, &names.record(&record))?;
        }
    }
    print(out, "")
}
