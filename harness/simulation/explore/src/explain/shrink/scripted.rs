//! Minimizes the plan of a run with a script. The script relies on the members, the network and its time limit, so these stay.

use super::pass::{self, changed};
use super::search::Search;

/// Removes and weakens the drawn faults. Operations go only if the violation names some, because a script may wait for their effects.
pub(super) fn minimize(search: &mut Search<'_>, other_seeds: u64) {
    let has_begun = |index| search.finding.injected_faults.iter().any(|&(fault, _)| fault == index);
    let begun =
        search.best.faults.iter().enumerate().filter(|(index, it)| it.timed().is_some() || has_begun(*index));
    let begun = changed(&*search.best, |it| it.faults = begun.map(|(_, fault)| fault.clone()).collect());
    search.first([changed(&begun, |it| it.faults.clear()), begun]);
    for other_seeds in [0, other_seeds] {
        let before = search.best.clone();
        search.run(pass::faults, other_seeds);
        search.run(pass::turn_off, 0);
        if !search.finding.conflicting.is_empty() && !search.is_about_service() {
            search.run(pass::operations, 0);
        }
        if other_seeds == 0 && search.best == before && before.faults.len() <= 1 {
            break;
        }
    }
    search.run(pass::narrow, 0);
}
