//! The state of a stack search, with undo.
//!
//! It knows the elements on the stack. [`StackSearch`](super::StackSearch) decides what to try next.

use crate::linearizability::fingerprint;
use crate::linearizability::search::memory::{MAX_PENDING, UsedPending};
use crate::linearizability::search::timeline::Timeline;
use crate::linearizability::search::transfers::{PendingPut, Transfers};
use crate::linearizability::subhistory::{PENDING, Schedule};

/// What an operation does.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Role {
    Puts(u32),
    Takes(u32),
    FindsNothing,
    /// Its result is unknown.
    Unknown,
}

/// The elements on the stack, the linearized operations, and what follows from them.
pub(super) struct StackState<'p> {
    schedule: &'p Schedule,
    pub(super) all: &'p Transfers,
    /// The role of each operation of the subhistory.
    pub(super) roles: Vec<Role>,
    pub(super) timeline: Timeline,
    /// The elements on the stack, from the bottom.
    pub(super) inside: Vec<u32>,
    /// For each value, the number of pending puts that took effect.
    used_puts: Vec<usize>,
    /// For each value, the number of elements that need not be taken, and the number of takes that may return it.
    spare: Vec<i64>,
    wanted: Vec<u32>,
    pub(super) position: Position,
    /// The linearized operations with a known result.
    trail: Vec<u32>,
    steps: Vec<Step>,
    /// Newly invoked operations.
    fresh: Vec<u32>,
}

/// The part of the state that backtracking restores by a copy.
#[derive(Clone, Copy, Default)]
pub(super) struct Position {
    /// The fingerprint of the linearized operations with a known result.
    pub(super) linearized: u128,
    pub(super) used_pending: UsedPending,
    /// The number of pending operations that took effect.
    pub(super) held: usize,
    /// The number of pending takes that took effect.
    pub(super) pending_takes: usize,
    /// The number of remaining takes, and of remaining takes that find the stack empty.
    pub(super) takes: usize,
    pub(super) empty_takes: usize,
    /// The last put was not due yet: a put that is due must follow on top of it.
    pub(super) waiting: bool,
}

/// The lengths of the trails.
#[derive(Clone, Copy, Default)]
pub(super) struct Ends {
    front: u32,
    trail: usize,
    steps: usize,
}

/// A step that can be undone.
#[derive(Clone, Copy)]
enum Step {
    Put,
    Took(u32),
    Lost(u32),
    Through(u32),
    TookPendingPut(u32),
}

impl<'p> StackState<'p> {
    pub(super) fn new(schedule: &'p Schedule, all: &'p Transfers) -> Self {
        let mut roles = vec![Role::Unknown; schedule.entries.len()];
        let mut wanted = vec![0; all.values()];
        let mut position = Position::default();
        for put in &all.puts {
            roles[put.index as usize] = Role::Puts(put.value);
        }
        for take in &all.takes {
            roles[take.index as usize] = take.value.map_or(Role::FindsNothing, Role::Takes);
            match take.value {
                Some(value) => {
                    wanted[value as usize] += 1;
                    position.takes += 1;
                }
                None => position.empty_takes += 1,
            }
        }
        StackState {
            schedule,
            roles,
            timeline: Timeline::new(schedule.entries.len()),
            inside: Vec::new(),
            used_puts: vec![0; all.values()],
            spare: all.spare(),
            wanted,
            position,
            trail: Vec::new(),
            steps: Vec::new(),
            fresh: Vec::new(),
            all,
        }
    }

    /// The current lengths of the trails.
    pub(super) fn ends(&self) -> Ends {
        Ends { front: self.timeline.front, trail: self.trail.len(), steps: self.steps.len() }
    }

    /// Passes all events that can be passed.
    pub(super) fn advance(&mut self) {
        self.fresh.clear();
        self.timeline.advance(self.schedule, &mut self.fresh);
    }

    /// Whether all operations that returned are linearized.
    pub(super) fn at_end(&self) -> bool {
        self.timeline.at_end(self.schedule)
    }

    /// Whether an operation that need not have happened can come next.
    pub(super) fn is_possible(&self, index: u32) -> bool {
        self.schedule.entries[index as usize].called < self.timeline.front && !self.timeline.is_done(index)
    }

    /// The number of linearized operations.
    pub(super) fn length(&self) -> usize {
        self.trail.len() + self.position.held
    }

    /// The number of pending takes that can still take effect.
    pub(super) fn pending_takes(&self) -> usize {
        let invoked = self.all.pending_takes.partition_point(|&called| called < self.timeline.front);
        invoked - self.position.pending_takes
    }

    /// Whether, after the steps since `since`, enough elements of every value are left and no element that must be
    /// removed is too deep.
    pub(super) fn is_feasible(&self, since: Ends) -> bool {
        let enough = |step: &Step| match *step {
            Step::Put => true,
            Step::Took(value) | Step::Lost(value) | Step::Through(value) | Step::TookPendingPut(value) => {
                self.spare[value as usize] >= 0
            }
        };
        self.steps[since.steps..].iter().all(enough)
            && (self.position.empty_takes == 0 || self.inside.len() <= self.reach())
    }

