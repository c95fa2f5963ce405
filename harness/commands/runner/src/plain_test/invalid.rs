//! Keeps a test with `#[should_panic(expected = "VIOLATED")]` from passing on a run that says nothing about its system.

use stormglass_core::verdict::Verdict;
use stormglass_explore::is_refusal;
use stormglass_report::failure::{Failure, failure_page};

/// Whether the run left the simulation, did not repeat, or was stopped at a limit.
#[must_use]
pub fn is_invalid(verdict: &Verdict) -> bool {
    is_refusal(verdict) || ["determinism", "limits", "hang"].contains(&verdict.check())
}

/// The text of a failure, without the word that such a test expects.
#[must_use]
pub fn as_invalid(page: &str) -> String {
    page.replace("VIOLATED", "INVALID ")
}

/// The page of a failure in a plain test.
pub(super) fn test_page(failure: &Failure<'_>) -> String {
    let (page, verdict) = (failure_page(failure), &failure.report.verdict);
    if is_invalid(verdict) { as_invalid(&page) } else { page }
}
