//! Turns off the `buggify` points that the violation does not need.

use stormglass_plan::plan::Plan;

use crate::explain::shrink::search::Search;

/// Tries to turn off each point.
pub(in crate::explain::shrink) fn turn_off(search: &mut Search<'_>) {
    for point in search.best.buggify.clone().keys() {
        let mut plan = Plan::clone(&search.best);
        plan.buggify.remove(point);
        search.first([plan]);
    }
}
