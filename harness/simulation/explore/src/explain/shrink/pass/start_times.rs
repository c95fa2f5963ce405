//! Plans operations for the time at which they were really invoked. Before this pass, an operation may wait for earlier
//! ones of its client, and would start earlier if those were removed.

use stormglass_core::numbered::sort_by_key;
use stormglass_core::sorted::SortedMap;
use stormglass_core::time::Time;
use stormglass_plan::plan::Plan;

use crate::explain::shrink::search::Search;

/// Sets the planned time of every operation to its real one, and removes operations that were never invoked.
pub(in crate::explain::shrink) fn correct(search: &mut Search<'_>) {
    let invoked: SortedMap<u64, Time> = search.finding.invoked.iter().copied().collect();
    if invoked.is_empty() {
        return;
    }
    let mut plan = Plan::clone(&search.best);
    plan.operations.retain_mut(|operation| {
        let at = invoked.get(&operation.id).copied();
        operation.at = at.unwrap_or(operation.at);
        at.is_some()
    });
    sort_by_key(&mut plan.operations, |operation| (operation.at, operation.id));
    search.first([plan]);
}
