//! Oracles for the weaker levels: they check every read and try all orders of commits.
//!
//! They share only the definitions of the levels with the checker.

use std::collections::BTreeMap;

use stormglass_check::isolation::generate::Value;
use stormglass_core::history::Outcome;

use super::by_hand::HistoryOf;
use super::oracle::{Respect, Try};

/// The transactions that a read must see, for the levels that [`committed`] decides.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum MustSee {
    /// None, as long as it shows a committed version: read committed.
    Nothing,
    /// Those that its transaction read from before: monotonic atomic view.
    Earlier,
    /// Those that its transaction reads from, and what it already knows about the key: read atomic.
    All,
    /// All that come before it by reads and sessions, directly or indirectly, and what it already knows: causal.
    Causes,
}

/// A read that showed a version of another transaction: the reader, the key, and the writer.
type Seen = (usize, u64, Option<usize>);

/// All such reads in order; `None` if some read alone violates the level.
fn seen(history: &HistoryOf<Option<u64>>, level: MustSee) -> Option<Vec<Seen>> {
    let operations = history.operations();
    let writes = |index: usize, wanted: u64| {
        let steps = operations[index].op.0.iter().enumerate();
        steps
            .map(|(at, &step)| (at, <Option<u64>>::parts(step)))
            .filter_map(move |(at, (key, value))| (key == wanted).then_some((at, value?)))
            .collect::<Vec<_>>()
    };
    let mut seen = Vec::new();
    for (reader, operation) in operations.iter().enumerate() {
        let Some(returned) = operation.outcome.ok() else { continue };
        let (mut known, mut returned) = (Vec::new(), returned.0.iter());
        for (at, &step) in operation.op.0.iter().enumerate() {
            let (key, written) = <Option<u64>>::parts(step);
            let shown =
                if written.is_some() { written } else { *returned.next().expect("a result of each read") };
            if written.is_none() {
                let expected = known.iter().rev().find(|(other, _)| *other == key).map(|(_, value)| *value);
                if matches!(level, MustSee::All | MustSee::Causes)
                    && expected.is_some_and(|value| value != shown)
                {
                    return None;
                }
                let find = |&writer: &usize| writes(writer, key).iter().any(|write| Some(write.1) == shown);
                match shown.map(|value| (value, (0..operations.len()).find(find))) {
                    None => seen.push((reader, key, None)),
                    Some((_, None)) => return None,
                    Some((value, Some(writer))) if writer == reader => {
                        writes(reader, key).iter().find(|write| write.0 < at && write.1 == value)?;
                    }
                    Some((value, Some(writer))) => {
                        let is_final = writes(writer, key).last().is_some_and(|write| write.1 == value);
                        if !is_final || matches!(operations[writer].outcome, Outcome::Fail(_)) {
                            return None;
                        }
                        seen.push((reader, key, Some(writer)));
                    }
                }
            }
            known.push((key, shown));
        }
    }
    Some(seen)
}

/// Whether some order of commits exists in which each read shows the last version among those it must see. Tries all
/// orders.
pub(crate) fn committed(history: &HistoryOf<Option<u64>>, level: MustSee, respect: Respect) -> bool {
    let operations = history.operations();
    let Some(reads) = seen(history, level) else { return false };
    let wrote = |index: usize, wanted: u64| {
        operations[index].op.0.iter().any(|&step| {
            let (key, value) = <Option<u64>>::parts(step);
            key == wanted && value.is_some()
        })
    };
    let counts = |index: usize| {
        operations[index].outcome.ok().is_some() || reads.iter().any(|read| read.2 == Some(index))
    };
    let all: Vec<usize> = (0..operations.len()).filter(|&index| counts(index)).collect();
    let respected = Try { operations, respect };
    let mut before: Vec<Vec<bool>> = (0..operations.len())
        .map(|one| {
            let reads_from = |other| reads.iter().any(|read| read.0 == other && read.2 == Some(one));
            let is_before = |other| reads_from(other) || respected.before(one, other);
            (0..operations.len()).map(|other| counts(one) && counts(other) && is_before(other)).collect()
        })
        .collect();
    if level == MustSee::Causes {
        for &via in &all {
            for &from in &all {
                for &to in &all {
                    before[from][to] |= before[from][via] && before[via][to];
                }
            }
        }
    }
    // In each pair, the first must commit before the second.
    let mut orders: Vec<(usize, usize)> = Vec::new();
    for (read, &(reader, key, from)) in reads.iter().enumerate() {
        for &seen in all.iter().filter(|&&seen| seen != reader && Some(seen) != from && wrote(seen, key)) {
            let must = match level {
                MustSee::Nothing => false,
                MustSee::Earlier => {
                    reads[..read].iter().any(|other| other.0 == reader && other.2 == Some(seen))
                }
                MustSee::All => reads.iter().any(|other| other.0 == reader && other.2 == Some(seen)),
                MustSee::Causes => before[seen][reader],
            };
            match from {
                Some(from) if must => orders.push((seen, from)),
                None if must => return false,
                _ => {}
            }
        }
    }
    for &one in &all {
        orders.extend(all.iter().filter(|&&other| before[one][other]).map(|&other| (one, other)));
    }
    linear(&all, &orders)
}

