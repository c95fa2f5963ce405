//! The state of a queue search, with undo.
//!
//! It knows which elements can be taken next. [`QueueSearch`](super::QueueSearch) decides which one to try.

use stormglass_core::numbered::sort_by_number;

use crate::linearizability::fingerprint;
use crate::linearizability::search::memory::{MAX_PENDING, UsedPending};
use crate::linearizability::search::transfers::{PendingPut, Put, Transfers};
use crate::linearizability::subhistory::PENDING;

/// The linearized takes, the consumed puts, and what follows from them.
pub(super) struct QueueState<'t> {
    pub(super) all: &'t Transfers,
    /// The number of events.
    end: u32,
    /// The puts that returned, in order of their returns.
    by_return: Vec<u32>,
    /// For each value, its puts in order of invocation, and the index of the first one that is not consumed.
    of_value: Vec<Vec<u32>>,
    first: Vec<usize>,
    /// The index of each put among the puts of its value.
    place: Vec<usize>,
    consumed: Vec<bool>,
    /// For each value, the number of pending puts that took effect.
    used_puts: Vec<usize>,
    /// For each value, the number of elements that need not be taken.
    spare: Vec<i64>,
    /// Takes that were invoked before the front and are not linearized, in order of their returns.
    pub(super) active: Vec<u32>,
    pub(super) position: Position,
    trail: Vec<Step>,
}

/// The part of the state that backtracking restores by a copy.
#[derive(Clone, Copy, Default)]
pub(super) struct Position {
    /// The fingerprint of the linearized takes and the consumed puts.
    pub(super) fingerprint: u128,
    pub(super) used_pending: UsedPending,
    /// The number of pending takes that took effect.
    pub(super) pending_takes: usize,
    /// The number of takes that were invoked before the front.
    pub(super) begun: usize,
    /// All puts before this index in `by_return` are consumed.
    lag: usize,
    /// The latest invocation of a linearized take.
    pub(super) clock: u32,
    /// The number of takes that must still be linearized.
    pub(super) left: usize,
    /// The number of linearized takes and of pending operations that took effect.
    pub(super) held: usize,
}

/// A step that can be undone.
#[derive(Clone, Copy)]
enum Step {
    Took(u32),
    Consumed(u32),
    UsedPending(u32),
}

impl<'t> QueueState<'t> {
    pub(super) fn new(all: &'t Transfers, end: u32) -> Self {
        let mut by_return: Vec<u32> = (0..all.puts.len() as u32).collect();
        sort_by_number(&mut by_return, |&put| all.puts[put as usize].returned.into());
        let mut of_value = vec![Vec::new(); all.values()];
        let mut place = Vec::with_capacity(all.puts.len());
        for (index, put) in all.puts.iter().enumerate() {
            let same: &mut Vec<u32> = &mut of_value[put.value as usize];
            place.push(same.len());
            same.push(index as u32);
        }
        let left = all.takes.iter().filter(|take| take.returned != PENDING).count();
        QueueState {
            end,
            by_return,
            first: vec![0; all.values()],
            of_value,
            place,
            consumed: vec![false; all.puts.len()],
            used_puts: vec![0; all.values()],
            spare: all.spare(),
            active: Vec::new(),
            position: Position { left, ..Position::default() },
            trail: Vec::new(),
            all,
        }
    }

    /// What [`QueueState::rewind`] needs to return here.
    pub(super) fn save(&self) -> (usize, Position) {
        (self.trail.len(), self.position)
    }

    /// The first return of a take that is not linearized. Takes invoked later cannot come next.
    pub(super) fn front(&self) -> u32 {
        self.active.first().map_or(self.end, |&take| self.all.takes[take as usize].returned.min(self.end))
    }

    /// Passes all events that can be passed.
    pub(super) fn begin(&mut self) {
        while let Some(take) =
            self.all.takes.get(self.position.begun).filter(|take| take.called < self.front())
        {
            let returned = |other: u32| self.all.takes[other as usize].returned;
            let place = self.active.partition_point(|&other| returned(other) <= take.returned);
            self.active.insert(place, self.position.begun as u32);
            self.position.begun += 1;
        }
    }

    /// Whether enough elements of the value are left.
    pub(super) fn is_enough(&self, value: u32) -> bool {
        self.spare[value as usize] >= 0
    }

