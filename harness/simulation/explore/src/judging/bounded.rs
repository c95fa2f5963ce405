//! The verdict that follows from the figures of a run and their bounds. It is derived after all other checks, so none of them can excuse a
//! figure silently.

use stormglass_core::coverage::Coverage;
use stormglass_core::figure::{Figure, Unit};
use stormglass_core::time::Duration;
use stormglass_core::verdict::{Verdict, Violation};
use stormglass_plan::plan::Plan;
use stormglass_subject::FinishedRun;
use stormglass_subject::judge::WITHIN_BOUNDS;

const CHECK: &str = WITHIN_BOUNDS.name;

/// What a figure beyond its bound means in a run that passes all other checks.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Excess {
    /// The scenario is a drill, so the run does not pass.
    Fails,
    /// The faults are random, or the scenario accepts it. The run is counted.
    IsCounted,
}

/// Adds the verdict on the bounds of all figures, and counts the run. `verdicts` can have reasons for an excess, as verdicts of this check.
pub(crate) fn judge(plan: &Plan, run: &mut FinishedRun, verdicts: &mut Vec<Verdict>, excess: Excess) {
    let reason_in = |verdict: &Verdict| match verdict {
        Verdict::Unknown(excuse) if excuse.check == CHECK => Some(excuse.reason.clone()),
        _ => None,
    };
    let reason = verdicts.iter().find_map(reason_in);
    verdicts.retain(|verdict| reason_in(verdict).is_none());
    if !run.figures.iter().any(|figure| figure.at_least.or(figure.at_most).is_some()) {
        return;
    }
    let beyond = run.figures.iter().filter(|figure| figure.is_beyond_bounds());
    let worst =
        beyond.reduce(
            |first, other| if other.name == first.name && other.value > first.value { other } else { first },
        );
    let worst = worst.filter(|_| verdicts.iter().all(|verdict| verdict.violation().is_none()));
    let mut runs = Coverage::new("runs", 0, 0);
    if runs.count(worst.is_none() || excess == Excess::Fails) {
        verdicts.extend(worst.map(|figure| verdict(figure, reason, plan, run)));
    }
    runs.add_to(CHECK, &mut run.counts);
}

/// Without a fault that could excuse it, the excess is a violation.
fn verdict(figure: &Figure, reason: Option<String>, plan: &Plan, run: &FinishedRun) -> Verdict {
    let bound = figure.at_most.filter(|&most| figure.value > most).or(figure.at_least).unwrap_or_default();
    let [value, bound] = [figure.value, bound].map(|number| text(number, figure.unit));
    let about = if figure.about.is_empty() { String::new() } else { format!(" ({})", figure.about) };
    let summary = format!("{} was {value}, beyond its bound of {bound}{about}", figure.name);
    let has_faults = run.injected_faults.iter().any(|it| !it.on.is_empty() && plan.disturbance(it).hinders());
    let why = match (reason, &run.beyond_budget) {
        (Some(reason), _) => reason,
        (None, Some(beyond)) => format!("the {}", beyond.why),
        (None, None) if has_faults => {
            "no check says that the system must keep it under these faults".to_owned()
        }
        (None, None) => return Violation::new(CHECK, summary).into(),
    };
    Verdict::unknown(CHECK, format!("{summary}, but {why}; to accept this, add \"-{CHECK}\" to `checks`"))
}

fn text(number: f64, unit: Unit) -> String {
    match unit {
        Unit::Seconds if number >= 0.0 => Duration::from_nanos((number * 1e9) as u64).rounded().to_string(),
        Unit::Share => format!("{:.4} %", number * 100.0),
        _ => number.to_string(),
    }
}
