//! Builds histories from the operations of another one.

use stormglass_core::history::{History, Operation, OperationId};
use stormglass_core::time::Time;

/// The invocation or the completion of an operation.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Step {
    pub(crate) operation: OperationId,
    pub(crate) completes: bool,
    pub(crate) at: Time,
}

/// The invocations and completions of a history, in its order.
pub(crate) fn of<Op, Ret>(history: &History<Op, Ret>) -> Vec<Step> {
    let mut steps = Vec::with_capacity(2 * history.len());
    for (index, one) in history.operations().iter().enumerate() {
        let moments = [(Some(one.invoked), false), (one.completed, true)];
        for (moment, completes) in moments {
            let operation = OperationId(index);
            steps.extend(moment.map(|moment| (moment.rank, Step { operation, completes, at: moment.at })));
        }
    }
    steps.sort_unstable_by_key(|&(rank, _)| rank);
    steps.into_iter().map(|(_, step)| step).collect()
}

/// Copies steps of one history to others, and remembers the new id of each operation.
pub(crate) struct Copier<'a, Op, Ret> {
    operations: &'a [Operation<Op, Ret>],
    ids: Vec<OperationId>,
}

impl<'a, Op: Clone, Ret: Clone> Copier<'a, Op, Ret> {
    pub(crate) fn new(from: &'a History<Op, Ret>) -> Copier<'a, Op, Ret> {
        Copier { operations: from.operations(), ids: vec![OperationId(0); from.len()] }
    }

    pub(crate) fn copy(&mut self, step: Step, to: &mut History<Op, Ret>) {
        let (one, id) = (&self.operations[step.operation.0], &mut self.ids[step.operation.0]);
        match step.completes {
            false => *id = to.invoke(one.process, one.client, one.op.clone(), step.at),
            true => to.complete(*id, one.outcome.clone(), one.server, step.at),
        }
    }
}
