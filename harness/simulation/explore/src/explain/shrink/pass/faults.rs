//! Removes faults that the violation does not need, with delta debugging.

use super::changed;
use crate::explain::shrink::ddmin;
use crate::explain::shrink::search::Search;

/// Removes faults until none of the rest can be removed.
pub(in crate::explain::shrink) fn remove(search: &mut Search<'_>) {
    let whole = search.best.clone();
    let with = |kept: Vec<usize>| {
        changed(&*whole, |it| it.faults = kept.into_iter().map(|index| whole.faults[index].clone()).collect())
    };
    ddmin::minimize(whole.faults.len(), |candidates| search.first(candidates.map(with)));
}
