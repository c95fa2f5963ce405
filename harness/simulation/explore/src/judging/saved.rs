//! A minimized plan of programs can pass after a change that has mended nothing. Its report then says so.

use stormglass_core::finding::Sign;
use stormglass_core::verdict::Verdict;
use stormglass_plan::fault::Fault;
use stormglass_subject::FinishedRun;
use stormglass_subject::history::Outline;

use crate::prepare::Trial;

/// Adds these doubts to the counts of a run that still has the verdicts of all its monitors.
pub(super) fn add_doubts(trial: &Trial, run: &mut FinishedRun, outline: &Outline) {
    if trial.plan.expect.is_none() || !trial.system.facts().has_operating_system {
        return;
    }
    let ignored =
        run.verdicts.iter().filter_map(Verdict::violation).filter(|it| !trial.is_enabled(&it.check));
    let ignored = ignored
        .map(|it| format!("the plan's `checks` leave out {}, which is VIOLATED: {}", it.check, it.summary));
    let is_misplaced = run.injected_faults.iter().any(|injected| {
        let fault = &trial.plan.faults[injected.fault].inject;
        matches!(fault, Fault::Preempt(it) if it.place.is_some()) && injected.effect.is_none()
    });
    let misplaced = is_misplaced.then(|| {
        "the race was not tested: no thread has reached the `place` of `preempt`, which moves with the code; run the storm".to_owned()
    });
    let doubts = ignored.chain(misplaced).chain(unanswered_end(trial, run, outline));
    doubts.for_each(|text| Sign::OutdatedPlan.note("plan", text).add_unless(false, &mut run.counts));
}

/// A minimized plan ends with the operation that has shown its failure. A program that has only become slower does not answer that in time.
/// During a fault, an error can be the correct answer.
fn unanswered_end(trial: &Trial, run: &FinishedRun, outline: &Outline) -> Option<String> {
    let due = trial.plan.operations.last().filter(|_| trial.plan.script.is_none())?;
    let last = outline.operations().iter().rfind(|it| it.client == due.client && it.invoked.at >= due.at);
    let is_calm =
        |at| run.injected_faults.iter().all(|it| at < it.at || it.until.is_some_and(|end| end < at));
    let why = match last.and_then(|it| Some((it, it.completed?))) {
        None => "it had not ended with the plan; lengthen `timeline.end`",
        Some((it, end)) if it.outcome.ok().is_none() && is_calm(end.at) => {
            "it failed although no fault was active; give it a later time"
        }
        Some(_) => return None,
    };
    Some(format!("the last operation was not tested: {why}"))
}
