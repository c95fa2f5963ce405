//! Access to a history without knowing the types of its operations.

use std::any::Any;

use stormglass_core::history::{History, OperationId, Outcome};
use stormglass_core::op::bank::{BankOp, BankRet};
use stormglass_core::op::lock::{LockOp, LockRet};
use stormglass_plan::operation::Op;
use stormglass_plan::workload::Operations;
use stormglass_threads::panics;

/// The history of a run. [`ClientHistory::outline`] has everything except the arguments and results of operations.
pub trait ClientHistory {
    /// The same history with only the kind of each operation, such as `read`, and without results.
    fn outline(&self) -> History<&'static str, ()>;

    /// An operation as a line: `c0 ok write 0 ← 1 from n3`.
    fn line(&self, id: OperationId) -> String;

    /// What an operation requested: `write 0 ← 1`.
    fn op(&self, id: OperationId) -> String;

    /// The same with `Debug`, as messages print it.
    #[doc(hidden)]
    fn op_in_messages(&self, id: OperationId) -> String {
        self.op(id)
    }

    /// The key of an operation, if it has exactly one.
    #[doc(hidden)]
    fn key_of(&self, _id: OperationId) -> Option<u64> {
        None
    }

    /// What an operation returned, or why it failed.
    fn result(&self, id: OperationId) -> String;

    /// The operations that wrote the value that this one returned; empty if there are none, or the system cannot tell.
    fn sources(&self, id: OperationId) -> Vec<OperationId>;

    /// Whether an operation requested this.
    fn matches(&self, id: OperationId, op: &Op) -> bool;

    /// The typed history, for the judges of its system.
    fn as_any(&self) -> &dyn Any;
}

/// Copies the history of one system, so that another thread can read it.
#[doc(hidden)]
pub type HistoryCopier = fn(&dyn ClientHistory) -> Box<dyn ClientHistory + Send>;

impl<O, R> ClientHistory for History<O, R>
where
    O: Operations,
    R: std::fmt::Display + 'static,
{
    fn outline(&self) -> History<&'static str, ()> {
        self.map(|one| one.op.kind(), |one| one.outcome.map(|_| ()))
    }

    fn line(&self, id: OperationId) -> String {
        panics::format(format_args!("{}", self.operation(id)))
    }

    fn op(&self, id: OperationId) -> String {
        panics::format(format_args!("{}", self.operation(id).op))
    }

    fn op_in_messages(&self, id: OperationId) -> String {
        panics::format(format_args!("{:?}", self.operation(id).op))
    }

    fn key_of(&self, id: OperationId) -> Option<u64> {
        self.operation(id).op.key()
    }

    fn result(&self, id: OperationId) -> String {
        match &self.operation(id).outcome {
            Outcome::Ok(ret) => panics::format(format_args!("{ret}")),
            Outcome::Fail(why) | Outcome::Info(why) => why.to_string(),
        }
    }

    fn sources(&self, id: OperationId) -> Vec<OperationId> {
        let reader = self.operation(id);
        let Some(returned) = reader.outcome.ok().map(|_| self.result(id)) else { return Vec::new() };
        ids_where(self.len(), &|id| {
            let writer = self.operation(id);
            !matches!(writer.outcome, Outcome::Fail(_)) && writer.op.wrote(&reader.op, &returned)
        })
    }

    fn matches(&self, id: OperationId, op: &Op) -> bool {
        *op == self.operation(id).op
    }

    fn as_any(&self) -> &dyn Any {
        self
    }
}

/// Whether the history is that of a bank or of locks, and has refused this operation.
pub(crate) fn is_refused(history: &dyn ClientHistory, id: OperationId) -> bool {
    let history = history.as_any();
    let bank = history.downcast_ref::<History<BankOp, BankRet>>();
    let locks = history.downcast_ref::<History<LockOp, LockRet>>();
    bank.is_some_and(|it| it.operation(id).outcome.ok() == Some(&BankRet::Declined))
        || locks.is_some_and(|it| it.operation(id).outcome.ok() == Some(&LockRet::Refused))
}

fn ids_where(len: usize, fits: &dyn Fn(OperationId) -> bool) -> Vec<OperationId> {
    (0..len).map(OperationId).filter(|&id| fits(id)).collect()
}

/// A history without the types of its system: it has the kinds of operations, and no results.
pub type Outline = History<&'static str, ()>;