/// Whether some order of `left` respects all pairs. Tries every possible first element.
fn linear(left: &[usize], orders: &[(usize, usize)]) -> bool {
    left.is_empty()
        || left.iter().any(|&first| {
            let is_free = !orders.iter().any(|&(one, other)| other == first && left.contains(&one));
            let rest: Vec<usize> = left.iter().copied().filter(|&other| other != first).collect();
            is_free && linear(&rest, orders)
        })
}

/// Whether two transactions replaced the same version of a key, which both had read last.
pub(crate) fn loses_update(history: &HistoryOf<Option<u64>>) -> bool {
    let mut replaced: Vec<(usize, u64, Option<u64>)> = Vec::new();
    for (index, operation) in history.operations().iter().enumerate() {
        let Some(returned) = operation.outcome.ok() else { continue };
        let mut returned = returned.0.iter();
        let (mut last, mut own) = (Vec::new(), Vec::new());
        for &step in &operation.op.0 {
            match <Option<u64>>::parts(step) {
                (key, Some(value)) => {
                    own.push((key, Some(value)));
                    let base = last.iter().rev().find(|(other, _)| *other == key);
                    replaced.extend(base.map(|&(key, value)| (index, key, value)));
                }
                (key, None) => {
                    let shown = *returned.next().expect("a result of each read");
                    if !own.contains(&(key, shown)) {
                        last.push((key, shown));
                    }
                }
            }
        }
    }
    replaced
        .iter()
        .any(|one| replaced.iter().any(|other| one.0 != other.0 && (one.1, one.2) == (other.1, other.2)))
}

/// Whether lists are read committed. That is: in some order of the transactions that respects `respect`, every read
/// shows a prefix of the appends, up to the last append of an earlier transaction, or of its own transaction so far.
pub(crate) fn lists_committed(history: &HistoryOf<Vec<u64>>, respect: Respect) -> bool {
    let all = Try { operations: history.operations(), respect };
    let (must, may) = (all.must(), all.may());
    (0..1 << may.len()).any(|chosen: usize| {
        let chosen =
            may.iter().enumerate().filter(|(bit, _)| chosen & (1 << bit) != 0).map(|(_, &index)| index);
        let left: Vec<usize> = must.iter().copied().chain(chosen).collect();
        some_order(&all, &mut Vec::new(), &left)
    })
}

fn some_order(all: &Try<'_, Vec<u64>>, order: &mut Vec<usize>, left: &[usize]) -> bool {
    if left.is_empty() {
        return (0..order.len()).all(|place| shows_committed(all, order, place));
    }
    left.iter().any(|&next| {
        let rest: Vec<usize> = left.iter().copied().filter(|&other| other != next).collect();
        order.push(next);
        let found = !rest.iter().any(|&other| all.before(other, next)) && some_order(all, order, &rest);
        order.pop();
        found
    })
}

/// Whether all reads of the transaction at this place of the order are allowed.
fn shows_committed(all: &Try<'_, Vec<u64>>, order: &[usize], place: usize) -> bool {
    // Each append to a key: the place of its transaction, the step, and the value.
    let appends = |wanted: u64| -> Vec<(usize, usize, u64)> {
        let of = |(place, &index): (usize, &usize)| {
            let steps = all.operations[index].op.0.iter().enumerate();
            steps
                .map(|(at, &step)| (at, <Vec<u64>>::parts(step)))
                .filter_map(|(at, (key, value))| (key == wanted).then_some((place, at, value?)))
                .collect::<Vec<_>>()
        };
        order.iter().enumerate().flat_map(of).collect()
    };
    let operation = &all.operations[order[place]];
    let Some(returned) = operation.outcome.ok() else { return true };
    let mut returned = returned.0.iter();
    operation.op.0.iter().enumerate().all(|(now, &step)| {
        let (key, None) = <Vec<u64>>::parts(step) else { return true };
        let (shown, appends) = (returned.next().expect("a result of each read"), appends(key));
        let is_beginning = shown.len() <= appends.len()
            && shown.iter().zip(&appends).all(|(value, append)| *value == append.2);
        is_beginning
            && appends[..shown.len()]
                .iter()
                .all(|append| append.0 < place || append.0 == place && append.1 < now)
            && shown.len().checked_sub(1).is_none_or(|last| {
                let next = appends.get(last + 1);
                appends[last].0 == place || next.is_none_or(|next| next.0 != appends[last].0)
            })
    })
}

/// Whether a read does not show the writes that its own transaction made before it.
pub(crate) fn misses_own_write<V: Value>(history: &HistoryOf<V>, shows: impl Fn(&V, &[u64]) -> bool) -> bool {
    history.operations().iter().any(|operation| {
        let Some(returned) = operation.outcome.ok() else { return false };
        let (mut returned, mut own) = (returned.0.iter(), BTreeMap::<u64, Vec<u64>>::new());
        operation.op.0.iter().any(|&step| match V::parts(step) {
            (key, Some(value)) => {
                own.entry(key).or_default().push(value);
                false
            }
            (key, None) => returned.next().zip(own.get(&key)).is_some_and(|(read, own)| !shows(read, own)),
        })
    })
}
