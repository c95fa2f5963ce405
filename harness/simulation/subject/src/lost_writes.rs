//! The lost writes that the reads of a key-value history reveal.

use std::collections::{BTreeMap, BTreeSet};

use stormglass_core::history::{History, Operation, OperationId, Outcome};
use stormglass_core::numbered::NumberMap;
use stormglass_core::op::kv::{KvOp, KvRet};
use stormglass_core::time::Time;

/// The writes from before `settled` that later reads show to be lost: such a read returns a value that was written before the write began, and no
/// later read returns the write. A lost write stays unnoticed if its key is written again before it is read.
#[must_use]
pub fn lost_kv_writes(history: &History<KvOp, KvRet>, settled: Time) -> BTreeSet<OperationId> {
    let mut lost = skipped_writes(history, settled);
    // A later write may still be on its way to the replica that was read.
    lost.retain(|&id| history.operation(id).completed.is_some_and(|completed| completed.at < settled));
    lost
}

/// The lost writes of a store that allows no stale reads, so that every read can reveal a loss.
#[must_use]
pub fn linearizable_kv_losses(history: &History<KvOp, KvRet>) -> BTreeSet<OperationId> {
    skipped_writes(history, Time::ZERO)
}

/// The acknowledged writes that a read after `from` has skipped for ever. They are lost, if the system allows no stale reads.
fn skipped_writes(history: &History<KvOp, KvRet>, from: Time) -> BTreeSet<OperationId> {
    let operations = history.operations();
    // `None` for a value that was written twice: a read of it says nothing.
    let mut writers: BTreeMap<(u64, u64), Option<usize>> = BTreeMap::new();
    let mut acknowledged: NumberMap<Vec<usize>> = NumberMap::new();
    for (index, one) in operations.iter().enumerate() {
        let (KvOp::Write { key, value } | KvOp::Cas { key, value, .. }) = one.op else { continue };
        if matches!(one.outcome, Outcome::Fail(_) | Outcome::Ok(KvRet::Swapped(false))) {
            continue;
        }
        writers.entry((key, value)).and_modify(|writer| *writer = None).or_insert(Some(index));
        if one.outcome.ok().is_some() {
            acknowledged.get_or_default(key).push(index);
        }
    }
    let mut lost = BTreeSet::new();
    for read in operations.iter().filter(|one| one.invoked.at >= from) {
        let (KvOp::Read { key }, Outcome::Ok(KvRet::Value(value))) = (read.op, &read.outcome) else {
            continue;
        };
        let writes = acknowledged.get(key).map_or(&[][..], Vec::as_slice);
        let newer = match value.map(|value| writers.get(&(key, value)).copied().flatten()) {
            None => writes,
            Some(None) => continue,
            // A write that was lost and has returned was repeated at an unknown time, so it may have overwritten newer ones.
            Some(Some(seen)) if history.is_retracted(OperationId(seen)) => continue,
            Some(Some(seen)) => {
                lost.remove(&OperationId(seen));
                &writes[writes.partition_point(|&write| !precedes(&operations[seen], &operations[write]))..]
            }
        };
        let begun = newer.iter().take_while(|&&write| operations[write].invoked < read.invoked);
        lost.extend(
            begun.filter(|&&write| precedes(&operations[write], read)).map(|&write| OperationId(write)),
        );
    }
    lost
}

/// Whether one operation succeeded before the other began.
fn precedes(first: &Operation<KvOp, KvRet>, second: &Operation<KvOp, KvRet>) -> bool {
    first.outcome.ok().and(first.completed).is_some_and(|completed| completed < second.invoked)
}

#[cfg(test)]
mod tests {
    use stormglass_core::history::{Answer, Retractions};
    use stormglass_core::id::{ClientId, ProcessId};

    use super::*;

    /// The lost writes among operations that follow each other. A positive step writes this value, and another one reads its negation.
    fn lost(steps: &[i64]) -> Vec<usize> {
        lost_besides(steps, &[])
    }

    /// The same, if the system has reported the loss of the steps at these positions.
    fn lost_besides(steps: &[i64], reported: &[u64]) -> Vec<usize> {
        let mut history = History::new();
        for (time, &step) in (0..).zip(steps) {
            let (op, ret) = match step.unsigned_abs() {
                value if step > 0 => (KvOp::Write { key: 1, value }, KvRet::Written),
                value => (KvOp::Read { key: 1 }, KvRet::Value(Some(value).filter(|&value| value > 0))),
            };
            let id = history.invoke(ProcessId(0), ClientId(0), op, Time::from_nanos(time));
            history.complete(id, Outcome::Ok(ret), None, Time::from_nanos(time));
        }
        let mut retractions = Retractions::default();
        retractions
            .add_loss(reported.iter().map(|&at| Answer::to(ClientId(0), Time::from_nanos(at))).collect());
        history.retract(&retractions);
        skipped_writes(&history, Time::ZERO).into_iter().map(|id| id.0).collect()
    }

    #[test]
    fn every_write_that_a_read_skips_is_lost_unless_it_returns() {
        assert_eq!(lost(&[1, 2, 3, -3]), [0; 0]);
        assert_eq!(lost(&[1, 2, 3, -1, 4, -4]), [1, 2]);
        assert_eq!(lost(&[1, 2, 0]), [0, 1]);
        assert_eq!(lost(&[1, 2, -1, -2]), [0; 0]);
    }

    #[test]
    fn a_lost_write_that_is_repeated_loses_no_other() {
        assert_eq!(lost_besides(&[1, 2, -1], &[0]), [0; 0]);
        assert_eq!(lost_besides(&[1, 2, 3, -1], &[1]), [1, 2]);
    }
}
