//! Counters whose adds all have the same amount, in O(n log n).
//!
//! A read of `v` times the amount comes after the `v`-th add and before the next one. So the `k`-th add happens in a
//! *slot* of time: after the last invocation of the reads that saw fewer adds, and before the first return of the
//! reads that saw `k` or more. The beginnings and the ends of the slots are both in order, so the slots that overlap
//! an add are neighbours. There is a legal order exactly if every slot up to the highest read gets its own add, and
//! every other add that returned did so after all those slots began. Each slot in order gets the add with the
//! earliest deadline. If two adds end up in the wrong order, they can be swapped, because both slots overlap both
//! adds.
//!
//! With different amounts the problem is NP-complete (a subset sum), and the general search handles it.

use std::cmp::Reverse;
use std::collections::BinaryHeap;

use crate::linearizability::model::CounterAccess;
use crate::linearizability::special::Answer;
use crate::linearizability::subhistory::{PENDING, Schedule};

/// Sums of larger amounts might overflow.
const MAX_AMOUNT: u64 = (i64::MAX >> 32) as u64;

/// The events of an invocation and a return.
type Span = (u32, u32);

/// The operations of a counter.
struct Counted {
    adds: Vec<Span>,
    /// The number of adds that each read saw.
    reads: Vec<(usize, Span)>,
}

/// The intervals in which the first add, the second add and so on happen. The last interval is for adds that no read
/// saw.
struct Slots {
    begins: Vec<u32>,
    ends: Vec<u32>,
}

/// Whether a counter has a legal order.
pub(super) fn decide(schedule: &Schedule, access: &dyn Fn(u32) -> Option<CounterAccess>) -> Option<Answer> {
    let Some(counted) = count(schedule, access)? else { return Some(Answer::Illegal(u32::MAX)) };
    let slots = Slots::new(&counted.reads);
    Some(Answer::legal_if(slots.are_open() && slots.fit(&counted.adds)))
}

/// Sorts the operations. Returns `None` if amounts differ, and `Some(None)` if no number of adds explains some read.
fn count(schedule: &Schedule, access: &dyn Fn(u32) -> Option<CounterAccess>) -> Option<Option<Counted>> {
    let mut amount = None;
    let mut counted = Counted { adds: Vec::new(), reads: Vec::new() };
    let mut sums: Vec<(i64, Span)> = Vec::new();
    for index in schedule.indexes() {
        let entry = &schedule.entries[index as usize];
        let span = (entry.called, entry.returned);
        match access(index)? {
            CounterAccess::Adds(0) => {}
            CounterAccess::Adds(by) if *amount.get_or_insert(by) != by || by.unsigned_abs() > MAX_AMOUNT => {
                return None;
            }
            CounterAccess::Adds(_) => counted.adds.push(span),
            CounterAccess::Reads(sum) if span.1 != PENDING => sums.push((sum, span)),
            CounterAccess::Reads(_) => {}
        }
    }
    let amount = amount.unwrap_or(1);
    for (sum, span) in sums {
        let times = usize::try_from(sum / amount).ok().filter(|times| *times <= counted.adds.len());
        let Some(times) = times.filter(|_| sum % amount == 0) else { return Some(None) };
        counted.reads.push((times, span));
    }
    Some(Some(counted))
}

impl Slots {
    fn new(reads: &[(usize, Span)]) -> Slots {
        let highest = reads.iter().map(|read| read.0).max().unwrap_or(0);
        let mut begins = vec![0; highest + 1];
        let mut ends = vec![PENDING; highest + 1];
        for &(times, (called, returned)) in reads {
            // The read comes before the next add, and after the last add that it saw.
            begins[times] = called.max(begins[times]);
            if let Some(last) = times.checked_sub(1) {
                ends[last] = returned.min(ends[last]);
            }
        }
        for place in 1..=highest {
            begins[place] = begins[place].max(begins[place - 1]);
            ends[highest - place] = ends[highest - place].min(ends[highest - place + 1]);
        }
        Slots { begins, ends }
    }

    /// Whether every slot begins before it ends.
    fn are_open(&self) -> bool {
        self.begins.iter().zip(&self.ends).all(|(begin, end)| begin < end)
    }

    /// Whether every slot except the last gets an add, and every add that returned gets a slot.
    fn fit(&self, adds: &[Span]) -> bool {
        let last = self.begins.len() - 1;
        // The first slot that ends after the add was invoked, and the first one that begins after it returned.
        let mut adds: Vec<(usize, usize)> = adds
            .iter()
            .map(|&(called, returned)| {
                let first = self.ends.partition_point(|&end| end <= called);
                let after = self.begins.partition_point(|&begin| begin < returned);
                (first, if returned == PENDING { usize::MAX } else { after })
            })
            .collect();
        adds.sort_unstable();
        let mut adds = adds.into_iter().peekable();
        let mut waiting: BinaryHeap<Reverse<usize>> = BinaryHeap::new();
        for slot in 0..last {
            while let Some((_, after)) = adds.next_if(|add| add.0 <= slot) {
                waiting.push(Reverse(after));
            }
            if waiting.pop().is_none_or(|Reverse(after)| after <= slot) {
                return false;
            }
        }
        adds.map(|add| add.1).chain(waiting.into_iter().map(|waiting| waiting.0)).all(|after| after > last)
    }
}
