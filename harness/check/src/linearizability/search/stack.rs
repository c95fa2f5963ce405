//! Search for stacks with repeated values: it orders the operations that take elements out, and only the puts whose
//! order matters.
//!
//! The search chooses which take comes next and which put its element came from, and the order of the puts that must
//! have happened. The search is complete. Each argument exchanges operations of a legal order:
//!
//! 1. *Pending takes.* Each takes effect right before an operation that needs it, in order of invocation. A take of a
//!    value takes its topmost element: elements below it can still be removed later.
//! 2. *Pending puts.* Each takes effect right before the take of its element. If that take is pending, or there is
//!    none, both are dropped. So a pending put is used only if its value is not on top.
//! 3. *Active puts* can also come right before the take of their element, which then *passes through*. That is never
//!    worse than using a pending put. Otherwise a put can wait until it must return, or until an element that must be
//!    there is put on top of it.
//! 4. *Deep elements.* Elements that the remaining takes cannot reach are not part of the configuration. Neither are
//!    the values of elements that no remaining take returns.
//! 5. *Dominated configurations.* See [`memory`](super::memory).
//!
//! The search gives up an order if fewer elements of some value are left than must still be taken, or if an element
//! that must be removed is too deep.

mod state;

use crate::linearizability::Reductions;
use crate::linearizability::search::depth_first::{self, Configurations};
use crate::linearizability::search::memory::{Memory, UsedPending};
use crate::linearizability::search::transfers::Transfers;
use crate::linearizability::subhistory::{PENDING, Schedule};
use crate::linearizability::wing_gong::{Budget, Progress, SearchResult};
use state::{Ends, Position, Role, StackState};

/// Searches for a legal order of the operations in `all`.
pub(super) fn search(
    schedule: &Schedule,
    all: &Transfers,
    on: Reductions,
    budget: &mut Budget,
) -> SearchResult {
    let pending = all.takes.iter().filter(|take| take.returned == PENDING);
    let mut search = StackSearch {
        on,
        state: StackState::new(schedule, all),
        unsure: pending.map(|take| take.index).collect(),
    };
    let memory = Memory::new(all.optional, on.drop_dominated);
    depth_first::search(&mut search, memory, EACH * schedule.entries.len(), budget)
}

/// A candidate for the next step.
#[derive(Clone, Copy)]
enum Choice {
    /// Puts its element on top.
    Put(u32),
    /// Takes the element at this depth.
    Take(u32, u32),
    /// Takes the element that the second operation puts in right before.
    Through(u32, u32),
    /// Takes the element that a pending put puts in right before.
    PendingPut(u32),
    /// Finds the stack empty after pending takes removed everything.
    Nothing(u32),
}

struct StackSearch<'p> {
    on: Reductions,
    state: StackState<'p>,
    /// The takes whose result is known, but not whether they happened.
    unsure: Vec<u32>,
}

/// Bytes per operation.
const EACH: usize = 96;

