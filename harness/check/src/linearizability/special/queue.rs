//! Queues with unique values, in O(n log n).
//!
//! Henzinger, Sezgin and Vafeiadis (*Aspect-Oriented Linearizability Proofs*, 2013) showed that such a history is
//! linearizable exactly if none of four patterns occurs: a value is taken that was not put in before; a value is
//! taken twice; two values are taken in the wrong order (one of them perhaps never); a take finds the queue empty
//! although some element was inside at every moment.
//!
//! A pending put counts if its value was taken, as if it returned at the end of time. For pending takes see
//! [`super::pending_takes`].

use stormglass_core::numbered::sort_by_number;

use crate::linearizability::special::Answer;
use crate::linearizability::special::pending_takes::{self, Rules};
use crate::linearizability::special::values::{NEVER, Value, Values};

pub(super) fn decide(all: &Values) -> Option<Answer> {
    pending_takes::decide(all, &Rules { disorder, deadlines })
}

/// The first return of a take that overtook an older element.
fn disorder(all: &Values) -> Option<u32> {
    let is_late = |(deadline, value): &(u32, &Value)| *deadline != NEVER && value.taken.called > *deadline;
    let deadlines = deadlines(&all.values, &all.values);
    deadlines.into_iter().zip(&all.values).filter(is_late).map(|(deadline, _)| deadline).min()
}

/// For each value of `left`, the first return of a take of a value that was put in later.
fn deadlines(taken: &[Value], left: &[Value]) -> Vec<u32> {
    let mut by_call: Vec<&Value> = taken.iter().filter(|value| value.taken.returned != NEVER).collect();
    sort_by_number(&mut by_call, |value| value.put.called.into());
    let mut by_return: Vec<usize> = (0..left.len()).collect();
    sort_by_number(&mut by_return, |&index| left[index].put.returned.into());
    let mut deadlines = vec![NEVER; left.len()];
    let mut first = NEVER;
    for index in by_return.into_iter().rev() {
        while let Some(later) = by_call.pop_if(|later| left[index].put.returned < later.put.called) {
            first = first.min(later.taken.returned);
        }
        deadlines[index] = first;
    }
    deadlines
}
