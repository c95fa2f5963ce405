//! Lets faults begin at their own times, or at an earlier event, if the violation does not need the event that they wait for.

use stormglass_plan::plan::Plan;
use stormglass_plan::trigger::Trigger;

use crate::shrink::search::Search;

/// Tries each fault without its trigger, and then with earlier events.
pub(super) fn simplify(search: &mut Search<'_>) {
    for index in 0..search.best.faults.len() {
        let best = search.best.clone();
        let id = best.faults[index].id;
        let Some(Trigger::Event { kind, nth, .. }) = best.trigger(id) else { continue };
        let earlier = (1..nth.min(8)).map(|nth| Some(Trigger::event(kind, nth)));
        search.first(std::iter::once(None).chain(earlier).map(|trigger| {
            let mut plan = Plan::clone(&best);
            plan.set_trigger(id, trigger.as_ref());
            plan
        }));
    }
}
