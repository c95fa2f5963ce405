//! The plain search: Wing and Gong's depth-first search (1993) with Lowe's memoization of visited configurations
//! (2017).
//!
//! It tries every candidate in order of invocation, without reductions. Tests check the faster searches against it.

use crate::linearizability::fingerprint::{self, Visited};
use crate::linearizability::model::Model;
use crate::linearizability::subhistory::{Schedule, Subhistory};

/// The remaining budget of a search.
pub(crate) struct Budget {
    /// The number of configurations that may still be visited.
    pub(crate) configurations: u64,
    /// The memory that one search may use, in bytes.
    pub(crate) bytes: usize,
}

/// The result of a search.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum SearchResult {
    /// The subhistory has a legal order.
    Legal,
    /// It has no legal order.
    Illegal(ViolationRange),
    /// The budget was used up first.
    OutOfBudget(Progress),
}

/// The range that contains the first violation: the events before `earliest` have a legal order, the events up to and
/// including `latest` have none.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) struct ViolationRange {
    pub(crate) earliest: u32,
    /// Greater than all events if no better bound is known.
    pub(crate) latest: u32,
}

/// The progress of a search.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) struct Progress {
    /// The last return that the search could not pass. The events before it have a legal order. If the subhistory is
    /// illegal, the events up to and including it have none.
    pub(crate) event: u32,
    /// The length of the longest order that was tried.
    pub(crate) longest: usize,
    /// The number of visited configurations.
    pub(crate) visited: u64,
}

/// Searches for a legal order of `subhistory`.
pub(crate) fn search<M: Model>(
    model: &M,
    subhistory: &Subhistory<'_, M>,
    budget: &mut Budget,
) -> SearchResult {
    let mut remaining = RemainingEvents::new(subhistory);
    let mut state = model.initial(&subhistory.key);
    let mut linearized = 0u128;
    let mut stack: Vec<(u32, M::State)> = Vec::new();
    let mut visited = Visited::new();
    let mut progress = Progress { event: 0, longest: 0, visited: 0 };
    let mut returns_left = subhistory.returns;
    let fixed = remaining.bytes();
    let mut at = remaining.first();
    while returns_left > 0 {
        let event = subhistory.events[at as usize];
        let index = event.index();
        if event.is_return() {
            progress.event = progress.event.max(at);
            let Some((last, before)) = stack.pop() else {
                return SearchResult::Illegal(ViolationRange {
                    earliest: progress.event,
                    latest: progress.event,
                });
            };
            let entry = &subhistory.entries[last as usize];
            remaining.put_back(entry.called, entry.returned);
            returns_left += usize::from(entry.returned != super::subhistory::PENDING);
            linearized ^= fingerprint::operation(last);
            state = before;
            at = remaining.after(entry.called);
            continue;
        }
        let entry = &subhistory.entries[index as usize];
        if let Some(after) = subhistory.step(model, &state, index) {
            let with = linearized ^ fingerprint::operation(index);
            if budget.configurations == 0 || visited.bytes() + bytes_to_push(&stack) + fixed > budget.bytes {
                return SearchResult::OutOfBudget(progress);
            }
            if visited.insert(with ^ fingerprint::state(&after)) {
                budget.configurations -= 1;
                progress.visited += 1;
                stack.push((index, std::mem::replace(&mut state, after)));
                progress.longest = progress.longest.max(stack.len());
                linearized = with;
                returns_left -= usize::from(entry.returned != super::subhistory::PENDING);
                remaining.take_out(entry.called, entry.returned);
                at = remaining.first();
                continue;
            }
        }
        at = remaining.after(at);
    }
    SearchResult::Legal
}

/// The memory that a stack needs to push one more element, in bytes. While it grows, its old and new buffers exist at
/// the same time.
pub(crate) fn bytes_to_push<T>(stack: &Vec<T>) -> usize {
    let bytes = stack.capacity() * size_of::<T>();
    if stack.len() == stack.capacity() { 3 * bytes } else { bytes }
}

/// The events of operations that are not linearized yet: a doubly linked list in arrays.
///
/// Event `i` has node `i + 1`; node 0 is before the first event. Removed nodes keep their links, so the last removed
/// node can be put back (Knuth's dancing links).
struct RemainingEvents {
    next: Vec<u32>,
    previous: Vec<u32>,
}

impl RemainingEvents {
    fn new(schedule: &Schedule) -> RemainingEvents {
        let nodes = schedule.events.len() as u32 + 2;
        RemainingEvents {
            next: (1..=nodes).collect(),
            previous: (0..nodes).map(|node| node.saturating_sub(1)).collect(),
        }
    }

    fn bytes(&self) -> usize {
        4 * (self.next.len() + self.previous.len())
    }

    fn first(&self) -> u32 {
        self.next[0] - 1
    }

    fn after(&self, event: u32) -> u32 {
        self.next[event as usize + 1] - 1
    }

    fn take_out(&mut self, called: u32, returned: u32) {
        self.unlink(called);
        if returned != super::subhistory::PENDING {
            self.unlink(returned);
        }
    }

    fn put_back(&mut self, called: u32, returned: u32) {
        if returned != super::subhistory::PENDING {
            self.link(returned);
        }
        self.link(called);
    }

    fn unlink(&mut self, event: u32) {
        let node = event as usize + 1;
        let (previous, next) = (self.previous[node], self.next[node]);
        self.next[previous as usize] = next;
        self.previous[next as usize] = previous;
    }

    fn link(&mut self, event: u32) {
        let node = event as usize + 1;
        let (previous, next) = (self.previous[node], self.next[node]);
        self.next[previous as usize] = node as u32;
        self.previous[next as usize] = node as u32;
    }
}
