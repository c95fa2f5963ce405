//! What the judges of all workloads need to read a history, and to report on it.

use stormglass_core::history::{History, OperationId};
use stormglass_core::verdict::{Undecided, Verdict, Violation};

use crate::system::workloads::operation::{Answer, Operation, Returned};

pub(super) type AnyHistory = History<Operation, Answer>;
pub(super) const CONVERGES: &str = "converges";

/// The history with other types. All its operations are of one workload, and clients return only what fits them.
pub(super) fn typed<O, R>(
    history: &AnyHistory,
    op: fn(&Operation) -> Option<O>,
    ret: fn(&Returned) -> Option<R>,
) -> History<O, R> {
    history.map(
        |one| op(&one.op).expect("a plan has the operations of its workload"),
        |one| one.outcome.map(|answer| ret(&answer.returned).expect("a result fits its operation")),
    )
}

/// The successful operations with their results.
pub(super) fn successes(history: &AnyHistory) -> impl Iterator<Item = (OperationId, &Operation, &Returned)> {
    let operations = history.operations().iter().enumerate();
    operations.filter_map(|(index, one)| Some((OperationId(index), &one.op, &one.outcome.ok()?.returned)))
}

/// The verdict of a checker under the name of the check that uses it.
pub(super) fn renamed(verdict: Verdict, check: &str) -> Verdict {
    match verdict {
        Verdict::Ok => Verdict::Ok,
        Verdict::Unknown(Undecided { reason, .. }) => Verdict::unknown(check, reason),
        Verdict::Violated(violation) => Violation { check: check.to_owned(), ..violation }.into(),
    }
}

/// A violation that is complete with the last of these operations.
pub(super) fn violated_by(
    check: &str,
    summary: String,
    history: &AnyHistory,
    mut operations: Vec<OperationId>,
) -> Verdict {
    operations.sort_unstable();
    let at =
        operations.iter().filter_map(|&id| history.operation(id).completed).map(|moment| moment.at).max();
    Violation { at, operations, ..Violation::new(check, summary) }.into()
}
