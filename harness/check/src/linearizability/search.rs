//! The general search: Wing and Gong's search with Lowe's memoization and all reductions that are known to be sound.
//!
//! A configuration is a state and a set of linearized operations. From each configuration, the search linearizes one
//! of the candidates ([`timeline`]), and backtracks if none of them leads to a legal order. The reductions:
//!
//! 1. *Read at once.* A legal read-only operation is linearized immediately. If a legal order has it later, it can be
//!    moved forward to here.
//! 2. *Identical once.* Of interchangeable operations, only the one that returns first is tried ([`classes`]).
//! 3. *Urgent first.* Operations that make the most urgent operation legal are tried first, then those that return
//!    first.
//! 4. *Pending last.* A pending operation takes effect only right before an operation that needs it ([`pending`]).
//! 5. *Drop dominated.* A configuration is dropped if another one reached the same state with fewer pending
//!    operations ([`memory`]).
//! 6. *Feasible.* The model may report that an active operation can never become legal.
//! 7. *Register.* The search knows which values are still needed ([`register`]).
//! 8. *Transfers.* For queues and stacks, the search orders only the operations that take elements out ([`queue`],
//!    [`stack`]). This replaces most of the other reductions.
//!
//! Each reduction can be turned off. The plain search ([`super::wing_gong`]) has none.

pub(crate) mod classes;
mod depth_first;
mod memory;
mod pending;
mod order;
mod queue;
mod register;
mod stack;
mod timeline;
mod transfers;
mod required_writes;

use crate::linearizability::Reductions;
use crate::linearizability::fingerprint;
use crate::linearizability::model::Model;
use crate::linearizability::subhistory::Subhistory;
use crate::linearizability::wing_gong::{Budget, Progress, SearchResult, ViolationRange};
use classes::Classes;
use depth_first::Configurations;
use memory::{Memory, UsedPending};
use pending::PendingOperations;
use register::{NONE, Register};
use timeline::Timeline;
use transfers::{Order, Transfers};

/// Searches for a legal order of `subhistory`.
///
/// Reductions look ahead, so the search may give up an order before it reaches the violation. For an illegal
/// subhistory, the result therefore has only a lower bound of the violation.
pub(crate) fn search<M: Model>(
    model: &M,
    subhistory: &Subhistory<'_, M>,
    on: Reductions,
    budget: &mut Budget,
) -> SearchResult {
    let transfers = if on.transfers { Transfers::new(model, subhistory) } else { None };
    if let Some(all) = transfers {
        return match (all.first_unexplained_return(), all.order) {
            (Some(most), _) => SearchResult::Illegal(ViolationRange { earliest: 0, latest: most }),
            (None, Order::Queue) => queue::search(subhistory, &all, on, budget),
            (None, Order::Stack) => stack::search(subhistory, &all, on, budget),
        };
    }
    let mut search = GeneralSearch::new(model, subhistory, on);
    if let Some(most) =
        search.register.as_ref().and_then(|register| register.first_unexplained_return(subhistory))
    {
        return SearchResult::Illegal(ViolationRange { earliest: 0, latest: most });
    }
    let memory = Memory::new(search.pending.count, on.drop_dominated);
    depth_first::search(&mut search, memory, EACH * subhistory.entries.len(), budget)
}

/// A configuration of the current order.
struct Saved<S> {
    state: S,
    /// The number of the register's value.
    held: u32,
    linearized: u128,
    used_pending: UsedPending,
    front: u32,
    /// The length of the trail.
    trail: usize,
    /// The state before the pending operation, if that was the only step since the last configuration.
    before_pending: Option<S>,
}

struct GeneralSearch<'p, 'a, M: Model> {
    model: &'p M,
    subhistory: &'p Subhistory<'a, M>,
    on: Reductions,
    classes: Classes,
    timeline: Timeline,
    pending: PendingOperations,
    register: Option<Register>,
    read_only: Vec<bool>,
    /// The operations that overwrite the state, in order of invocation. Those before `next_overwrite` are linearized.
    overwrites: Vec<u32>,
    next_overwrite: usize,
    /// The linearized operations in order.
    trail: Vec<u32>,
    linearized: u128,
    used_pending: UsedPending,
    held: u32,
    /// For each class, the last configuration that has a candidate of it, and the number of the current one.
    seen: Vec<u64>,
    current: u64,
    scratch: Vec<u32>,
}

