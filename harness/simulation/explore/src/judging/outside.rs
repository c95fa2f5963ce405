//! The verdict on a run whose code has tried to leave the simulation. Engines end such a run with a panic.

use stormglass_core::verdict::{Verdict, Violation};
use stormglass_threads::REFUSED;
use stormglass_threads::outside::Refusal;

use crate::names::{OUTSIDE, PANIC};

/// Turns the panic of a refusal into a violation of its own check. A refused thread stays a panic.
pub(crate) fn classify(violation: &mut Violation) {
    let Some(message) = Refusal::find_in(&violation.summary).filter(|_| violation.check == PANIC) else {
        return;
    };
    violation.evidence = message.lines().map(str::to_owned).collect();
    violation.summary = violation.evidence.remove(0);
    violation.check = OUTSIDE.into();
}

/// Leaves only the refusal among the verdicts of an engine, if there is one. The others judge a run that was cut short.
pub(crate) fn prefer_refusal(verdicts: &mut Vec<Verdict>) {
    for verdict in verdicts.iter_mut() {
        if let Verdict::Violated(violation) = verdict {
            classify(violation);
        }
    }
    if verdicts.iter().any(is_refusal) {
        verdicts.retain(is_refusal);
    }
}

/// Whether the code has tried to leave the simulation. A smaller plan would explain nothing more.
#[must_use]
pub fn is_refusal(verdict: &Verdict) -> bool {
    verdict
        .violation()
        .is_some_and(|it| it.summary.ends_with(REFUSED) || Refusal::find_in(&it.summary).is_some())
}
