//! Ends the run at the violation, which removes everything planned after it.

use stormglass_core::time::{Duration, Time};
use stormglass_plan::plan::{Plan, Timeline};

use crate::explain::shrink::search::Search;

/// How long the run continues after the violation, because some checks run once more at the end.
const MARGINS: [Duration; 5] = [
    Duration::from_nanos(1),
    Duration::from_millis(10),
    Duration::from_millis(100),
    Duration::from_secs(1),
    Duration::from_secs(3),
];

/// Ends the run as early as possible.
pub(in crate::explain::shrink) fn cut(search: &mut Search<'_>) {
    let end = search.best.timeline.end;
    // The time of the violation is known only under the current seed.
    let other_seeds = std::mem::take(&mut search.other_seeds);
    if let Some(at) = search.finding.at {
        let ends = MARGINS.map(|margin| (at + margin).min(end));
        let candidates = ends.map(|until| ending(&search.best, until));
        search.first(candidates);
    }
    search.other_seeds = other_seeds;
    // The violation may depend on less than the whole run, or may have no time. Bisection finds a shorter run.
    let mut high = search.best.timeline.end.as_nanos();
    let mut low = 0;
    while high - low > high / 16 && !search.is_over() {
        let middle = low + (high - low) / 2;
        let candidate = ending(&search.best, Time::from_nanos(middle));
        match search.first([candidate]) {
            Some(_) => high = middle,
            None if middle == low => return,
            None => low = middle,
        }
    }
}

/// The same plan, but the run ends at `end`.
pub(crate) fn ending(plan: &Plan, end: Time) -> Plan {
    let mut plan = plan.clone();
    let Timeline { warm_up, chaos, heal, settle, .. } = plan.timeline;
    let [warm_up, chaos, heal, settle] = [warm_up, chaos, heal, settle].map(|phase| phase.min(end));
    plan.timeline = Timeline { warm_up, chaos, heal, settle, end };
    plan.boot.iter_mut().for_each(|boot| boot.until = boot.until.min(heal));
    plan.operations.retain(|operation| operation.at <= end);
    plan.faults.retain(|fault| fault.at <= heal);
    for fault in &mut plan.faults {
        fault.until = fault.until.min(heal);
    }
    plan
}