impl StackSearch<'_> {
    /// Linearizes everything that needs no choice, and advances over all events that are done.
    fn propagate(&mut self, progress: &mut Progress) {
        let state = &mut self.state;
        loop {
            state.advance();
            if !state.inside.is_empty() || state.position.empty_takes == 0 || !self.on.read_at_once {
                break;
            }
            let finds_nothing = |index: &u32| state.roles[*index as usize] == Role::FindsNothing;
            match state.timeline.active.iter().copied().find(finds_nothing) {
                Some(index) => state.find_nothing(index),
                None => break,
            }
        }
        progress.event = progress.event.max(state.timeline.front);
        progress.longest = progress.longest.max(state.length());
    }

    /// Whether no active operation that returns earlier does the same.
    fn is_first(&self, place: usize) -> bool {
        let active = &self.state.timeline.active;
        let role = self.state.roles[active[place] as usize];
        !self.on.identical_once
            || active[..place].iter().all(|&other| self.state.roles[other as usize] != role)
    }

    /// Appends the elements that a take of `value` can take, without dominated ones.
    fn sources(&self, take: u32, value: u32, choices: &mut Vec<Choice>) {
        let state = &self.state;
        let depth = state.depth(value);
        choices.extend(depth.map(|depth| Choice::Take(take, depth)));
        if depth == Some(0) {
            return;
        }
        let puts = |index: &u32| state.roles[*index as usize] == Role::Puts(value);
        if let Some(put) = state.timeline.active.iter().copied().find(puts) {
            choices.push(Choice::Through(take, put));
        } else if state
            .pending_put(value)
            .is_some_and(|pending_put| pending_put.called < state.timeline.front)
        {
            choices.push(Choice::PendingPut(take));
        }
    }

    /// Appends the takes whose result is known, but not whether they happened.
    fn optional(&self, choices: &mut Vec<Choice>) {
        for &take in &self.unsure {
            if let Role::Takes(value) = self.state.roles[take as usize]
                && self.state.is_possible(take)
            {
                choices.extend(self.state.depth(value).map(|depth| Choice::Take(take, depth)));
            }
        }
    }

    /// Applies a choice.
    fn apply(&mut self, choice: Choice) {
        match choice {
            Choice::Put(put) => self.state.put(put),
            Choice::Take(take, depth) => self.state.take(take, depth as usize),
            Choice::Through(take, put) => self.state.pass_through(take, put),
            Choice::PendingPut(take) => self.state.take_pending_put(take),
            Choice::Nothing(take) => self.state.find_nothing(take),
        }
    }
}

impl Configurations for StackSearch<'_> {
    type Saved = (Ends, Position);
    type Choice = Choice;

    fn start(&mut self, progress: &mut Progress) -> Option<(Ends, Position)> {
        self.propagate(progress);
        Some((self.state.ends(), self.state.position))
    }

    fn choose(&mut self, _at: &(Ends, Position), choices: &mut Vec<Choice>) {
        let state = &self.state;
        let Some(&urgent) = state.timeline.active.first() else { return };
        let from = choices.len();
        let must_put = matches!(state.roles[urgent as usize], Role::Puts(_));
        if !state.position.waiting {
            for place in 0..state.timeline.active.len() {
                let take = state.timeline.active[place];
                match state.roles[take as usize] {
                    Role::Takes(value) if self.is_first(place) => self.sources(take, value, choices),
                    Role::FindsNothing if state.inside.len() <= state.pending_takes() => {
                        choices.push(Choice::Nothing(take));
                    }
                    _ => {}
                }
            }
            self.optional(choices);
        }
        if must_put {
            for place in 0..state.timeline.active.len() {
                let put = state.timeline.active[place];
                if matches!(state.roles[put as usize], Role::Puts(_)) && self.is_first(place) {
                    choices.push(Choice::Put(put));
                }
            }
        }
        choices[from..].sort_by_key(|choice| match choice {
            Choice::Take(_, 0) => 0,
            Choice::Put(_) => 1,
            Choice::Through(..) => 2,
            Choice::PendingPut(..) => 3,
            Choice::Take(_, deep) => 3 + deep,
            Choice::Nothing(_) => 3 + state.inside.len() as u32,
        });
    }

    fn step(
        &mut self,
        last: &(Ends, Position),
        choice: Choice,
        progress: &mut Progress,
    ) -> Option<(Ends, Position)> {
        self.apply(choice);
        self.propagate(progress);
        self.state.is_feasible(last.0).then(|| (self.state.ends(), self.state.position))
    }

    fn rewind(&mut self, &(ends, position): &(Ends, Position)) {
        self.state.rewind(ends, position);
    }

    fn at_end(&self) -> bool {
        self.state.at_end()
    }

    fn key(&self, (_, position): &(Ends, Position)) -> (u128, UsedPending) {
        (self.state.fingerprint(), position.used_pending)
    }
}
