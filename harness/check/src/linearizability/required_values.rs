//! Pending operations that no other operation needs.
//!
//! A pending write whose value is never read can be removed from any legal order. Until the next write, every
//! operation with a known outcome would have needed that value, and every pending operation may as well not happen.
//! The same holds for a pending put into a queue or a stack whose value is never taken (together with the pending
//! take that removed it), and for a pending add to a list or a set that no read shows. If an operation only requires
//! that a register does *not* hold some value, any write may be needed.

use crate::linearizability::model::{Effect, Kind, ListAccess, Model, QueueAccess, RegisterAccess};
use crate::linearizability::subhistory::Subhistory;

/// The values that operations with known results need.
pub(super) enum RequiredValues {
    /// Any value may be needed.
    Any,
    /// Exactly these values, sorted.
    These(Vec<Option<u64>>),
}

impl RequiredValues {
    /// The values needed if only the operations `has_result`, in order, keep their results.
    pub(super) fn new<M: Model>(
        model: &M,
        subhistory: &Subhistory<'_, M>,
        has_result: &[u32],
    ) -> RequiredValues {
        let mut values = Vec::new();
        let all_known = match model.kind() {
            Kind::Register(access) => subhistory.indexes().all(|index| {
                let result = subhistory.result(index).filter(|_| has_result.binary_search(&index).is_ok());
                if result.is_none() && model.effect(subhistory.op(index), None) == Effect::ReadOnly {
                    return true;
                }
                match access(subhistory.op(index), result) {
                    Some(RegisterAccess::Reads(value) | RegisterAccess::Swaps(value, _)) => {
                        values.push(value);
                    }
                    Some(RegisterAccess::Writes(_)) => {}
                    Some(RegisterAccess::Differs(_)) | None => return false,
                }
                true
            }),
            Kind::Queue(access) | Kind::Stack(access) => has_result.iter().all(|&index| {
                let access = access(subhistory.op(index), subhistory.result(index));
                if let Some(QueueAccess::Takes(value)) = access {
                    values.push(Some(value));
                }
                access.is_some()
            }),
            Kind::List(access) | Kind::GrowingSet(access) => has_result.iter().all(|&index| {
                let access = access(subhistory.op(index), subhistory.result(index));
                if let Some(ListAccess::Reads(seen)) = access {
                    values.extend(seen.iter().copied().map(Some));
                }
                access.is_some()
            }),
            Kind::Counter(_) | Kind::Other => false,
        };
        if !all_known {
            return RequiredValues::Any;
        }
        RequiredValues::these(values)
    }

    fn these(mut values: Vec<Option<u64>>) -> RequiredValues {
        values.sort_unstable();
        values.dedup();
        RequiredValues::These(values)
    }

    /// Whether no operation needs the effect of this pending operation.
    pub(super) fn is_useless<M: Model>(&self, model: &M, op: &M::Op) -> bool {
        let RequiredValues::These(required) = self else { return false };
        let value = match model.kind() {
            Kind::Register(access) => match access(op, None) {
                Some(RegisterAccess::Writes(value)) => value,
                _ => return false,
            },
            Kind::Queue(access) | Kind::Stack(access) => match access(op, None) {
                Some(QueueAccess::Puts(value)) => Some(value),
                _ => return false,
            },
            Kind::List(access) | Kind::GrowingSet(access) => match access(op, None) {
                Some(ListAccess::Adds(value)) => Some(value),
                _ => return false,
            },
            Kind::Counter(_) | Kind::Other => return false,
        };
        required.binary_search(&value).is_err()
    }
}
