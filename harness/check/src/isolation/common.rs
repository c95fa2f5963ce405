//! Code for both lists and registers: the outcome of transactions, process order and real-time order.
//!
//! A transaction is committed if it is ok, or if its outcome is unknown but another transaction read one of its writes.

use stormglass_core::history::{Operation, Outcome};

use super::graph::{GraphBuilder, Kind, MAX_VERTICES};
use super::intern::Interner;

/// The outcome of a transaction, as far as it is known.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum CommitStatus {
    Committed,
    Unknown,
    Failed,
}

/// What a read tells about a key that its transaction did not already know.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum ReadKind {
    /// The first access of the transaction to this key.
    First,
    /// The result is what the transaction already knew.
    Repeated,
    /// The result contradicts what the transaction knew. That violates levels that forbid such contradictions. The
    /// other levels still need the result.
    Contradictory,
}

/// Checks that all vertices of the graph can be numbered. There are at most three for each transaction (one more if it
/// is split, see [`snapshots`](super::snapshots)) and four for each step (for the readers of a version, its writers and
/// its key).
pub(crate) fn check_size(transactions: usize, steps: usize) -> Result<(), String> {
    match transactions.saturating_mul(3).saturating_add(steps.saturating_mul(4)) < MAX_VERTICES {
        true => Ok(()),
        false => {
            Err(format!("{transactions} transactions with {steps} steps are more than this check supports"))
        }
    }
}

/// The outcome of each transaction, as its client knows it. Fails if the history is malformed.
pub(crate) fn statuses<O, R>(operations: &[Operation<O, R>]) -> Result<Vec<CommitStatus>, String> {
    let mut before = None;
    let mut statuses = Vec::with_capacity(operations.len());
    for (index, operation) in operations.iter().enumerate() {
        let invoked = operation.invoked.rank;
        if before.is_some_and(|before| before >= invoked) {
            return Err(format!("operation {index} is not in order of invocation: the history is malformed"));
        }
        before = Some(invoked);
        if operation.completed.is_some_and(|completed| completed.rank <= invoked) {
            return Err(format!("operation {index} ends before it begins: the history is malformed"));
        }
        statuses.push(match (&operation.outcome, operation.completed) {
            (Outcome::Ok(_), None) => {
                return Err(format!(
                    "operation {index} is ok but has no completion: the history is malformed"
                ));
            }
            (Outcome::Ok(_), Some(_)) => CommitStatus::Committed,
            (Outcome::Fail(_), _) => CommitStatus::Failed,
            (Outcome::Info(_), _) => CommitStatus::Unknown,
        });
    }
    Ok(statuses)
}

/// Adds process order and real-time order.
///
/// A transaction of unknown outcome follows others, but no transaction follows it: it may take effect at any time.
pub(crate) fn add_orders<O, R>(
    operations: &[Operation<O, R>],
    statuses: &[CommitStatus],
    builder: &mut GraphBuilder,
) {
    let is_committed = |&index: &usize| statuses[index] == CommitStatus::Committed;
    process_order(operations, statuses)
        .iter()
        .for_each(|&(one, other)| builder.add(one, other, Kind::Process));
    let mut completions: Vec<(u64, u32)> = (0..operations.len())
        .filter(is_committed)
        .filter_map(|index| Some((returned(&operations[index])?, index as u32)))
        .collect();
    completions.sort_unstable();
    let mut completions = completions.into_iter().peekable();
    // The latest point in time. Transactions that completed before it lead to it. It leads to transactions invoked
    // after it.
    let mut point = None;
    for index in (0..operations.len()).filter(is_committed) {
        let invoked = operations[index].invoked.rank;
        let mut fresh = None;
        while let Some((_, done)) = completions.next_if(|&(rank, _)| rank < invoked) {
            let fresh = *fresh.get_or_insert_with(|| builder.point());
            builder.add(done, fresh, Kind::Realtime);
        }
        if let (Some(old), Some(new)) = (point, fresh) {
            builder.add(old, new, Kind::Auxiliary);
        }
        point = fresh.or(point);
        if let Some(point) = point {
            builder.add(point, index as u32, Kind::Auxiliary);
        }
    }
}

/// The rank at which a transaction successfully completed.
pub(crate) fn returned<O, R>(operation: &Operation<O, R>) -> Option<u64> {
    operation.completed.filter(|_| operation.outcome.ok().is_some()).map(|moment| moment.rank)
}

/// The order in which each process ran its transactions: pairs of consecutive ones.
pub(crate) fn process_order<O, R>(
    operations: &[Operation<O, R>],
    statuses: &[CommitStatus],
) -> Vec<(u32, u32)> {
    let mut processes = Interner::new();
    let mut last: Vec<Option<u32>> = Vec::new();
    let mut order = Vec::new();
    for (index, operation) in operations.iter().enumerate() {
        if statuses[index] != CommitStatus::Committed {
            continue;
        }
        let process = processes.number(operation.process.0) as usize;
        last.resize(processes.len(), None);
        let is_sequential =
            |&before: &u32| returned(&operations[before as usize]) < Some(operation.invoked.rank);
        order.extend(last[process].filter(is_sequential).map(|before| (before, index as u32)));
        if returned(operation).is_some() {
            last[process] = Some(index as u32);
        }
    }
    order
}