/// Bytes per operation, with some reserve.
const EACH: usize = 96;

impl<'p, 'a, M: Model> GeneralSearch<'p, 'a, M> {
    fn new(model: &'p M, subhistory: &'p Subhistory<'a, M>, on: Reductions) -> Self {
        let classes =
            if on.identical_once { Classes::new(subhistory) } else { Classes::distinct(subhistory) };
        let pending = PendingOperations::new(subhistory, &classes);
        GeneralSearch {
            timeline: Timeline::new(subhistory.entries.len()),
            register: if on.register { Register::new(model, subhistory) } else { None },
            read_only: subhistory.indexes().map(|index| subhistory.is_read_only(model, index)).collect(),
            overwrites: subhistory.indexes().filter(|&index| subhistory.overwrites(model, index)).collect(),
            next_overwrite: 0,
            trail: Vec::with_capacity(subhistory.entries.len()),
            linearized: 0,
            used_pending: UsedPending::default(),
            held: 0,
            seen: vec![0; classes.count],
            current: 0,
            scratch: Vec::new(),
            model,
            subhistory,
            on,
            classes,
            pending,
        }
    }

    /// The state after `candidate`, or `None` if the operation is illegal here or useless. For a pending operation
    /// also the state before it.
    fn apply(&self, last: &Saved<M::State>, candidate: u32) -> Option<(M::State, Option<M::State>)> {
        let after = self.subhistory.step(self.model, &last.state, candidate)?;
        let is_pending = self.subhistory.is_pending(candidate) && self.on.pending_last;
        if is_pending && after == last.state {
            return None;
        }
        if let Some(before) = &last.before_pending
            && self.subhistory.step(self.model, before, candidate).as_ref() == Some(&after)
        {
            return None;
        }
        if self.register.as_ref().is_some_and(|register| register.makes_read_impossible(candidate, last.held))
        {
            return None;
        }
        Some((after, is_pending.then(|| last.state.clone())))
    }

    /// Linearizes everything that needs no choice, and advances over all events that are done.
    fn propagate(&mut self, state: &mut M::State, last_step: LastStep, progress: &mut Progress) {
        if last_step == LastStep::BlindWrite {
            self.linearize_useless_writes();
        }
        let mut fresh = std::mem::take(&mut self.scratch);
        fresh.clear();
        fresh.extend_from_slice(&self.timeline.active);
        loop {
            self.timeline.advance(self.subhistory, &mut fresh);
            let before = self.trail.len();
            if self.on.read_at_once {
                for &index in &fresh {
                    if self.read_only[index as usize]
                        && self.subhistory.step(self.model, state, index).is_some()
                    {
                        self.linearize(index);
                    }
                }
            }
            if self.register.as_ref().is_some_and(|register| register.is_useless(self.held)) {
                self.linearize_useless_writes();
            }
            if self.trail.len() == before {
                break;
            }
            fresh.clear();
        }
        self.scratch = fresh;
        progress.event = progress.event.max(self.timeline.front);
        progress.longest = progress.longest.max(self.trail.len());
    }

    /// Linearizes active writes whose values are not needed: right before the last write, or while the current value
    /// is not needed either.
    fn linearize_useless_writes(&mut self) {
        let mut place = 0;
        while let Some(&index) = self.timeline.active.get(place) {
            let held = self.held;
            if self.register.as_ref().is_some_and(|register| register.is_useless_write(index)) {
                self.linearize(index);
                self.held = held;
            } else {
                place += 1;
            }
        }
    }

    fn linearize(&mut self, index: u32) {
        let is_pending = self.subhistory.is_pending(index);
        if is_pending {
            self.pending.mark_used(index);
            self.used_pending.fingerprint ^= fingerprint::operation(index);
            self.used_pending.bits |=
                1 << (self.pending.number[index as usize] as usize % memory::MAX_PENDING);
        } else {
            self.linearized ^= fingerprint::operation(index);
        }
        if let Some(register) = &mut self.register {
            register.linearize(index, is_pending);
            match register.leaves[index as usize] {
                NONE => {}
                value => self.held = value,
            }
        }
        self.timeline.finish(index);
        self.trail.push(index);
    }

