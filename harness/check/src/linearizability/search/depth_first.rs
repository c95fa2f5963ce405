//! Depth-first search with backtracking: what the general search and those for queues and stacks have in common.

use crate::linearizability::search::memory::{Memory, UsedPending};
use crate::linearizability::wing_gong::{Budget, Progress, SearchResult, ViolationRange, bytes_to_push};

/// The configurations of a subhistory, and the one where the search is.
pub(super) trait Configurations {
    /// What it takes to return to a configuration.
    type Saved;
    /// A step to another configuration.
    type Choice: Copy;

    /// Goes to the first configuration; `None` if there certainly is no legal order.
    fn start(&mut self, progress: &mut Progress) -> Option<Self::Saved>;

    /// Appends the choices at this configuration, the most promising first.
    fn choose(&mut self, at: &Self::Saved, choices: &mut Vec<Self::Choice>);

    /// Goes on from `last`; `None` if the choice is illegal or useless, or leads to no legal order.
    fn step(
        &mut self,
        last: &Self::Saved,
        choice: Self::Choice,
        progress: &mut Progress,
    ) -> Option<Self::Saved>;

    /// Returns to an earlier configuration.
    fn rewind(&mut self, to: &Self::Saved);

    /// Whether all operations that returned are linearized.
    fn at_end(&self) -> bool;

    /// The fingerprint of this configuration without its pending operations, and these.
    fn key(&self, at: &Self::Saved) -> (u128, UsedPending);
}

/// A configuration of the current order, and its remaining choices.
struct Frame<S> {
    saved: S,
    /// The index of its first choice. Choices before `next` were tried.
    choices: usize,
    next: usize,
}

/// Searches for a legal order. `fixed` is the memory of `all` in bytes, without the heap memory of states.
pub(super) fn search<C: Configurations>(
    all: &mut C,
    mut memory: Memory,
    fixed: usize,
    budget: &mut Budget,
) -> SearchResult {
    let mut progress = Progress { event: 0, longest: 0, visited: 0 };
    let illegal = |event| SearchResult::Illegal(ViolationRange { earliest: event, latest: u32::MAX });
    let (mut frames, mut choices): (Vec<Frame<C::Saved>>, Vec<C::Choice>) = (Vec::new(), Vec::new());
    let Some(mut saved) = all.start(&mut progress) else { return illegal(progress.event) };
    if all.at_end() {
        return SearchResult::Legal;
    }
    loop {
        let first = choices.len();
        all.choose(&saved, &mut choices);
        frames.push(Frame { saved, choices: first, next: first });
        saved = loop {
            let bytes = fixed + memory.bytes() + bytes_to_push(&frames) + bytes_to_push(&choices);
            let Some(frame) = frames.last_mut() else { return illegal(progress.event) };
            let Some(&choice) = choices.get(frame.next) else {
                choices.truncate(frame.choices);
                frames.pop();
                if let Some(frame) = frames.last() {
                    all.rewind(&frame.saved);
                }
                continue;
            };
            frame.next += 1;
            if let Some(next) = all.step(&frame.saved, choice, &mut progress) {
                if all.at_end() {
                    return SearchResult::Legal;
                }
                if budget.configurations == 0 || bytes > budget.bytes {
                    return SearchResult::OutOfBudget(progress);
                }
                let (key, used_pending) = all.key(&next);
                if memory.insert(key, &used_pending) {
                    break next;
                }
            }
            all.rewind(&frame.saved);
        };
        budget.configurations -= 1;
        progress.visited += 1;
    }
}
