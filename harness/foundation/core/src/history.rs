//! The history of a run: all operations of the clients, with the times at which they were invoked and completed.
//!
//! The terms are those of Jepsen. An operation is *invoked* and completes as *ok* (it happened), *fail* (it did not happen and
//! never will) or *info* (unknown). An operation that never completed is also *info*. An *info* operation may still take effect
//! later, so the client continues with a new process id.
//!
//! Checkers see only this history. They do not see the state of nodes, the faults or the network.

mod reason;
mod retractions;

use std::fmt;

use serde::{Deserialize, Serialize};

use crate::id::{ClientId, NodeId, ProcessId};
use crate::time::Time;

pub use reason::Reason;
pub use retractions::{Answer, Retractions};

/// The outcome of an operation.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Outcome<R> {
    /// The operation happened between its invocation and its completion, and returned this result.
    Ok(R),
    /// The operation did not happen and never will.
    Fail(Reason),
    /// Unknown: the operation may have happened, may still happen, or may never happen.
    Info(Reason),
}

impl<R> Outcome<R> {
    /// The result of the operation, if it is `Ok`.
    pub const fn ok(&self) -> Option<&R> {
        match self {
            Outcome::Ok(ret) => Some(ret),
            Outcome::Fail(_) | Outcome::Info(_) => None,
        }
    }

    /// The same outcome with another result.
    pub fn map<S>(&self, ret: impl FnOnce(&R) -> S) -> Outcome<S> {
        match self {
            Outcome::Ok(returned) => Outcome::Ok(ret(returned)),
            Outcome::Fail(why) => Outcome::Fail(why.clone()),
            Outcome::Info(why) => Outcome::Info(why.clone()),
        }
    }

    /// The name of the outcome: `ok`, `fail` or `info`.
    pub const fn word(&self) -> &'static str {
        match self {
            Outcome::Ok(_) => "ok",
            Outcome::Fail(_) => "fail",
            Outcome::Info(_) => "info",
        }
    }
}

/// When an operation was invoked or completed.
///
/// Several moments can have the same time, but ranks are unique. An event happened before another if its rank is smaller.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Moment {
    /// The position among all invocations and completions of the history, from zero.
    pub rank: u64,
    /// The true virtual time.
    pub at: Time,
}

/// One operation.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Operation<O, R> {
    /// The process that invoked the operation. A process has at most one open operation.
    pub process: ProcessId,
    /// The client that invoked the operation.
    pub client: ClientId,
    /// What was invoked.
    pub op: O,
    /// When it was invoked.
    pub invoked: Moment,
    /// When it completed. `None` if it was still open at the end of the history.
    pub completed: Option<Moment>,
    /// The outcome. [`Outcome::Info`] while the operation is open.
    pub outcome: Outcome<R>,
    /// The node whose message completed the operation. For reports only.
    pub server: Option<NodeId>,
}

/// The index of an operation in a history, in order of invocation.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(transparent)]
pub struct OperationId(pub usize);

/// All operations of one run, in order of invocation.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct History<O, R> {
    operations: Vec<Operation<O, R>>,
    next_rank: u64,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    retracted: Option<retractions::Retracted>,
}

impl<O, R> Default for History<O, R> {
    fn default() -> Self {
        History { operations: Vec::new(), next_rank: 0, retracted: None }
    }
}

impl<O, R> History<O, R> {
    /// An empty history.
    #[must_use]
    pub fn new() -> Self {
        History::default()
    }

    /// An empty history with room for this many operations.
    #[must_use]
    pub fn with_capacity(operations: usize) -> Self {
        History { operations: Vec::with_capacity(operations), ..History::default() }
    }

    /// Records that `process` invokes `op`.
    pub fn invoke(&mut self, process: ProcessId, client: ClientId, op: O, at: Time) -> OperationId {
        let invoked = self.moment(at);
        self.operations.push(Operation {
            process,
            client,
            op,
            invoked,
            completed: None,
            outcome: Outcome::Info(Reason::STILL_OPEN),
            server: None,
        });
        OperationId(self.operations.len() - 1)
    }

    /// Records that an operation completes.
    ///
    /// # Panics
    /// If there is no such operation, or if it has already completed. Both are bugs of the engine.
    pub fn complete(&mut self, id: OperationId, outcome: Outcome<R>, server: Option<NodeId>, at: Time) {
        let completed = self.moment(at);
        let operation = &mut self.operations[id.0];
        assert!(operation.completed.is_none(), "operation {} completes twice, again at {at:?}", id.0);
        operation.completed = Some(completed);
        operation.outcome = outcome;
        operation.server = server;
    }

    /// The operations in order of invocation.
    #[must_use]
    pub fn operations(&self) -> &[Operation<O, R>] {
        &self.operations
    }

    /// The operation with this id.
    ///
    /// # Panics
    /// If the history has no such operation.
    #[must_use]
    pub fn operation(&self, id: OperationId) -> &Operation<O, R> {
        &self.operations[id.0]
    }

    /// The number of operations.
    #[must_use]
    pub fn len(&self) -> usize {
        self.operations.len()
    }

    /// Whether there are no operations.
    #[must_use]
    pub fn is_empty(&self) -> bool {
        self.operations.is_empty()
    }

    /// Converts the operations and outcomes of a history. Everything else stays the same.
    #[must_use]
    pub fn map<P, Q>(
        &self,
        op: impl Fn(&Operation<O, R>) -> P,
        outcome: impl Fn(&Operation<O, R>) -> Outcome<Q>,
    ) -> History<P, Q> {
        let operations = self.operations.iter().map(|one| Operation {
            process: one.process,
            client: one.client,
            op: op(one),
            invoked: one.invoked,
            completed: one.completed,
            outcome: outcome(one),
            server: one.server,
        });
        History {
            operations: operations.collect(),
            next_rank: self.next_rank,
            retracted: self.retracted.clone(),
        }
    }

    fn moment(&mut self, at: Time) -> Moment {
        let rank = self.next_rank;
        self.next_rank += 1;
        Moment { rank, at }
    }
}

impl<O: fmt::Display, R: fmt::Display> fmt::Display for Operation<O, R> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} {} {}", self.client, self.outcome.word(), self.op)?;
        match &self.outcome {
            Outcome::Ok(ret) => {
                let ret = ret.to_string();
                if !ret.is_empty() {
                    write!(f, " {ret}")?;
                }
            }
            Outcome::Fail(why) | Outcome::Info(why) => write!(f, " ({why})")?,
        }
        match self.server {
            Some(server) => write!(f, " from {server}"),
            None => Ok(()),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn invocations_and_completions_share_one_order_and_open_operations_are_info() {
        let mut history: History<&str, u64> = History::new();
        let slow = history.invoke(ProcessId(0), ClientId(0), "slow", Time::ZERO);
        let quick = history.invoke(ProcessId(1), ClientId(1), "quick", Time::ZERO);
        history.complete(quick, Outcome::Ok(7), Some(NodeId(2)), Time::ZERO);
        let (slow, quick) = (history.operation(slow), history.operation(quick));
        assert!(slow.invoked < quick.invoked && quick.invoked < quick.completed.unwrap());
        assert!(matches!(slow.outcome, Outcome::Info(_)) && slow.completed.is_none());
        assert_eq!(quick.to_string(), "c1 ok quick 7 from n2");
    }
}
