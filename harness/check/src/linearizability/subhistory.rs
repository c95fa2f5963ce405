//! The subhistory of one key, as arrays: its operations, and their invocations and returns in real-time order.

use std::ops::{Deref, DerefMut};

use stormglass_core::history::OperationId;

use crate::linearizability::model::{Effect, Model, OperationOf};

/// The return event of a pending operation.
pub(crate) const PENDING: u32 = u32::MAX;

/// One operation of a subhistory.
#[derive(Clone, Copy)]
pub(crate) struct Entry {
    /// Its index in the whole history.
    id: u32,
    /// Whether its result must be explained.
    has_result: bool,
    /// The event of its invocation.
    pub(crate) called: u32,
    /// The event of its return, or [`PENDING`]: then it may take effect at any time, or never.
    pub(crate) returned: u32,
}

/// An invocation or a return of an operation, by the operation's index in the subhistory.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) struct Event(u32);

impl Event {
    /// No event.
    pub(crate) const NONE: Event = Event(u32::MAX);

    pub(crate) fn call(index: u32) -> Event {
        Event(index << 1)
    }

    pub(crate) fn ret(index: u32) -> Event {
        Event(index << 1 | 1)
    }

    #[inline]
    pub(crate) fn index(self) -> u32 {
        self.0 >> 1
    }

    #[inline]
    pub(crate) fn is_return(self) -> bool {
        self.0 & 1 == 1
    }
}

/// When the operations of a subhistory were invoked and returned. Code that needs no more is compiled once for all
/// models.
#[derive(Default)]
pub(crate) struct Schedule {
    /// The operations in order of invocation.
    pub(crate) entries: Vec<Entry>,
    /// Their invocations and returns in real-time order.
    pub(crate) events: Vec<Event>,
    /// The number of operations that returned.
    pub(crate) returns: usize,
}

impl Schedule {
    /// Adds an invocation and returns its index in the subhistory.
    pub(crate) fn call(&mut self, id: usize, has_result: bool) -> u32 {
        let index = self.entries.len() as u32;
        self.entries.push(Entry {
            id: id as u32,
            has_result,
            called: self.events.len() as u32,
            returned: PENDING,
        });
        self.events.push(Event::call(index));
        index
    }

    /// Adds the return of an operation.
    pub(crate) fn ret(&mut self, index: u32) {
        self.entries[index as usize].returned = self.events.len() as u32;
        self.events.push(Event::ret(index));
        self.returns += 1;
    }

    /// The index of an operation of the whole history, if it is in this subhistory.
    pub(crate) fn find(&self, id: OperationId) -> Option<u32> {
        let place = self.entries.binary_search_by_key(&id.0, |entry| entry.id as usize);
        place.ok().map(|place| place as u32)
    }

    /// Whether the operation is pending.
    #[inline]
    pub(crate) fn is_pending(&self, index: u32) -> bool {
        self.entries[index as usize].returned == PENDING
    }

    /// The indexes of all operations.
    pub(crate) fn indexes(&self) -> std::ops::Range<u32> {
        0..self.entries.len() as u32
    }

    /// The id of an operation in the whole history.
    pub(crate) fn id(&self, index: u32) -> OperationId {
        OperationId(self.entries[index as usize].id as usize)
    }
}

/// The subhistory of one key.
pub(crate) struct Subhistory<'a, M: Model> {
    /// The key.
    pub(crate) key: M::Key,
    schedule: Schedule,
    /// The whole history.
    operations: &'a [OperationOf<M>],
}

impl<M: Model> Deref for Subhistory<'_, M> {
    type Target = Schedule;

    #[inline]
    fn deref(&self) -> &Schedule {
        &self.schedule
    }
}

impl<M: Model> DerefMut for Subhistory<'_, M> {
    #[inline]
    fn deref_mut(&mut self) -> &mut Schedule {
        &mut self.schedule
    }
}

impl<'a, M: Model> Subhistory<'a, M> {
    pub(crate) fn new(key: M::Key, operations: &'a [OperationOf<M>]) -> Self {
        Subhistory { key, schedule: Schedule::default(), operations }
    }

    /// An operation as recorded in the history.
    pub(crate) fn operation(&self, index: u32) -> &'a OperationOf<M> {
        &self.operations[self.entries[index as usize].id as usize]
    }

    /// The invoked operation.
    #[inline]
    pub(crate) fn op(&self, index: u32) -> &'a M::Op {
        &self.operation(index).op
    }

    /// Its result, if it is known and must be explained.
    #[inline]
    pub(crate) fn result(&self, index: u32) -> Option<&'a M::Ret> {
        self.operation(index).outcome.ok().filter(|_| self.entries[index as usize].has_result)
    }

    /// Classifies operations by their index.
    pub(crate) fn classify<T>(
        &self,
        access: fn(&'a M::Op, Option<&'a M::Ret>) -> Option<T>,
    ) -> impl Fn(u32) -> Option<T> {
        move |index| access(self.op(index), self.result(index))
    }

    /// The state after the operation, if the operation is legal in `state`.
    #[inline]
    pub(crate) fn step(&self, model: &M, state: &M::State, index: u32) -> Option<M::State> {
        model.step(state, self.op(index), self.result(index))
    }

    /// Whether an operation never changes the state.
    pub(crate) fn is_read_only(&self, model: &M, index: u32) -> bool {
        model.effect(self.op(index), self.result(index)) == Effect::ReadOnly
    }

    /// Whether an operation is legal in every state and overwrites it completely.
    pub(crate) fn overwrites(&self, model: &M, index: u32) -> bool {
        model.effect(self.op(index), self.result(index)) == Effect::Overwrites
    }

    /// The rank of an event in the whole history.
    pub(crate) fn rank(&self, event: u32) -> u64 {
        let event = self.events[event as usize];
        let operation = self.operation(event.index());
        match operation.completed {
            Some(completed) if event.is_return() => completed.rank,
            _ => operation.invoked.rank,
        }
    }

    /// The subhistory up to and including the event `until`, in which only operations with `has_result` keep their
    /// outcome.
    ///
    /// All other operations become pending: their result, their return and whether they happened are unknown. A legal
    /// subhistory stays legal. Pending operations are dropped if they are read-only or `useless`.
    pub(crate) fn forgetting(
        &self,
        model: &M,
        until: u32,
        has_result: &dyn Fn(u32) -> bool,
        useless: &dyn Fn(&M::Op) -> bool,
    ) -> Subhistory<'a, M> {
        let mut subhistory = Subhistory::new(self.key.clone(), self.operations);
        let mut place = vec![PENDING; self.entries.len()];
        for &event in &self.events[..=until as usize] {
            let index = event.index();
            let entry = &self.entries[index as usize];
            let has_result = entry.has_result && has_result(index);
            if event.is_return() {
                if has_result {
                    subhistory.ret(place[index as usize]);
                }
                continue;
            }
            let is_kept = has_result && entry.returned <= until || {
                let result = self.result(index).filter(|_| has_result);
                model.effect(self.op(index), result) != Effect::ReadOnly
                    && (result.is_some() || !useless(self.op(index)))
            };
            if is_kept {
                place[index as usize] = subhistory.call(entry.id as usize, has_result);
            }
        }
        subhistory
    }
}
