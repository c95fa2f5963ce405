//! What only the crates of Stormglass share. Nothing here is promised to other programs.

use std::ops::ControlFlow;

use stormglass_core::random::Seed;
use stormglass_plan::problem::Problem;
use stormglass_plan::scenario::Expect;
pub use stormglass_subject::internal::{boot_progress, log_lines};

use crate::case::Case;
pub use crate::host_names::HostNames;
pub use crate::identity::Identity;
pub use crate::judging::evidence::{ASSERTIONS, FAILOVER, NO_REQUEST, REQUESTS, each_bound};
pub use crate::keep::{Evidence, FailedRun, Kept, KeptFile, Origin, Renewed, Tested, Tuning, Written};
pub use crate::prepare::search::is_try;
pub use crate::prepare::searching::Searching;
pub use crate::prepare::survey::{Conducted, Lab, Survey};
pub use crate::prepare::{Look, Plans};
pub use crate::real_files::RealFiles;
use crate::report::Report;
pub use crate::report::SearchCounts;
use crate::run::panics::catch_panic;
pub use crate::survey::{has_survey, is_experiment, run_survey, with_survey};
use crate::sweep::Sweep;
pub use crate::sweep::script_tests::run_tests;

/// The result of a survey.
pub mod resilience {
    pub use crate::resilience::*;
}

/// Runs code of the user. Its panic is not printed.
///
/// # Errors
/// The message and the place of the panic.
pub fn catch_located<T>(work: impl FnOnce() -> T) -> Result<T, (String, Option<String>)> {
    catch_panic(work).map_err(|panic| (panic.message().to_owned(), panic.location))
}

/// As [`Sweep::run`], and each unexpected failure says what it needs, so that those with different needs form different groups.
///
/// # Errors
/// As [`Sweep::run`].
pub fn run_diagnosing(
    sweep: &Sweep,
    case: &dyn Case,
    expect: &Expect,
    each: &mut dyn FnMut(Report) -> ControlFlow<()>,
) -> Result<(), Problem> {
    sweep.run_each(case, expect.is_ok(), each)
}

/// The case for a sweep that begins with this seed. Each seed then brings its tries of the systematic search, if there are any.
#[must_use]
pub fn searching(case: Box<dyn Case>, first: Seed, searching: Searching) -> Box<dyn Case> {
    case.with_search(first, searching).unwrap_or(case)
}