    fn save(&self, state: M::State, before_pending: Option<M::State>) -> Saved<M::State> {
        Saved {
            state,
            held: self.held,
            linearized: self.linearized,
            used_pending: self.used_pending,
            front: self.timeline.front,
            trail: self.trail.len(),
            before_pending,
        }
    }

    /// Whether some value of the register can no longer be written or overwritten as often as necessary. Only values
    /// that changed since `last` are checked.
    fn lacks_provider(&self, last: &Saved<M::State>) -> bool {
        let Some(register) = &self.register else { return false };
        let lacks = |value: u32| value != NONE && register.lacks(value, self.held, self.timeline.front);
        lacks(last.held)
            || self.trail[last.trail..].iter().any(|&index| {
                let (needs, leaves) = (register.needs[index as usize], register.leaves[index as usize]);
                leaves != NONE && (lacks(leaves) || lacks(needs))
            })
    }

    /// Whether every active operation can still become legal before it returns, by itself or after an overwrite.
    fn is_feasible(&mut self, state: &M::State) -> bool {
        if !self.on.feasible {
            return true;
        }
        while self.overwrites.get(self.next_overwrite).is_some_and(|&index| self.timeline.is_done(index)) {
            self.next_overwrite += 1;
        }
        let entries = &self.subhistory.entries;
        let next = self
            .overwrites
            .get(self.next_overwrite)
            .map_or(u32::MAX, |&index| entries[index as usize].called);
        self.timeline.active.iter().all(|&index| {
            next < entries[index as usize].returned
                || self.model.feasible(state, self.subhistory.op(index), self.subhistory.result(index))
        })
    }
}

impl<M: Model> Configurations for GeneralSearch<'_, '_, M> {
    type Saved = Saved<M::State>;
    type Choice = u32;

    fn start(&mut self, progress: &mut Progress) -> Option<Saved<M::State>> {
        let mut state = self.model.initial(&self.subhistory.key);
        self.propagate(&mut state, LastStep::Other, progress);
        let register = self.register.as_ref();
        let lacks = register.is_some_and(|register| register.lacks_any(self.held, self.timeline.front));
        (!lacks).then(|| self.save(state, None))
    }

    fn choose(&mut self, at: &Saved<M::State>, choices: &mut Vec<u32>) {
        self.add_candidates(&at.state, choices);
    }

    fn step(
        &mut self,
        last: &Saved<M::State>,
        choice: u32,
        progress: &mut Progress,
    ) -> Option<Saved<M::State>> {
        let (mut state, before_pending) = self.apply(last, choice)?;
        let last_step = match &self.register {
            Some(register) if register.is_write(choice) => LastStep::BlindWrite,
            _ => LastStep::Other,
        };
        self.linearize(choice);
        let linearized = self.trail.len();
        self.propagate(&mut state, last_step, progress);
        let alone = self.trail.len() == linearized;
        (!self.lacks_provider(last) && self.is_feasible(&state))
            .then(|| self.save(state, before_pending.filter(|_| alone)))
    }

    fn rewind(&mut self, to: &Saved<M::State>) {
        for &index in &self.trail[to.trail..] {
            let is_pending = self.subhistory.is_pending(index);
            if is_pending {
                self.pending.mark_unused(index);
            }
            if let Some(register) = &mut self.register {
                register.undo(index, is_pending);
            }
            let back = self.overwrites[..self.next_overwrite].binary_search(&index);
            self.next_overwrite = back.unwrap_or(self.next_overwrite);
        }
        self.timeline.rewind(self.subhistory, to.front, &self.trail[to.trail..]);
        self.trail.truncate(to.trail);
        (self.linearized, self.used_pending, self.held) = (to.linearized, to.used_pending, to.held);
    }

    fn at_end(&self) -> bool {
        self.timeline.at_end(self.subhistory)
    }

    fn key(&self, at: &Saved<M::State>) -> (u128, UsedPending) {
        let key = match &self.register {
            Some(register) if register.is_useless(self.held) => self.linearized,
            _ => self.linearized ^ fingerprint::state(&at.state),
        };
        (key, self.used_pending)
    }
}

/// Whether the last operation was a blind write: one that is legal in every state.
#[derive(Clone, Copy, PartialEq, Eq)]
enum LastStep {
    BlindWrite,
    Other,
}
