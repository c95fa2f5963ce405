//! Search for queues with repeated values: it orders only the operations that take elements out.
//!
//! The search chooses which take comes next and which put its element came from. The order of the puts follows from
//! that: puts happen in the order in which their elements are taken, and puts of elements that are never taken come
//! last. So a configuration is a set of linearized takes, a set of consumed puts, and the number of pending takes
//! that took effect. It needs no state, and the order of concurrent puts is not a choice.
//!
//! The search is complete. Each argument exchanges operations of a legal order:
//!
//! 1. *Next element.* An element can be taken next exactly if every put that returned before its own put was invoked
//!    is consumed. Unconsumed puts of that kind are its *blockers*. Each pending take can remove one blocker, and all
//!    blockers of a take can be removed right before it. A pending take of any other element can be moved after the
//!    take, and finally dropped.
//! 2. *Pending puts.* If only a pending take, or no take, removes the element of a pending put, both can be dropped.
//!    So a pending put is consumed only by a take that returned its value, and it never blocks.
//! 3. *Which put.* Of two puts of the same value, prefer the one that has no more blockers and returns no later. The
//!    other one would not be more useful later.
//! 4. *Empty queue.* A take may find the queue empty if every put that certainly happened before it is consumed:
//!    every put that returned before the latest invocation among all takes so far. If this holds, the take is
//!    linearized immediately.
//! 5. *Which pending take.* The one that was invoked first, as all of them do the same.
//! 6. *Dominated configurations.* See [`memory`](super::memory).
//!
//! The search gives up an order if fewer elements of some value are left than must still be taken.

mod state;

use crate::linearizability::Reductions;
use crate::linearizability::search::depth_first::{self, Configurations};
use crate::linearizability::search::memory::{Memory, UsedPending};
use crate::linearizability::search::transfers::{Put, Transfers};
use crate::linearizability::subhistory::{PENDING, Schedule};
use crate::linearizability::wing_gong::{Budget, Progress, SearchResult};
use state::{Position, QueueState};

/// Searches for a legal order of the takes of `all`.
pub(super) fn search(
    schedule: &Schedule,
    all: &Transfers,
    on: Reductions,
    budget: &mut Budget,
) -> SearchResult {
    let mut search = QueueSearch {
        on,
        state: QueueState::new(all, schedule.events.len() as u32),
        on_time: all.takes.iter().any(|take| take.value.is_none()),
    };
    let operations = all.puts.len() + all.takes.len() + all.optional;
    let memory = Memory::new(all.optional, on.drop_dominated);
    depth_first::search(&mut search, memory, EACH * operations, budget)
}

/// A candidate for the next step.
#[derive(Clone, Copy)]
struct Choice {
    /// The index of the take.
    take: u32,
    /// The element that it takes.
    what: TakenElement,
    /// The number of pending takes that must remove blockers first.
    pending_takes: u32,
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum TakenElement {
    /// The element of a put that returned.
    Known(u32),
    /// The element of the next pending put, which was invoked at this event.
    PendingPut(u32),
    /// None: the queue is empty.
    Nothing,
}

struct QueueSearch<'t> {
    on: Reductions,
    state: QueueState<'t>,
    /// Whether some take found the queue empty. Only then do the invocation times of takes matter.
    on_time: bool,
}

/// Bytes per operation.
const EACH: usize = 128;

