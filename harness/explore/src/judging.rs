//! Combines the verdicts of all checks on a finished run, and counts what each of them has judged.

use stormglass_availability::Measures;
use stormglass_core::coverage::Coverage;
use stormglass_core::history::Operation;
use stormglass_core::verdict::{Undecided, Verdict};
use stormglass_plan::engine::{BudgetExceeded, Digest};
use stormglass_plan::plan::Plan;
use stormglass_subject::FinishedRun;
use stormglass_subject::judge::{AVAILABILITY, RECOVERS};

use crate::minimized::PANIC;
use crate::prepared::{Outline, PreparedCase};
use crate::sweep::HANG;
use crate::{outside, recovery};

/// A run with its verdicts.
pub(crate) struct JudgedRun {
    pub(crate) run: FinishedRun,
    pub(crate) outline: Outline,
    /// Every verdict that is not ok.
    pub(crate) verdicts: Vec<Verdict>,
    /// Only if they were requested, or the scenario has bounds.
    pub(crate) measures: Option<Result<Measures, Undecided>>,
    pub(crate) expected_loss: Option<String>,
}

impl PreparedCase {
    /// Judges a run of a plan.
    pub(crate) fn judge_run(&self, plan: &Plan, mut run: FinishedRun) -> JudgedRun {
        if let Some(limit) = reported_limit(run.digest, &run.verdicts) {
            // Other checks would accuse the system for the missing rest of the run.
            let measures = self.measures.then(|| Err(limit.clone()));
            let mut verdicts = std::mem::take(&mut run.verdicts);
            verdicts.retain(|verdict| self.is_enabled(verdict.check()));
            let expected_loss =
                run.beyond_budget.as_ref().and_then(|beyond| remove_expected_losses(beyond, &mut verdicts));
            return JudgedRun { outline: run.history.outline(), run, verdicts, measures, expected_loss };
        }
        self.system.evaluate(plan, &mut run, &|name| self.is_enabled(name));
        let outline = run.history.outline();
        let mut verdicts = std::mem::take(&mut run.verdicts);
        if self.is_enabled(RECOVERS.name) {
            let judgement = recovery::judge(&*self.system, plan, &run, &outline);
            let most = if run.beyond_budget.is_some() { 0 } else { u64::MAX };
            judgement.coverage.judged_at_most(most).add_to(RECOVERS.name, &mut run.figures);
            verdicts.push(judgement.verdict);
        }
        verdicts.extend(self.subject.judge(&*run.history, &|name| self.is_enabled(name)));
        self.count_judged_operations(&mut run, &outline);
        let measures = (self.measures || plan.availability.is_some()).then(|| {
            run.measures(plan, &outline, self.subject.lost_writes(&*run.history, plan.timeline.settle))
        });
        match (&plan.availability, &measures) {
            (Some(bounds), Some(Ok(measures))) => {
                let requests = measures.measured().whole().invoked;
                Coverage::new("requests", requests, measures.left_out())
                    .add_to(AVAILABILITY.name, &mut run.figures);
                verdicts.push(bounds.judge_run(measures));
            }
            (Some(_), Some(Err(undecided))) => verdicts.push(Verdict::Unknown(undecided.clone())),
            _ => {}
        }
        verdicts.retain(|verdict| !verdict.is_ok() && self.is_enabled(verdict.check()));
        outside::prefer_refusal(&mut verdicts);
        let expected_loss =
            run.beyond_budget.as_ref().and_then(|beyond| remove_expected_losses(beyond, &mut verdicts));
        JudgedRun { run, outline, verdicts, measures, expected_loss }
    }

    fn is_enabled(&self, check: &str) -> bool {
        // These are always enabled: the run must finish, and the bounds that the scenario asserts must hold.
        ["limits", AVAILABILITY.name, PANIC, HANG, "ended", "network", stormglass_plan::change::CHECK]
            .contains(&check)
            || self.checks.as_ref().is_none_or(|names| names.iter().any(|name| name == check))
    }

    /// A judge of histories has judged the successful operations until faults exceeded the budget.
    fn count_judged_operations(&self, run: &mut FinishedRun, outline: &Outline) {
        let mut coverage = Coverage::new("operations", 0, 0);
        let succeeded = |operation: &Operation<&str, ()>| operation.outcome.ok().and(operation.completed);
        for completed in outline.operations().iter().filter_map(succeeded) {
            coverage.count(run.beyond_budget.as_ref().is_none_or(|beyond| completed.at < beyond.at));
        }
        for judge in self.subject.judges().into_iter().filter(|judge| self.is_enabled(judge)) {
            coverage.add_to(judge, &mut run.figures);
        }
    }
}

/// The limit at which a monitor has stopped the run with this digest and these verdicts.
pub(crate) fn reported_limit(digest: Digest, verdicts: &[Verdict]) -> Option<&Undecided> {
    verdicts.iter().find_map(|verdict| match verdict {
        Verdict::Unknown(limit) if limit.check == "limits" && digest == Digest::NONE => Some(limit),
        _ => None,
    })
}

/// Removes the violations that are expected, because faults damaged more copies than the system promises to survive.
/// Returns a description of the first one. Violations before that moment stay. So do violations that lost copies do not
/// explain: reaching a limit, or missing an asserted availability.
fn remove_expected_losses(beyond: &BudgetExceeded, verdicts: &mut Vec<Verdict>) -> Option<String> {
    let mut first = None;
    verdicts.retain(|verdict| {
        let Some(violation) = verdict.violation() else { return true };
        let excused = violation.at.is_none_or(|at| at >= beyond.at)
            && !["limits", "availability", outside::OUTSIDE].contains(&&violation.check[..]);
        if excused {
            first
                .get_or_insert_with(|| format!("{}: {}; {}", violation.check, violation.summary, beyond.why));
        }
        !excused
    });
    first
}

#[cfg(test)]
mod tests {
    use stormglass_core::time::{Duration, Time};
    use stormglass_core::verdict::Violation;

    use super::*;

    fn violation(check: &str, at: u64) -> Verdict {
        let at = Some(Time::ZERO + Duration::from_secs(at));
        Violation { at, ..Violation::new(check, "it broke") }.into()
    }

    /// Only violations after the budget was exceeded are expected, and only those that lost data can explain.
    #[test]
    fn violations_that_data_loss_does_not_explain_are_kept() {
        let beyond =
            BudgetExceeded { at: Time::ZERO + Duration::from_secs(5), why: "two copies are gone".to_owned() };
        let before = violation("linearizable", 4);
        let bound = violation("availability", 6);
        let mut verdicts = vec![before.clone(), violation("linearizable", 5), bound.clone()];
        let loss = remove_expected_losses(&beyond, &mut verdicts);
        assert_eq!(loss.as_deref(), Some("linearizable: it broke; two copies are gone"));
        assert_eq!(verdicts, [before, bound]);
        assert_eq!(remove_expected_losses(&beyond, &mut verdicts), None);
    }
}
