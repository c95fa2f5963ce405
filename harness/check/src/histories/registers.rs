//! What operations of a key-value store read and wrote, and which write each read returned.
//!
//! For checks that need unique values: then every read identifies its write.

use stormglass_core::history::{History, Moment, Operation, Outcome};
use stormglass_core::numbered::NumberMap;
use stormglass_core::op::kv::{KvOp, KvRet};

pub(super) type KvHistory = History<KvOp, KvRet>;
pub(super) type KvOperation = Operation<KvOp, KvRet>;

/// The value that an operation read, if it reveals one.
pub(super) fn observed(one: &KvOperation) -> Option<Option<u64>> {
    match (one.op, one.outcome.ok()?) {
        (KvOp::Read { .. }, KvRet::Value(value)) => Some(*value),
        (KvOp::Cas { expect, .. }, KvRet::Swapped(true)) => Some(Some(expect)),
        _ => None,
    }
}

/// The value that an operation certainly stored.
pub(super) fn stored(one: &KvOperation) -> Option<u64> {
    match (one.op, one.outcome.ok()?) {
        (KvOp::Write { value, .. }, _) | (KvOp::Cas { value, .. }, KvRet::Swapped(true)) => Some(value),
        _ => None,
    }
}

/// The value that an operation stored if it took effect.
pub(super) fn may_store(one: &KvOperation) -> Option<u64> {
    match (one.op, &one.outcome) {
        (_, Outcome::Fail(_) | Outcome::Ok(KvRet::Swapped(false))) | (KvOp::Read { .. }, _) => None,
        (KvOp::Write { value, .. } | KvOp::Cas { value, .. }, _) => Some(value),
    }
}

/// The operation that wrote each value, by key and value.
pub(super) struct Writers(NumberMap<NumberMap<usize>>);

impl Writers {
    /// The writers of a history, or the reason why reads do not identify their writes.
    pub(super) fn of(history: &KvHistory) -> Result<Writers, String> {
        let mut writers: NumberMap<NumberMap<usize>> = NumberMap::new();
        for (index, one) in history.operations().iter().enumerate() {
            if let Some(value) = may_store(one)
                && *writers.get_or_default(one.op.key()).get_or_insert(value, index) != index
            {
                let key = one.op.key();
                return Err(format!(
                    "{value} is written to key {key} more than once, so a read does not identify its write"
                ));
            }
        }
        let writers = Writers(writers);
        for one in history.operations() {
            if let Some(Some(value)) = observed(one)
                && writers.of_value(one.op.key(), value).is_none()
            {
                return Err(format!(
                    "{} saw {value} under key {}, but no operation can have written it",
                    one.client,
                    one.op.key()
                ));
            }
        }
        Ok(writers)
    }

    /// The operation that stored `value` under `key`.
    pub(super) fn of_value(&self, key: u64, value: u64) -> Option<usize> {
        self.0.get(key)?.get(value).copied()
    }

    /// The write that an operation read from. `Some(None)`: it read the initial state.
    pub(super) fn seen_by(&self, one: &KvOperation) -> Option<Option<usize>> {
        observed(one).map(|value| value.and_then(|value| self.of_value(one.op.key(), value)))
    }

    /// Like [`Writers::seen_by`], for operations that took effect: a compare-and-swap of unknown outcome must have read
    /// the value that it expected.
    pub(super) fn must_have_seen(&self, one: &KvOperation) -> Option<Option<usize>> {
        match (one.op, &one.outcome) {
            (KvOp::Cas { key, expect, .. }, Outcome::Info(_)) => self.of_value(key, expect).map(Some),
            _ => self.seen_by(one),
        }
    }

    /// Which operations took effect: acknowledged ones, and those of unknown outcome whose write was read.
    pub(super) fn happened(&self, history: &KvHistory) -> Vec<bool> {
        let operations = history.operations();
        let mut happened: Vec<bool> =
            operations.iter().map(|one| matches!(one.outcome, Outcome::Ok(_))).collect();
        let mut waiting: Vec<usize> = (0..operations.len()).filter(|&index| happened[index]).collect();
        while let Some(index) = waiting.pop() {
            if let Some(Some(writer)) = self.must_have_seen(&operations[index])
                && !std::mem::replace(&mut happened[writer], true)
            {
                waiting.push(writer);
            }
        }
        happened
    }

    /// The earliest time at which each write had certainly taken effect: its acknowledgement, or the end of a read of
    /// it.
    pub(super) fn effective(&self, history: &KvHistory) -> Vec<Option<Moment>> {
        let mut effective: Vec<Option<Moment>> = vec![None; history.len()];
        let mut note = |writer: usize, moment: Moment| {
            effective[writer] = Some(effective[writer].map_or(moment, |first| first.min(moment)));
        };
        for (index, one) in history.operations().iter().enumerate() {
            let Some(completed) = one.completed else { continue };
            if stored(one).is_some() {
                note(index, completed);
            }
            if let Some(Some(writer)) = self.seen_by(one) {
                note(writer, completed);
            }
        }
        effective
    }
}
