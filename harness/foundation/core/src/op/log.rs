//! Operations of logs in the style of Kafka. Each key has a log, in which the server gives each message an offset.

use std::fmt;

/// An operation of a producer or a consumer.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum LogOp {
    /// Append a message to a log.
    Send {
        /// The log.
        key: u64,
        /// The message, which is unique in its log.
        message: u64,
    },
    /// Read the next messages of the consumer's logs.
    Poll,
    /// Choose the consumer's logs, or restart it. Its next poll may begin at any offset.
    Assign,
}

/// The result of an operation.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum LogRet {
    /// The offset of the message that was sent.
    Offset(u64),
    /// The key, offset and message of everything that a poll returned, in its order.
    Messages(Vec<(u64, u64, u64)>),
    /// The logs were assigned.
    Assigned,
}

impl fmt::Display for LogOp {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            LogOp::Send { key, message } => write!(f, "send {key} ← {message}"),
            LogOp::Poll => f.write_str("poll"),
            LogOp::Assign => f.write_str("assign"),
        }
    }
}

impl fmt::Display for LogRet {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            LogRet::Offset(offset) => write!(f, "→ offset {offset}"),
            LogRet::Messages(messages) => write!(f, "→ {} messages", messages.len()),
            LogRet::Assigned => Ok(()),
        }
    }
}
