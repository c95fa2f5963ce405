//! Operations of one queue. It begins empty.

use std::fmt;

use serde::{Deserialize, Serialize};

/// An operation of a queue.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case", deny_unknown_fields)]
pub enum QueueOp {
    /// Add a value at the end.
    Enqueue {
        /// The value.
        value: u64,
    },
    /// Remove the value at the front.
    Dequeue,
    /// Remove all values: dequeue until the queue is empty.
    Drain,
}

/// The result of an operation.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum QueueRet {
    /// The value was added.
    Enqueued,
    /// The value that a dequeue removed. `None` if the queue was empty.
    Dequeued(Option<u64>),
    /// The values that a drain removed, in order.
    Drained(Vec<u64>),
}

impl fmt::Display for QueueOp {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            QueueOp::Enqueue { value } => write!(f, "enqueue {value}"),
            QueueOp::Dequeue => f.write_str("dequeue"),
            QueueOp::Drain => f.write_str("drain"),
        }
    }
}

impl fmt::Display for QueueRet {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            QueueRet::Enqueued => Ok(()),
            QueueRet::Dequeued(Some(value)) => write!(f, "→ {value}"),
            QueueRet::Dequeued(None) => f.write_str("→ empty"),
            QueueRet::Drained(values) => write!(f, "→ {} values", values.len()),
        }
    }
}