    /// The depth that the remaining takes can reach.
    fn reach(&self) -> usize {
        self.position.takes + self.all.pending_takes.len() - self.position.pending_takes
    }

    /// The fingerprint of the configuration without its pending operations.
    pub(super) fn fingerprint(&self) -> u128 {
        let from = self.inside.len().saturating_sub(self.reach());
        let seen = |&value: &u32| if self.wanted[value as usize] > 0 { value } else { PENDING };
        let seen: Vec<u32> = self.inside[from..].iter().map(seen).collect();
        self.position.linearized ^ fingerprint::state(&(seen, self.position.waiting))
    }

    /// The depth of the topmost element with this value, if there are enough pending takes to remove the elements
    /// above it.
    pub(super) fn depth(&self, value: u32) -> Option<u32> {
        let topmost =
            self.inside.iter().rev().take(self.pending_takes() + 1).position(|&other| other == value);
        topmost.map(|depth| depth as u32)
    }

    /// The next pending put of a value.
    pub(super) fn pending_put(&self, value: u32) -> Option<PendingPut> {
        self.all.pending_puts[value as usize].get(self.used_puts[value as usize]).copied()
    }

    /// Puts an element on top.
    pub(super) fn put(&mut self, put: u32) {
        self.position.waiting = self.timeline.active.first() != Some(&put);
        if let Role::Puts(value) = self.roles[put as usize] {
            self.inside.push(value);
            self.steps.push(Step::Put);
        }
        self.linearize(put);
    }

    /// Takes the element at `depth` after pending takes removed the elements above it.
    pub(super) fn take(&mut self, take: u32, depth: usize) {
        self.lose(depth);
        if let Some(value) = self.inside.pop() {
            self.steps.push(Step::Took(value));
            self.spare[value as usize] -= 1;
        }
        self.linearize(take);
    }

    /// Takes the element that `put` puts in right before.
    pub(super) fn pass_through(&mut self, take: u32, put: u32) {
        if let Role::Puts(value) = self.roles[put as usize] {
            self.steps.push(Step::Through(value));
            self.spare[value as usize] -= 1;
        }
        self.linearize(put);
        self.linearize(take);
    }

    /// Takes the element that a pending put puts in right before.
    pub(super) fn take_pending_put(&mut self, take: u32) {
        if let Role::Takes(value) = self.roles[take as usize]
            && let Some(pending_put) = self.pending_put(value)
        {
            self.mark_used(pending_put.number);
            self.used_puts[value as usize] += 1;
            self.steps.push(Step::TookPendingPut(value));
            self.spare[value as usize] -= 1;
        }
        self.linearize(take);
    }

    /// Finds the stack empty after pending takes removed everything.
    pub(super) fn find_nothing(&mut self, take: u32) {
        self.lose(self.inside.len());
        self.linearize(take);
    }

    /// Lets pending takes remove the top `count` elements.
    fn lose(&mut self, count: usize) {
        for value in self.inside.split_off(self.inside.len() - count).into_iter().rev() {
            self.mark_used(self.position.pending_takes as u32);
            self.position.pending_takes += 1;
            self.spare[value as usize] -= 1;
            self.steps.push(Step::Lost(value));
        }
    }

    fn mark_used(&mut self, number: u32) {
        self.position.used_pending.fingerprint ^= fingerprint::operation(u32::MAX - 1 - number);
        self.position.used_pending.bits |= 1 << (number as usize % MAX_PENDING);
        self.position.held += 1;
    }

    fn linearize(&mut self, index: u32) {
        self.position.linearized ^= fingerprint::operation(index);
        match self.roles[index as usize] {
            Role::Takes(value) => {
                self.wanted[value as usize] -= 1;
                self.spare[value as usize] += i64::from(!self.schedule.is_pending(index));
                self.position.takes -= 1;
            }
            Role::FindsNothing => self.position.empty_takes -= 1,
            Role::Puts(_) | Role::Unknown => {}
        }
        self.timeline.finish(index);
        self.trail.push(index);
    }

    /// Backtracks to trails of these lengths.
    pub(super) fn rewind(&mut self, ends: Ends, position: Position) {
        for step in self.steps.drain(ends.steps..).rev() {
            match step {
                Step::Put => drop(self.inside.pop()),
                Step::Took(value) | Step::Lost(value) => {
                    self.inside.push(value);
                    self.spare[value as usize] += 1;
                }
                Step::Through(value) => self.spare[value as usize] += 1,
                Step::TookPendingPut(value) => {
                    self.used_puts[value as usize] -= 1;
                    self.spare[value as usize] += 1;
                }
            }
        }
        for &index in &self.trail[ends.trail..] {
            if let Role::Takes(value) = self.roles[index as usize] {
                self.wanted[value as usize] += 1;
                self.spare[value as usize] -= i64::from(!self.schedule.is_pending(index));
            }
        }
        self.timeline.rewind(self.schedule, ends.front, &self.trail[ends.trail..]);
        self.trail.truncate(ends.trail);
        self.position = position;
    }
}
