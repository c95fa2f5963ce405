//! Additional knowledge about a queue or a stack: which operations put which value in, and which take it out.
//!
//! Values are numbered. The order of the operations is decided by [`queue`](super::queue) and
//! [`stack`](super::stack).

use stormglass_core::numbered::NumberMap;

use crate::linearizability::model::{Kind, Model, QueueAccess};
use crate::linearizability::subhistory::{PENDING, Schedule, Subhistory};

/// The operations of a queue or a stack, by kind.
pub(super) struct Transfers {
    /// Queue or stack.
    pub(super) order: Order,
    /// The puts that returned, in order of invocation.
    pub(super) puts: Vec<Put>,
    /// The takes with a known result, in order of invocation.
    pub(super) takes: Vec<Take>,
    /// For each value, its pending puts, in order of invocation.
    pub(super) pending_puts: Vec<Vec<PendingPut>>,
    /// The invocations of the pending takes, in order. Each may have taken any element, or none.
    pub(super) pending_takes: Vec<u32>,
    /// The number of pending operations with an unknown result.
    pub(super) optional: usize,
}

/// Which element is taken out.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum Order {
    Queue,
    Stack,
}

/// A put that returned.
pub(super) struct Put {
    /// Its index in the subhistory.
    pub(super) index: u32,
    pub(super) value: u32,
    pub(super) called: u32,
    pub(super) returned: u32,
}

/// A pending put.
#[derive(Clone, Copy)]
pub(super) struct PendingPut {
    /// Its number among all pending operations. The pending takes come first.
    pub(super) number: u32,
    pub(super) called: u32,
}

/// A take with a known result.
pub(super) struct Take {
    /// Its index in the subhistory.
    pub(super) index: u32,
    /// The value that it took; `None` if the object was empty.
    pub(super) value: Option<u32>,
    pub(super) called: u32,
    /// [`PENDING`] if its result is known, but not whether it happened.
    pub(super) returned: u32,
}

impl Transfers {
    /// Sorts the operations of `subhistory`; `None` if the model is neither a queue nor a stack.
    pub(super) fn new<M: Model>(model: &M, subhistory: &Subhistory<'_, M>) -> Option<Transfers> {
        let (order, access) = match model.kind() {
            Kind::Queue(access) => (Order::Queue, access),
            Kind::Stack(access) => (Order::Stack, access),
            _ => return None,
        };
        Transfers::of(order, subhistory, &subhistory.classify(access))
    }

    fn of(
        order: Order,
        schedule: &Schedule,
        access: &dyn Fn(u32) -> Option<QueueAccess>,
    ) -> Option<Transfers> {
        let mut numbers: NumberMap<u32> = NumberMap::new();
        let mut all = Transfers {
            order,
            puts: Vec::new(),
            takes: Vec::new(),
            pending_puts: Vec::new(),
            pending_takes: Vec::new(),
            optional: 0,
        };
        for index in schedule.indexes() {
            let entry = schedule.entries[index as usize];
            let (called, returned) = (entry.called, entry.returned);
            let mut number = |value| {
                let next = numbers.len() as u32;
                *numbers.get_or_insert(value, next)
            };
            match access(index)? {
                QueueAccess::Puts(value) => {
                    let value = number(value);
                    if returned == PENDING {
                        all.pending_puts.resize_with(numbers.len(), Vec::new);
                        all.pending_puts[value as usize].push(PendingPut { number: 0, called });
                    } else {
                        all.puts.push(Put { index, value, called, returned });
                    }
                }
                QueueAccess::Takes(value) => {
                    let value = Some(number(value));
                    all.takes.push(Take { index, value, called, returned });
                }
                // A pending take that found nothing changes nothing, so it can be ignored.
                QueueAccess::FindsNothing if returned == PENDING => {}
                QueueAccess::FindsNothing => all.takes.push(Take { index, value: None, called, returned }),
                QueueAccess::TakesSomething if returned == PENDING => all.pending_takes.push(called),
                QueueAccess::TakesSomething => return None,
            }
        }
        all.pending_puts.resize_with(numbers.len(), Vec::new);
        all.number();
        Some(all)
    }

    fn number(&mut self) {
        let mut next = self.pending_takes.len() as u32;
        for put in self.pending_puts.iter_mut().flatten() {
            put.number = next;
            next += 1;
        }
        self.optional = next as usize;
    }

    /// The number of values.
    pub(super) fn values(&self) -> usize {
        self.pending_puts.len()
    }

    /// The first return of a take of a value that was taken more often than it was put in before.
    pub(super) fn first_unexplained_return(&self) -> Option<u32> {
        let mut put: Vec<Vec<u32>> = vec![Vec::new(); self.values()];
        let mut taken = put.clone();
        for (value, pending_puts) in self.pending_puts.iter().enumerate() {
            put[value].extend(pending_puts.iter().map(|put| put.called));
        }
        for known in &self.puts {
            put[known.value as usize].push(known.called);
        }
        for take in self.takes.iter().filter(|take| take.returned != PENDING) {
            if let Some(value) = take.value {
                taken[value as usize].push(take.returned);
            }
        }
        let stranded = |(put, taken): (&mut Vec<u32>, &mut Vec<u32>)| {
            put.sort_unstable();
            taken.sort_unstable();
            let late = |(place, returned): (usize, &u32)| {
                put.get(place).is_none_or(|called| called > returned).then_some(*returned)
            };
            taken.iter().enumerate().find_map(late)
        };
        put.iter_mut().zip(&mut taken).filter_map(stranded).min()
    }

    /// For each value, the number of puts minus the number of takes that must happen.
    pub(super) fn spare(&self) -> Vec<i64> {
        let mut spare: Vec<i64> =
            self.pending_puts.iter().map(|pending_puts| pending_puts.len() as i64).collect();
        self.puts.iter().for_each(|put| spare[put.value as usize] += 1);
        let required = self.takes.iter().filter(|take| take.returned != PENDING);
        required.filter_map(|take| take.value).for_each(|value| spare[value as usize] -= 1);
        spare
    }
}
