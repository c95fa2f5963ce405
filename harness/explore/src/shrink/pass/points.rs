//! Turns off the `buggify` points that the violation does not need.

use stormglass_plan::plan::Plan;

use crate::shrink::search::Search;

/// Tries to turn off each point.
pub(super) fn turn_off(search: &mut Search<'_>) {
    for point in search.best.buggify().keys() {
        let mut plan = Plan::clone(&search.best);
        plan.set_buggify(point, None);
        search.first([plan]);
    }
}
