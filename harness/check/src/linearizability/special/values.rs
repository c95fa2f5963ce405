//! The operations of a queue or a stack, grouped by value.

use stormglass_core::numbered::NumberMap;

use crate::linearizability::model::QueueAccess;
use crate::linearizability::subhistory::Schedule;

/// The events of an operation's invocation and return. [`NEVER`] means that it did not return.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) struct Span {
    pub(super) called: u32,
    pub(super) returned: u32,
}

/// Greater than every event.
pub(super) const NEVER: u32 = u32::MAX;

/// One value: when it was put in, and when it was taken.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) struct Value {
    pub(super) put: Span,
    pub(super) taken: Span,
}

/// All operations of a queue or a stack.
pub(super) struct Values {
    /// All values, except those of pending puts that were not taken.
    pub(super) values: Vec<Value>,
    /// The takes that found the object empty.
    pub(super) empty_takes: Vec<Span>,
    /// The number of events.
    pub(super) events: u32,
    /// The first return of a take of a value that was not put in before, or that was taken twice.
    impossible_take: Option<u32>,
    /// The invocations of the pending takes, in order. Each may have taken any value at any later time, or none.
    pub(super) pending_takes: Vec<u32>,
}

impl Values {
    /// Groups the operations by value; `None` if a value is put in twice.
    pub(super) fn new(schedule: &Schedule, access: &dyn Fn(u32) -> Option<QueueAccess>) -> Option<Values> {
        const NONE: Span = Span { called: NEVER, returned: NEVER };
        let mut found: NumberMap<Value> = NumberMap::new();
        let events = schedule.events.len() as u32;
        let mut all = Values {
            values: Vec::new(),
            empty_takes: Vec::new(),
            events,
            impossible_take: None,
            pending_takes: Vec::new(),
        };
        for index in schedule.indexes() {
            let entry = schedule.entries[index as usize];
            let span = Span { called: entry.called, returned: entry.returned };
            match access(index)? {
                QueueAccess::Puts(value) => {
                    let value = found.get_or_insert(value, Value { put: NONE, taken: NONE });
                    if value.put != NONE {
                        return None;
                    }
                    value.put = span;
                }
                QueueAccess::Takes(value) => {
                    let value = found.get_or_insert(value, Value { put: NONE, taken: NONE });
                    if value.taken.returned != NEVER && span.returned != NEVER {
                        all.record_impossible_take(span.returned.max(value.taken.returned));
                    }
                    // A pending take need not have happened.
                    if value.taken.returned == NEVER && (value.taken == NONE || span.returned != NEVER) {
                        value.taken = span;
                    }
                }
                QueueAccess::FindsNothing if schedule.is_pending(index) => {}
                QueueAccess::FindsNothing => all.empty_takes.push(span),
                QueueAccess::TakesSomething => all.pending_takes.push(span.called),
            }
        }
        for (_, &value) in found.iter() {
            let taken = if value.put == NONE && value.taken.returned == NEVER { NONE } else { value.taken };
            if taken.returned < value.put.called {
                all.record_impossible_take(taken.returned);
            }
            if value.put.returned != NEVER || taken.returned != NEVER {
                all.values.push(Value { taken, ..value });
            }
        }
        Some(all)
    }

    /// The first return of a take of a value that was not put in before, or that was taken twice.
    pub(super) fn impossible_take(&self) -> Option<u32> {
        self.impossible_take
    }

    fn record_impossible_take(&mut self, event: u32) {
        self.impossible_take = Some(self.impossible_take.map_or(event, |first| first.min(event)));
    }

    /// The same object with other values and without pending takes.
    pub(super) fn with(&self, values: Vec<Value>) -> Values {
        Values { values, empty_takes: self.empty_takes.clone(), pending_takes: Vec::new(), ..*self }
    }
}

/// The intervals in which some value was certainly inside: from the return of its put to the invocation of its take.
/// Overlapping intervals are merged.
pub(super) struct OccupiedIntervals {
    /// Beginnings and ends, sorted.
    stretches: Vec<(u32, u32)>,
}

impl OccupiedIntervals {
    pub(super) fn new(values: &[Value]) -> OccupiedIntervals {
        let inside = |value: &Value| (value.put.returned, value.taken.called);
        let mut sorted: Vec<(u32, u32)> = values.iter().map(inside).filter(|(from, to)| from < to).collect();
        sorted.sort_unstable();
        let mut stretches: Vec<(u32, u32)> = Vec::new();
        for (from, to) in sorted {
            match stretches.last_mut() {
                Some((_, end)) if from < *end => *end = to.max(*end),
                _ => stretches.push((from, to)),
            }
        }
        OccupiedIntervals { stretches }
    }

    /// Whether the object was certainly not empty during the whole operation.
    pub(super) fn covers(&self, span: &Span) -> bool {
        let after = self.stretches.partition_point(|&(from, _)| from < span.called);
        after > 0 && span.returned < self.stretches[after - 1].1
    }
}
