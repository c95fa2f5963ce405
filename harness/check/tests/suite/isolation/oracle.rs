//! Brute-force oracles: they try all serial orders, and all interleavings of snapshots and commits.
//!
//! They share no code with the checker, and use no graphs, version orders or dependencies.

use stormglass_check::isolation::generate::Value;
use stormglass_core::history::{Operation, Outcome};
use stormglass_core::op::txn::{Reads, Txn};

use super::by_hand::HistoryOf;

/// The order of transactions that must be kept.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Respect {
    Nothing,
    Sessions,
    Realtime,
}

pub(super) type OperationOf<V> = Operation<Txn<<V as Value>::Step>, Reads<V>>;

pub(super) struct Try<'a, V: Value> {
    pub(super) operations: &'a [OperationOf<V>],
    pub(super) respect: Respect,
}

/// The writes so far, in order.
type Store = Vec<(u64, u64)>;

impl<V: Value> Try<'_, V> {
    /// Whether `one` must come before `other`.
    pub(super) fn before(&self, one: usize, other: usize) -> bool {
        let (one, other) = (&self.operations[one], &self.operations[other]);
        let done = one.completed.filter(|_| one.outcome.ok().is_some());
        let precedes = done.is_some_and(|done| done.rank < other.invoked.rank);
        match self.respect {
            Respect::Nothing => false,
            Respect::Sessions => precedes && one.process == other.process,
            Respect::Realtime => precedes,
        }
    }

    /// The store after a transaction, if its reads are correct in `store`.
    fn run(&self, index: usize, store: &Store) -> Option<Store> {
        let operation = &self.operations[index];
        let mut reads = operation.outcome.ok().map(|reads| reads.0.iter());
        let mut store = store.clone();
        for &step in &operation.op.0 {
            match (V::parts(step), &mut reads) {
                ((key, Some(value)), _) => store.push((key, value)),
                ((key, None), Some(reads)) => {
                    let written: Vec<u64> =
                        store.iter().filter(|write| write.0 == key).map(|write| write.1).collect();
                    if *reads.next().expect("as many results as reads") != V::shown(&written) {
                        return None;
                    }
                }
                ((_, None), None) => {}
            }
        }
        Some(store)
    }

    pub(super) fn must(&self) -> Vec<usize> {
        (0..self.operations.len()).filter(|&index| self.operations[index].outcome.ok().is_some()).collect()
    }

    pub(super) fn may(&self) -> Vec<usize> {
        (0..self.operations.len())
            .filter(|&index| matches!(self.operations[index].outcome, Outcome::Info(_)))
            .collect()
    }

    fn serial(&self, store: &Store, left: &[usize]) -> bool {
        if left.iter().all(|&index| self.operations[index].outcome.ok().is_none()) {
            return true;
        }
        left.iter().any(|&next| {
            let rest: Vec<usize> = left.iter().copied().filter(|&other| other != next).collect();
            !rest.iter().any(|&other| self.before(other, next))
                && self.run(next, store).is_some_and(|store| self.serial(&store, &rest))
        })
    }

    /// Tries all events that can come next: a transaction begins and reads its snapshot, or it commits.
    fn snapshots(&self, store: &Store, idle: &[usize], begun: &[(usize, usize)]) -> bool {
        if idle.is_empty() && begun.is_empty() {
            return true;
        }
        let begin = idle.iter().any(|&next| {
            let rest: Vec<usize> = idle.iter().copied().filter(|&other| other != next).collect();
            let waits =
                rest.iter().chain(begun.iter().map(|begun| &begun.0)).any(|&other| self.before(other, next));
            let begun: Vec<(usize, usize)> = begun.iter().copied().chain([(next, store.len())]).collect();
            !waits && self.run(next, store).is_some() && self.snapshots(store, &rest, &begun)
        });
        begin
            || begun.iter().any(|&(next, as_of)| {
                let rest: Vec<(usize, usize)> =
                    begun.iter().copied().filter(|other| other.0 != next).collect();
                let steps = &self.operations[next].op.0;
                let writes: Store =
                    steps.iter().filter_map(|&step| Some((V::parts(step).0, V::parts(step).1?))).collect();
                let conflict = store[as_of..].iter().any(|new| writes.iter().any(|write| write.0 == new.0));
                !conflict && self.snapshots(&[&store[..], &writes[..]].concat(), idle, &rest)
            })
    }
}

/// Whether some serial order of the transactions explains all reads.
pub(crate) fn serializable<V: Value>(history: &HistoryOf<V>, respect: Respect) -> bool {
    let all = Try { operations: history.operations(), respect };
    let left: Vec<usize> = all.must().into_iter().chain(all.may()).collect();
    all.serial(&Vec::new(), &left)
}

/// Whether some order of snapshots and commits explains all reads, without two concurrent writers of a key.
pub(crate) fn snapshot_isolated<V: Value>(history: &HistoryOf<V>, respect: Respect) -> bool {
    let all = Try { operations: history.operations(), respect };
    let (must, may) = (all.must(), all.may());
    // Try every subset of the transactions with unknown outcomes.
    (0..1 << may.len()).any(|chosen: usize| {
        let chosen =
            may.iter().enumerate().filter(|(bit, _)| chosen & (1 << bit) != 0).map(|(_, &index)| index);
        let idle: Vec<usize> = must.iter().copied().chain(chosen).collect();
        all.snapshots(&Vec::new(), &idle, &[])
    })
}
