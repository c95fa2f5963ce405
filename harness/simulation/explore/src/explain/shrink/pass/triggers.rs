//! Lets faults begin at their own times, or at an earlier event, if the violation does not need the event that they wait for.

use stormglass_plan::plan::Plan;
use stormglass_plan::trigger::Trigger;

use crate::explain::shrink::search::Search;

/// Tries each fault without its trigger, and then with earlier events.
pub(super) fn simplify(search: &mut Search<'_>) {
    for index in 0..search.best.faults.len() {
        if search.best.faults[index].ends_after.is_some() {
            let mut plan = Plan::clone(&search.best);
            plan.faults[index].ends_after = None;
            search.first(std::iter::once(plan));
        }
        let best = search.best.clone();
        let Some(Trigger::Event { kind, nth, delay, name: None, .. }) = best.faults[index].after else {
            continue;
        };
        let earlier = (1..nth.min(8)).map(|nth| Some(Trigger::event(kind, nth).delayed(delay)));
        search.first(std::iter::once(None).chain(earlier).map(|trigger| {
            let mut plan = Plan::clone(&best);
            plan.faults[index].after = trigger;
            plan
        }));
    }
}
