//! Lists and sets that only grow, with unique values, in almost linear time.
//!
//! The reads fix the order. For a list, each read must be a prefix of the longest read. For a set, each read must
//! contain the one before it. Then all reads and all adds that were seen form a sequence of *blocks*, and adds that
//! were never seen come last. Inside a block the order is free. So there is a legal order exactly if no operation of
//! a later block returned before an operation of an earlier block was invoked.

use std::collections::BTreeMap;

use stormglass_core::numbered::sort_by_number;

use crate::linearizability::model::ListAccess;
use crate::linearizability::special::Answer;
use crate::linearizability::subhistory::Schedule;

/// The function that classifies an operation.
type Classify<'c, 'a> = &'c dyn Fn(u32) -> Option<ListAccess<'a>>;

/// The adds by value, and the reads with their results.
struct Grown<'a> {
    adds: BTreeMap<u64, u32>,
    reads: Vec<(&'a [u64], u32)>,
}

impl<'a> Grown<'a> {
    /// Sorts the operations; `None` if a value is added twice.
    fn new(schedule: &Schedule, access: Classify<'_, 'a>) -> Option<Grown<'a>> {
        let mut grown = Grown { adds: BTreeMap::new(), reads: Vec::new() };
        for index in schedule.indexes() {
            match access(index)? {
                ListAccess::Adds(value) => {
                    if grown.adds.insert(value, index).is_some() {
                        return None;
                    }
                }
                ListAccess::Reads(values) if !schedule.is_pending(index) => {
                    grown.reads.push((values, index));
                }
                ListAccess::Reads(_) => {}
            }
        }
        sort_by_number(&mut grown.reads, |(values, _)| values.len() as u64);
        Some(grown)
    }
}

/// Whether a growing list has a legal order.
pub(super) fn list(schedule: &Schedule, access: Classify<'_, '_>) -> Option<Answer> {
    let Grown { mut adds, reads } = Grown::new(schedule, access)?;
    let longest = reads.last().map_or(&[][..], |(values, _)| values);
    let mut blocks = Blocks::new(schedule);
    let mut seen = 0;
    for (values, index) in reads {
        if values != &longest[..values.len()] {
            return Some(Answer::Illegal(u32::MAX));
        }
        for value in &longest[seen..values.len()] {
            let Some(add) = adds.remove(value) else { return Some(Answer::Illegal(u32::MAX)) };
            blocks.close();
            blocks.put(add);
            blocks.close();
        }
        seen = values.len();
        blocks.put(index);
    }
    Some(blocks.finish(adds))
}

/// Whether a growing set has a legal order.
pub(super) fn set(schedule: &Schedule, access: Classify<'_, '_>) -> Option<Answer> {
    let Grown { mut adds, reads } = Grown::new(schedule, access)?;
    let mut blocks = Blocks::new(schedule);
    // Every value that was seen, with the last read that saw it.
    let mut seen: BTreeMap<u64, u32> = BTreeMap::new();
    for (values, index) in reads {
        let (before, mut again) = (seen.len(), 0);
        let mut fresh: Vec<u32> = Vec::new();
        for &value in values {
            match seen.insert(value, index) {
                Some(last) if last == index => return Some(Answer::Illegal(u32::MAX)),
                Some(_) => again += 1,
                None => match adds.remove(&value) {
                    Some(add) => fresh.push(add),
                    None => return Some(Answer::Illegal(u32::MAX)),
                },
            }
        }
        if again < before {
            return Some(Answer::Illegal(u32::MAX));
        }
        if !fresh.is_empty() {
            blocks.close();
            fresh.into_iter().for_each(|add| blocks.put(add));
            blocks.close();
        }
        blocks.put(index);
    }
    Some(blocks.finish(adds))
}

/// A sequence of blocks of operations.
struct Blocks<'p> {
    schedule: &'p Schedule,
    /// The latest invocation in earlier blocks.
    before: u32,
    /// The latest invocation in all blocks.
    latest: u32,
    holds: bool,
}

impl<'p> Blocks<'p> {
    fn new(schedule: &'p Schedule) -> Self {
        Blocks { schedule, before: 0, latest: 0, holds: true }
    }

    /// Adds an operation to the current block.
    fn put(&mut self, index: u32) {
        let entry = &self.schedule.entries[index as usize];
        self.holds &= self.before <= entry.returned;
        self.latest = self.latest.max(entry.called);
    }

    /// Starts the next block.
    fn close(&mut self) {
        self.before = self.latest;
    }

    /// Adds a last block with the values that were never seen, and returns whether all blocks respect real time.
    fn finish(mut self, unseen: BTreeMap<u64, u32>) -> Answer {
        self.close();
        unseen
            .into_values()
            .filter(|&index| !self.schedule.is_pending(index))
            .for_each(|index| self.put(index));
        Answer::legal_if(self.holds)
    }
}
