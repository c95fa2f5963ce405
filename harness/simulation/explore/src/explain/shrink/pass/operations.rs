//! Removes operations that the violation does not need: first by a guess, then with delta debugging.

use std::sync::Arc;

use stormglass_plan::plan::{Plan, PlannedOperation};

use super::changed;
use crate::explain::shrink::ddmin;
use crate::explain::shrink::search::Search;

/// Removes operations until none of the rest can be removed.
pub(in crate::explain::shrink) fn remove(search: &mut Search<'_>) {
    guess(search);
    let whole = search.best.clone();
    let with = |kept: Vec<usize>| keeping(&whole, kept.into_iter().map(|index| &whole.operations[index]));
    ddmin::minimize(whole.operations.len(), |candidates| search.first(candidates.map(with)));
}

/// Tries to keep only the conflicting operations, or these and a few before each of them.
fn guess(search: &mut Search<'_>) {
    let conflicting = search.finding.conflicting.clone();
    let (whole, count) = (search.best.clone(), search.best.operations.len());
    if conflicting.is_empty() {
        return;
    }
    let near = |before: usize| {
        let is_conflicting = |index: usize| conflicting.contains(&whole.operations[index].id);
        let kept = (0..count)
            .filter(|&index| (index..=index + before).any(|next| next < count && is_conflicting(next)));
        keeping(&whole, kept.map(|index| &whole.operations[index]))
    };
    let befores = [0, 2, 8, 32].into_iter().filter(|before| before * 2 < count);
    search.first(befores.map(near));
}

fn keeping<'o>(whole: &Arc<Plan>, operations: impl Iterator<Item = &'o PlannedOperation>) -> Plan {
    changed(&**whole, |it| it.operations = operations.cloned().collect())
}
