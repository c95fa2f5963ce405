//! A minimized plan of programs can pass after a change that has mended nothing. Its report then warns.

use stormglass_core::coverage::Coverage;
use stormglass_core::verdict::Verdict;
use stormglass_plan::fault::OpenFault;
use stormglass_subject::{FinishedRun, WARNED};

use crate::prepare::Trial;

/// Adds the warnings to the figures of a run that still has the verdicts of all its monitors.
pub(super) fn add_warnings(trial: &Trial, run: &mut FinishedRun) {
    if trial.plan.expect.is_none() || !trial.system.facts().has_operating_system {
        return;
    }
    let ignored =
        run.verdicts.iter().filter_map(Verdict::violation).filter(|it| !trial.is_enabled(&it.check));
    let ignored = ignored
        .map(|it| format!("the plan's `checks` leave out {}, which is VIOLATED: {}", it.check, it.summary));
    let is_misplaced = run.injected_faults.iter().any(|injected| {
        let fault = &trial.plan.faults[injected.fault].inject;
        matches!(fault, OpenFault::Preempt(it) if it.place.is_some()) && injected.effect.is_none()
    });
    let misplaced = is_misplaced.then(|| {
        "the race was NOT CHECKED: no thread has reached the `place` of `preempt`, which moves with the code; run the storm".to_owned()
    });
    ignored.chain(misplaced).for_each(|text| Coverage::new(WARNED, 0, 1).add_to(&text, &mut run.figures));
}
