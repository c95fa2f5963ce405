//! Removes large parts of the plan: most operations, most faults, or half of the time.
//!
//! A failure that needs a rare coincidence depends on its seed: after any removal, messages meet differently and the
//! failure disappears. But much smaller plans also fail, each under a few of many seeds. Their runs are short, so many
//! seeds can be tried.

use stormglass_core::time::Time;

use super::changed;
use super::cut::ending;
use crate::explain::shrink::search::Search;

/// Keep one in this many operations, or none.
const OPERATIONS: [usize; 3] = [16, 4, 2];
/// Keep one in this many faults.
const FAULTS: [usize; 2] = [4, 2];

/// Repeats all three until none of them makes the plan smaller.
pub(in crate::explain::shrink) fn thin(search: &mut Search<'_>) {
    let ways = [operations, faults, time];
    let mut idle = 0;
    for way in ways.iter().cycle() {
        let before = search.best.clone();
        while way(search) {}
        idle = if search.best == before { idle + 1 } else { 1 };
        if idle >= ways.len() || search.is_over() {
            return;
        }
    }
}

fn operations(search: &mut Search<'_>) -> bool {
    let best = search.best.clone();
    let parts = OPERATIONS.into_iter().filter(|part| best.operations.len() >= 2 * part);
    let none = changed(&*best, |it| it.operations = Vec::new());
    let thinner = parts.map(|part| {
        changed(&*best, |it| it.operations = best.operations.iter().step_by(part).cloned().collect())
    });
    search.first(std::iter::once(none).chain(thinner)).is_some()
}

fn faults(search: &mut Search<'_>) -> bool {
    let best = search.best.clone();
    let parts = FAULTS.into_iter().filter(|part| best.faults.len() >= 2 * part);
    let selections = parts.flat_map(|part| (0..part).map(move |first| (part, first)));
    let thinner = selections.map(|(part, first)| {
        changed(&*best, |it| it.faults = best.faults.iter().skip(first).step_by(part).cloned().collect())
    });
    search.first(thinner).is_some()
}

fn time(search: &mut Search<'_>) -> bool {
    // The measured availability depends on the length of the run.
    if search.finding.signature.check == "availability" {
        return false;
    }
    let at = search.finding.at.unwrap_or(search.best.timeline.end);
    let half = ending(&search.best, Time::from_nanos(at.as_nanos() / 2));
    search.first([half]).is_some()
}