impl QueueSearch<'_> {
    /// Linearizes everything that needs no choice, and advances over all events that are done.
    fn propagate(&mut self, progress: &mut Progress) {
        let state = &mut self.state;
        loop {
            state.begin();
            let at_once = |take: &u32| {
                state.all.takes[*take as usize].value.is_none()
                    && state.pending_takes_to_empty(*take) == Some(0)
            };
            match state.active.iter().copied().find(at_once) {
                Some(take) if self.on.read_at_once => state.take(take),
                _ => break,
            }
        }
        let front = state.front();
        if front > progress.event || progress.longest == 0 {
            let begun = state.all.puts.partition_point(|put| put.called < front);
            progress.event = front;
            progress.longest = progress.longest.max(begun + state.position.held);
        }
    }

    /// Whether another active take of the same value can come first without loss: it returns earlier and, if some
    /// take found the queue empty, was also invoked earlier.
    fn has_better(&self, place: usize, value: u32) -> bool {
        let called = self.state.all.takes[self.state.active[place] as usize].called;
        self.on.identical_once
            && self.state.active[..place].iter().any(|&other| {
                let other = &self.state.all.takes[other as usize];
                other.value == Some(value) && (other.called < called || !self.on_time)
            })
    }

    /// Appends the puts that a take of `value` can consume, without dominated ones.
    fn sources(&self, take: u32, value: u32, choices: &mut Vec<Choice>) {
        let state = &self.state;
        let (from, front, mut best) = (choices.len(), state.front(), PENDING);
        for put in state.unconsumed(value) {
            let Put { called, returned, .. } = state.all.puts[put as usize];
            // An earlier put has at most as many blockers.
            if called > front.min(best) {
                break;
            }
            if returned > best {
                continue;
            }
            let Some(pending_takes) = state.blockers(called, |_| {}) else { break };
            if choices[from..].last().is_some_and(|last| last.pending_takes == pending_takes) {
                choices.pop();
            }
            best = returned;
            choices.push(Choice { take, what: TakenElement::Known(put), pending_takes });
        }
        let must = state.all.takes[take as usize].returned != PENDING;
        let Some(pending_put) =
            state.pending_put(value).filter(|pending_put| must && pending_put.called < front)
        else {
            return;
        };
        let Some(pending_takes) = state.blockers(pending_put.called, |_| {}) else { return };
        // A pending put is useful only if it has fewer blockers.
        if choices[from..].first().is_none_or(|first| pending_takes < first.pending_takes) {
            choices.push(Choice { take, what: TakenElement::PendingPut(pending_put.called), pending_takes });
        }
    }

    /// Applies a choice. Returns false if fewer elements of some value are left than must be taken.
    fn apply(&mut self, choice: Choice) -> bool {
        let state = &mut self.state;
        let Choice { take, what, pending_takes } = choice;
        if pending_takes > 0 {
            let event = match what {
                TakenElement::Known(put) => state.all.puts[put as usize].called,
                TakenElement::PendingPut(called) => called,
                TakenElement::Nothing => {
                    let last =
                        state.all.pending_takes[state.position.pending_takes + pending_takes as usize - 1];
                    last.max(state.position.clock).max(state.all.takes[take as usize].called)
                }
            };
            if !state.clear(event, pending_takes) {
                return false;
            }
        }
        let value = state.all.takes[take as usize].value;
        match (what, value) {
            (TakenElement::Known(put), _) => state.consume(put),
            (TakenElement::PendingPut(_), Some(value)) => state.consume_pending_put(value),
            (TakenElement::PendingPut(_) | TakenElement::Nothing, _) => {}
        }
        state.take(take);
        value.is_none_or(|value| state.is_enough(value))
    }
}

impl Configurations for QueueSearch<'_> {
    type Saved = (usize, Position);
    type Choice = Choice;

    fn start(&mut self, progress: &mut Progress) -> Option<(usize, Position)> {
        self.propagate(progress);
        Some(self.state.save())
    }

    /// Those that need fewer pending takes come first, then those that return first.
    fn choose(&mut self, _at: &(usize, Position), choices: &mut Vec<Choice>) {
        let from = choices.len();
        for place in 0..self.state.active.len() {
            let take = self.state.active[place];
            match self.state.all.takes[take as usize].value {
                None => {
                    let pending_takes = self.state.pending_takes_to_empty(take);
                    choices.extend(pending_takes.map(|pending_takes| Choice {
                        take,
                        what: TakenElement::Nothing,
                        pending_takes,
                    }));
                }
                Some(value) if !self.has_better(place, value) => self.sources(take, value, choices),
                Some(_) => {}
            }
        }
        choices[from..].sort_by_key(|choice| choice.pending_takes);
    }

    fn step(
        &mut self,
        _last: &(usize, Position),
        choice: Choice,
        progress: &mut Progress,
    ) -> Option<(usize, Position)> {
        if !self.apply(choice) {
            return None;
        }
        self.propagate(progress);
        Some(self.state.save())
    }

    fn rewind(&mut self, &(trail, position): &(usize, Position)) {
        self.state.rewind(trail, position);
    }

    fn at_end(&self) -> bool {
        self.state.position.left == 0
    }

    fn key(&self, (_, position): &(usize, Position)) -> (u128, UsedPending) {
        (position.fingerprint, position.used_pending)
    }
}
