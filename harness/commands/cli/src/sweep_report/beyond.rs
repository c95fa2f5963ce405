//! The failures of a sweep that are beyond the promise of their scenario.

use stormglass_core::verdict::Verdict;
use stormglass_report::needs::beyond_promise;
use stormglass_report::sweeps::ReportedFailure;

use super::result::SweepResult;
use crate::app::App;
use crate::output::count;

/// The first failure of each kind, with its text.
pub(super) fn failures(app: &App, result: &SweepResult) -> Vec<ReportedFailure<'static>> {
    let groups = beyond_promise(&result.tally.totals).into_iter().map(|group| {
        let replay = app.line(&group.replay(&result.called));
        let page = group.page(&result.scenario.name, &replay);
        ReportedFailure { seed: group.first.seed, verdict: &Verdict::Ok, page, replay }
    });
    groups.collect()
}

/// Their number, for the last line of a report.
pub(super) fn total(results: &[SweepResult]) -> Option<String> {
    let seeds: u64 = results.iter().flat_map(|it| beyond_promise(&it.tally.totals)).map(|it| it.seeds).sum();
    (seeds > 0).then(|| format!("{} failed BEYOND the promise", count(seeds as usize, "seed")))
}
