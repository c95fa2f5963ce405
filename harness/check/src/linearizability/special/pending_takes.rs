//! Pending takes: which value did each of them remove?
//!
//! A pending take may have removed any value that no other take returned, at any time after its invocation. Some
//! values must have been removed before a *deadline*: the first return after which the value cannot be inside any
//! more. Such a value needs a pending take that was invoked before the deadline. Pending takes differ only in their
//! invocation, and an earlier invocation is never worse, so they are assigned in order of the deadlines.
//!
//! Takes that found the object empty need a moment at which everything put in before is removed. This moment is a
//! choice. The algorithm tries the last possible moments, then the first ones. So it cannot decide some histories.

use stormglass_core::numbered::sort_by_number;

use crate::linearizability::special::Answer;
use crate::linearizability::special::values::{NEVER, OccupiedIntervals, Span, Value, Values};

/// The ordering rules of a kind of object.
pub(super) struct Rules {
    /// The first violation of the order, if all values are taken as recorded.
    pub(super) disorder: fn(&Values) -> Option<u32>,
    /// For each value of the second list, which no take returned, its deadline: the first return after which it
    /// cannot be inside because of a value of the first list.
    pub(super) deadlines: fn(&[Value], &[Value]) -> Vec<u32>,
}

/// Decides `all`; `None` if the algorithm cannot decide it.
pub(super) fn decide(all: &Values, rules: &Rules) -> Option<Answer> {
    if let Some(impossible_take) = all.impossible_take() {
        return Some(Answer::Illegal(impossible_take));
    }
    let broken = |all: &Values| {
        let occupied = OccupiedIntervals::new(&all.values);
        let wrong = all.empty_takes.iter().filter(|empty_take| occupied.covers(empty_take));
        wrong.map(|empty_take| empty_take.returned).chain((rules.disorder)(all)).min()
    };
    let as_recorded = broken(all);
    if all.pending_takes.is_empty() || as_recorded.is_none() {
        return Some(Answer::unless_broken(as_recorded));
    }
    // A value that was not certainly taken may be removed by a pending take, even if a take that did not return names
    // it.
    let (mut taken, left): (Vec<Value>, Vec<Value>) =
        all.values.iter().partition(|value| value.taken.returned != NEVER);
    let deadlines = (rules.deadlines)(&taken, &left);
    let without_left = all.with(taken.clone());
    let empty = EmptyMoments::new(all, &taken, &left);
    let too_few = give(&all.pending_takes, &left, &deadlines).err();
    if let Some(at) =
        too_few.into_iter().chain(broken(&without_left)).chain(empty.misses(&all.empty_takes)).min()
    {
        return Some(Answer::Illegal(at));
    }
    let known = taken.len();
    for moments in [empty.last_ones(&all.empty_takes), empty.first_ones(&all.empty_takes)] {
        let sooner = |(value, deadline): (&Value, &u32)| {
            let next = moments.partition_point(|&moment| moment < value.put.returned);
            moments.get(next).map_or(*deadline, |moment| *deadline.min(&(moment + 1)))
        };
        let deadlines: Vec<u32> = left.iter().zip(&deadlines).map(sooner).collect();
        let Ok(given) = give(&all.pending_takes, &left, &deadlines) else { continue };
        taken.truncate(known);
        taken.extend(left.iter().zip(given).map(|(value, called)| {
            let taken = called.map_or(value.taken, |called| Span { called, returned: NEVER });
            Value { taken, ..*value }
        }));
        if broken(&all.with(taken.clone())).is_none() {
            return Some(Answer::Legal);
        }
    }
    None
}

/// Assigns a pending take to each value that has a deadline and no early take of its own. If there are not enough
/// early ones, returns the deadline that is missed.
fn give(pending_takes: &[u32], left: &[Value], deadlines: &[u32]) -> Result<Vec<Option<u32>>, u32> {
    let mut given = vec![None; deadlines.len()];
    let needs_one =
        |&index: &usize| deadlines[index] != NEVER && left[index].taken.called >= deadlines[index];
    let mut urgent: Vec<usize> = (0..deadlines.len()).filter(needs_one).collect();
    sort_by_number(&mut urgent, |&index| deadlines[index].into());
    for (index, called) in urgent.iter().zip(pending_takes.iter().copied().chain(std::iter::repeat(NEVER))) {
        if called >= deadlines[*index] {
            return Err(deadlines[*index]);
        }
        given[*index] = Some(called);
    }
    Ok(given)
}

/// The moments at which everything may have been taken out, each right after an event.
struct EmptyMoments {
    /// For each event, the number of such moments before it.
    before: Vec<u32>,
    /// The moments.
    moments: Vec<u32>,
}

impl EmptyMoments {
    fn new(all: &Values, taken: &[Value], left: &[Value]) -> EmptyMoments {
        let events = all.events as usize;
        // The change of the number of elements after each event: certain ones, and those that may have been removed.
        let mut change = vec![(0, 0); events + 1];
        for value in taken.iter().filter(|value| value.put.returned < value.taken.called) {
            change[value.put.returned as usize].0 += 1;
            change[value.taken.called as usize].0 -= 1;
        }
        for value in left.iter().filter(|value| value.put.returned < value.taken.called) {
            change[value.put.returned as usize].1 += 1;
            change[value.taken.called.min(all.events) as usize].1 -= 1;
        }
        all.pending_takes.iter().for_each(|&called| change[called as usize].1 -= 1);
        let mut empty = EmptyMoments { before: vec![0], moments: Vec::new() };
        let mut inside = (0, 0);
        for (event, change) in change[..events].iter().enumerate() {
            inside = (inside.0 + change.0, inside.1 + change.1);
            if inside.0 == 0 && inside.1 <= 0 {
                empty.moments.push(event as u32);
            }
            empty.before.push(empty.moments.len() as u32);
        }
        empty
    }

    /// The moments within an operation.
    fn during(&self, span: &Span) -> &[u32] {
        &self.moments
            [self.before[span.called as usize] as usize..self.before[span.returned as usize] as usize]
    }

    /// The first return of an operation without such a moment.
    fn misses(&self, empty_takes: &[Span]) -> Option<u32> {
        let without = empty_takes.iter().filter(|empty_take| self.during(empty_take).is_empty());
        without.map(|empty_take| empty_take.returned).min()
    }

    /// The first moment of each operation.
    fn first_ones(&self, empty_takes: &[Span]) -> Vec<u32> {
        let mut moments: Vec<u32> =
            empty_takes.iter().filter_map(|empty_take| self.during(empty_take).first().copied()).collect();
        moments.sort_unstable();
        moments
    }

    /// As few moments as possible, each as late as possible, so that every operation contains one.
    fn last_ones(&self, empty_takes: &[Span]) -> Vec<u32> {
        let mut by_return = empty_takes.to_vec();
        sort_by_number(&mut by_return, |empty_take| empty_take.returned.into());
        let mut moments: Vec<u32> = Vec::new();
        for empty_take in by_return {
            if moments.last().is_none_or(|&last| last < empty_take.called) {
                moments.extend(self.during(&empty_take).last());
            }
        }
        moments
    }
}
