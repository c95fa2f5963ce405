//! Additional knowledge about a register: which operations need which value, and which write it.
//!
//! Values are numbered; the initial value is number 0. The counts answer two questions without a search:
//!
//! * A value must not be overwritten for the last time while a read of it is still to come.
//! * A write whose value is not needed any more can be linearized right before any other write, where it has no
//!   effect. So it is never a choice.

use stormglass_core::numbered::NumberMap;

use crate::linearizability::model::{Kind, Model, RegisterAccess};
use crate::linearizability::search::required_writes::{Required, RequiredWrites};
use crate::linearizability::subhistory::{Entry, PENDING, Schedule, Subhistory};

/// No value.
pub(super) const NONE: u32 = u32::MAX;

/// The values of a register: how often each is still needed and can still be written.
pub(super) struct Register {
    /// The value that each operation needs, or [`NONE`] if it is legal with any value.
    pub(super) needs: Vec<u32>,
    /// The value that each operation writes, or [`NONE`] if it changes nothing.
    pub(super) leaves: Vec<u32>,
    /// For each value, the pending operations that write it, in order of invocation.
    pub(super) pending_writers: Vec<Vec<u32>>,
    /// Counts of the operations that are not linearized yet.
    counts: Vec<Count>,
    required_writes: RequiredWrites,
    /// The number of writes that need no value.
    writes: u32,
    /// The number of operations that only need any other value than a given one. With such operations, no write is
    /// useless.
    differing: usize,
}

#[derive(Clone, Copy, Default)]
struct Count {
    /// Operations that must happen and need the value.
    must: u32,
    /// All operations that need the value.
    may: u32,
    /// Operations that write the value.
    providers: u32,
    /// Those of them that need no other value.
    writes: u32,
    /// Operations that need the value and write another one.
    swaps: u32,
}

impl Register {
    /// Counts the operations of `subhistory`; `None` if the model is not a register.
    pub(super) fn new<M: Model>(model: &M, subhistory: &Subhistory<'_, M>) -> Option<Register> {
        let Kind::Register(access) = model.kind() else { return None };
        Register::of(subhistory, &subhistory.classify(access))
    }

    fn of(schedule: &Schedule, access: &dyn Fn(u32) -> Option<RegisterAccess>) -> Option<Register> {
        let mut numbers: NumberMap<u32> = NumberMap::new();
        let mut number = |value: Option<u64>| match value {
            None => 0,
            Some(value) => {
                let next = numbers.len() as u32 + 1;
                *numbers.get_or_insert(value, next)
            }
        };
        let count = schedule.entries.len();
        let (mut needs, mut leaves) = (Vec::with_capacity(count), Vec::with_capacity(count));
        let mut differing = 0;
        for index in schedule.indexes() {
            let (need, leave) = match access(index)? {
                RegisterAccess::Reads(value) => (number(value), NONE),
                RegisterAccess::Writes(value) => (NONE, number(value)),
                RegisterAccess::Swaps(from, to) => (number(from), number(to)),
                RegisterAccess::Differs(_) => {
                    differing += 1;
                    (NONE, NONE)
                }
            };
            needs.push(need);
            leaves.push(leave);
        }
        let values = numbers.len() + 1;
        let mut register = Register {
            required_writes: RequiredWrites::new(schedule, &needs, &leaves, values),
            needs,
            leaves,
            pending_writers: vec![Vec::new(); values],
            counts: vec![Count::default(); values],
            writes: 0,
            differing,
        };
        for (index, entry) in schedule.entries.iter().enumerate() {
            register.count(index as u32, entry.returned == PENDING, |count, by| *count += by);
            let leave = register.leaves[index];
            if entry.returned == PENDING && leave != NONE {
                register.pending_writers[leave as usize].push(index as u32);
            }
        }
        Some(register)
    }

    /// The first return of an operation that needs a value that no operation can write before.
    pub(super) fn first_unexplained_return(&self, schedule: &Schedule) -> Option<u32> {
        let mut provided = vec![u32::MAX; self.counts.len()];
        provided[0] = 0;
        for (index, entry) in schedule.entries.iter().enumerate().rev() {
            if self.leaves[index] != NONE {
                let first = &mut provided[self.leaves[index] as usize];
                *first = (*first).min(entry.called);
            }
        }
        let is_stranded = |(entry, need): &(&Entry, &u32)| {
            **need != NONE && entry.returned != PENDING && provided[**need as usize] > entry.returned
        };
        schedule.entries.iter().zip(&self.needs).filter(is_stranded).map(|(entry, _)| entry.returned).min()
    }

    /// Whether too few operations are left to write or to overwrite the value as often as the operations invoked at
    /// `event` or later require.
    pub(super) fn lacks(&self, value: u32, held: u32, event: u32) -> bool {
        let Required { writes, overwrites } = self.required_writes.from(value, event);
        let count = self.counts[value as usize];
        count.providers + u32::from(value == held) < writes
            || count.swaps + self.writes - count.writes < overwrites
    }

    /// Whether this holds for any value.
    pub(super) fn lacks_any(&self, held: u32, event: u32) -> bool {
        (0..self.counts.len() as u32).any(|value| self.lacks(value, held, event))
    }

    /// Removes a linearized operation from the counts.
    pub(super) fn linearize(&mut self, index: u32, is_pending: bool) {
        self.count(index, is_pending, |count, by| *count -= by);
    }

    /// Adds it again when the search backtracks.
    pub(super) fn undo(&mut self, index: u32, is_pending: bool) {
        self.count(index, is_pending, |count, by| *count += by);
    }

    /// Whether linearizing `index` while the register holds `held` leaves an operation without the value that it
    /// needs.
    pub(super) fn makes_read_impossible(&self, index: u32, held: u32) -> bool {
        let leaves = self.leaves[index as usize];
        if leaves == NONE || leaves == held {
            return false;
        }
        let count = self.counts[held as usize];
        let itself = u32::from(self.needs[index as usize] == held);
        count.providers == 0 && count.must > itself
    }

    /// Whether no remaining operation needs `value`. All such values are equivalent.
    pub(super) fn is_useless(&self, value: u32) -> bool {
        self.differing == 0 && self.counts[value as usize].may == 0
    }

    /// Whether the operation writes a value that no remaining operation needs.
    pub(super) fn is_useless_write(&self, index: u32) -> bool {
        let (needs, leaves) = (self.needs[index as usize], self.leaves[index as usize]);
        needs == NONE && leaves != NONE && self.is_useless(leaves)
    }

    /// Whether the operation is a blind write: legal with any value.
    pub(super) fn is_write(&self, index: u32) -> bool {
        self.needs[index as usize] == NONE && self.leaves[index as usize] != NONE
    }

    fn count(&mut self, index: u32, is_pending: bool, change: impl Fn(&mut u32, u32)) {
        let (needs, leaves) = (self.needs[index as usize], self.leaves[index as usize]);
        if needs != NONE {
            let count = &mut self.counts[needs as usize];
            change(&mut count.must, u32::from(!is_pending));
            change(&mut count.may, 1);
            change(&mut count.swaps, u32::from(leaves != NONE && leaves != needs));
        }
        if leaves != NONE {
            let is_write = u32::from(needs == NONE);
            let count = &mut self.counts[leaves as usize];
            change(&mut count.providers, 1);
            change(&mut count.writes, is_write);
            change(&mut self.writes, is_write);
        }
    }
}
