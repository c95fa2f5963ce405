//! Registers with unique written values: linearizability in linear time, without a search.
//!
//! If every value is written at most once, each read tells which write it read from. A value's *cluster* is its write
//! and its reads. All operations of a cluster come before all operations of another one if some operation of the
//! first returned before some operation of the second was invoked. Let `f` be the first return and `s` the last
//! invocation of a cluster. Then
//!
//! > a register history with unique values is linearizable exactly if every value read is written, no read returns
//! > before the write is invoked, and no two clusters have `f₁ < s₂` and `f₂ < s₁`
//!
//! (Gibbons and Korach, *Testing Shared Memories*, 1997, section 4. The interval between `f` and `s` is the cluster's
//! *zone*: forward if `f < s`, else backward. Two forward zones must not overlap, and no backward zone may be inside
//! a forward one.) The initial value is a cluster whose write returned before everything else. A pending write counts
//! if its value was read.
//!
//! The ends of zones are events, and every event belongs to one operation. So the zones need no sorting: each is
//! stored at the position of its event.

pub(crate) mod breaks;
mod clusters;
mod conflicts;
mod keys;

use std::hash::Hash;

use stormglass_core::history::History;

use crate::linearizability::model::{Effect, Kind, Model, RegisterAccess};
use crate::linearizability::split::{self, Moments};
use clusters::{Clusters, NEVER};
pub(crate) use keys::Keys;

/// The result for one key.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum Answer {
    Legal,
    Illegal,
    /// Values repeat, or there are operations other than reads and writes.
    NotApplicable,
}

/// The result for a key and its number of operations.
#[derive(Clone, Copy)]
pub(crate) struct KeyInfo {
    answer: Answer,
    operations: usize,
}

/// The result for a history of registers.
pub(crate) struct ZoneAnalysis<K> {
    keys: Keys<K>,
    /// The result for each key.
    known: Vec<KeyInfo>,
    /// The clusters of illegal keys that contradict another cluster or themselves.
    conflicting: Clusters,
}

impl<K: Hash + Eq> ZoneAnalysis<K> {
    /// The result for a key.
    pub(crate) fn answer(&self, key: &K) -> Option<Answer> {
        Some(self.known[self.keys.find(key)? as usize].answer)
    }

    /// The number of keys with this result.
    pub(crate) fn count(&self, answer: Answer) -> usize {
        self.known.iter().filter(|known| known.answer == answer).count()
    }
}

/// Checks all keys of `history` to which the algorithm applies; `None` if the model is not a register.
pub(crate) fn survey<M: Model>(
    model: &M,
    history: &History<M::Op, M::Ret>,
) -> Result<Option<ZoneAnalysis<M::Key>>, String> {
    let Kind::Register(access) = model.kind() else { return Ok(None) };
    let Some(mut moments) = Moments::new(history.operations()) else { return Ok(None) };
    let mut keys: Keys<M::Key> = Keys::new();
    let mut all_known: Vec<KeyInfo> = Vec::new();
    let mut clusters = Clusters::new();
    for (index, operation) in history.operations().iter().enumerate() {
        let Some((invoked, returned)) = split::span(index, operation)? else { continue };
        moments.mark(invoked)?;
        returned.map_or(Ok(()), |returned| moments.mark(returned))?;
        let ret = operation.outcome.ok();
        if ret.is_none() && model.effect(&operation.op, None) == Effect::ReadOnly {
            continue;
        }
        let key = keys.number(model.key(&operation.op));
        if key as usize == all_known.len() {
            all_known.push(KeyInfo { answer: Answer::Legal, operations: 0 });
        }
        let known = &mut all_known[key as usize];
        known.operations += 1;
        // Moment 0 is before everything else.
        let (invoked, returned) = (invoked as u32 + 1, returned.map_or(NEVER, |rank| rank as u32 + 1));
        let (value, writes) = match access(&operation.op, ret) {
            Some(RegisterAccess::Reads(value)) => (value, false),
            Some(RegisterAccess::Writes(value)) => (value, true),
            _ => {
                known.answer = Answer::NotApplicable;
                continue;
            }
        };
        let cluster = clusters.of(key, value);
        if writes {
            if cluster.written != NEVER {
                known.answer = Answer::NotApplicable;
            }
            cluster.written = invoked;
        }
        cluster.first = cluster.first.min(returned);
        cluster.last = cluster.last.max(invoked);
    }
    // Free the table before the next step allocates memory.
    let clusters = clusters.all;
    let conflicting = conflicts::judge(&clusters, &mut all_known, moments.count());
    Ok(Some(ZoneAnalysis { keys, known: all_known, conflicting: Clusters::of_all(conflicting) }))
}