    /// The unconsumed puts of a value that returned, in order of invocation.
    pub(super) fn unconsumed(&self, value: u32) -> impl Iterator<Item = u32> + '_ {
        let from = self.first[value as usize];
        self.of_value[value as usize][from..].iter().copied().filter(|&put| !self.consumed[put as usize])
    }

    /// The next pending put of a value.
    pub(super) fn pending_put(&self, value: u32) -> Option<PendingPut> {
        self.all.pending_puts[value as usize].get(self.used_puts[value as usize]).copied()
    }

    /// The number of pending takes that must take effect before `take` finds the queue empty; `None` if there are too
    /// few.
    pub(super) fn pending_takes_to_empty(&self, take: u32) -> Option<u32> {
        let mut clock = self.position.clock.max(self.all.takes[take as usize].called);
        let mut pending_takes = 0;
        loop {
            // A pending take with a late invocation makes more puts certain.
            let needed = self.blockers(clock, |_| {})?;
            if needed == pending_takes {
                return Some(pending_takes);
            }
            pending_takes = needed;
            clock =
                clock.max(self.all.pending_takes[self.position.pending_takes + pending_takes as usize - 1]);
        }
    }

    /// The number of unconsumed puts that returned before `event`; `None` if there are too few pending takes to
    /// remove them.
    pub(super) fn blockers(&self, event: u32, mut each: impl FnMut(u32)) -> Option<u32> {
        let mut count = 0;
        for &put in &self.by_return[self.position.lag..] {
            if self.all.puts[put as usize].returned > event {
                break;
            }
            if !self.consumed[put as usize] {
                count += 1;
                if self.all.pending_takes.get(self.position.pending_takes + count as usize - 1)?
                    > &self.front()
                {
                    return None;
                }
                each(put);
            }
        }
        Some(count)
    }

    /// Lets pending takes remove everything that blocks elements put in after `event`. Returns false if fewer
    /// elements of some value are left than must be taken.
    pub(super) fn clear(&mut self, event: u32, pending_takes: u32) -> bool {
        self.position.clock = self
            .position
            .clock
            .max(self.all.pending_takes[self.position.pending_takes + pending_takes as usize - 1]);
        let mut blockers = Vec::with_capacity(pending_takes as usize);
        self.blockers(event, |put| blockers.push(put));
        for &put in &blockers {
            self.mark_used(self.position.pending_takes as u32);
            self.position.pending_takes += 1;
            self.consume(put);
        }
        blockers.iter().all(|&put| self.is_enough(self.all.puts[put as usize].value))
    }

    /// Consumes the next pending put of a value.
    pub(super) fn consume_pending_put(&mut self, value: u32) {
        let pending_put = self.pending_put(value).expect("the choice contained a pending put");
        self.mark_used(pending_put.number);
        self.used_puts[value as usize] += 1;
        self.spare[value as usize] -= 1;
        self.trail.push(Step::UsedPending(value));
    }

    fn mark_used(&mut self, number: u32) {
        self.position.used_pending.fingerprint ^= fingerprint::operation(u32::MAX - 1 - number);
        self.position.used_pending.bits |= 1 << (number as usize % MAX_PENDING);
        self.position.held += 1;
    }

    /// Consumes a put that returned.
    pub(super) fn consume(&mut self, put: u32) {
        let Put { index, value, .. } = self.all.puts[put as usize];
        self.consumed[put as usize] = true;
        self.spare[value as usize] -= 1;
        self.position.fingerprint ^= fingerprint::operation(index);
        self.trail.push(Step::Consumed(put));
        let same = &self.of_value[value as usize];
        let first = &mut self.first[value as usize];
        while same.get(*first).is_some_and(|&put| self.consumed[put as usize]) {
            *first += 1;
        }
        while self.by_return.get(self.position.lag).is_some_and(|&put| self.consumed[put as usize]) {
            self.position.lag += 1;
        }
    }

    /// Linearizes a take whose element is already consumed.
    pub(super) fn take(&mut self, take: u32) {
        let it = &self.all.takes[take as usize];
        self.position.clock = self.position.clock.max(it.called);
        self.position.fingerprint ^= fingerprint::operation(it.index);
        if it.returned != PENDING {
            self.position.left -= 1;
            if let Some(value) = it.value {
                self.spare[value as usize] += 1;
            }
        }
        self.position.held += 1;
        self.active.retain(|&other| other != take);
        self.trail.push(Step::Took(take));
    }

    /// Backtracks to a trail of this length.
    pub(super) fn rewind(&mut self, trail: usize, position: Position) {
        self.active.retain(|&take| (take as usize) < position.begun);
        while self.trail.len() > trail {
            match self.trail.pop() {
                Some(Step::Took(take)) => self.undo_take(take, position.begun),
                Some(Step::Consumed(put)) => {
                    let value = self.all.puts[put as usize].value as usize;
                    self.consumed[put as usize] = false;
                    self.spare[value] += 1;
                    self.first[value] = self.first[value].min(self.place[put as usize]);
                }
                Some(Step::UsedPending(value)) => {
                    self.used_puts[value as usize] -= 1;
                    self.spare[value as usize] += 1;
                }
                None => {}
            }
        }
        self.position = position;
    }

    fn undo_take(&mut self, take: u32, begun: usize) {
        let it = &self.all.takes[take as usize];
        if let Some(value) = it.value.filter(|_| it.returned != PENDING) {
            self.spare[value as usize] -= 1;
        }
        if (take as usize) < begun {
            let returned = |other: u32| self.all.takes[other as usize].returned;
            let place = self.active.partition_point(|&other| returned(other) <= it.returned);
            self.active.insert(place, take);
        }
    }
}
