//! Removes the steps of the operator that the violation does not need. They hold the phases and their nodes in place.

use super::changed;
use crate::explain::shrink::search::Search;

/// Tries to remove all steps, and then each one.
pub(in crate::explain::shrink) fn remove(search: &mut Search<'_>) {
    if search.best.changes.steps.is_empty() {
        return;
    }
    if !search.best.changes.steps.iter().any(|step| search.keeps(step)) {
        search.first([changed(&*search.best, |plan| plan.changes = Default::default())]);
    }
    for index in (0..search.best.changes.steps.len()).rev() {
        if search.keeps(&search.best.changes.steps[index]) {
            continue;
        }
        search.first([changed(&*search.best, |plan| {
            plan.changes.steps.remove(index);
            plan.changes.drop_unused_versions();
        })]);
    }
}
