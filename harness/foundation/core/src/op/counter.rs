//! Operations of one counter. It begins at zero, unless an option of the check sets another value.

use std::fmt;

use serde::{Deserialize, Serialize};

/// An operation of a counter.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case", deny_unknown_fields)]
pub enum CounterOp {
    /// Add a number, which can be negative.
    Add {
        /// The number.
        amount: i64,
    },
    /// Read the value.
    Read,
}

/// The result of an operation.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum CounterRet {
    /// The add succeeded.
    Added,
    /// The value that a read returned.
    Value(i64),
}

impl fmt::Display for CounterOp {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            CounterOp::Add { amount } => write!(f, "add {amount}"),
            CounterOp::Read => f.write_str("read"),
        }
    }
}

impl fmt::Display for CounterRet {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            CounterRet::Added => Ok(()),
            CounterRet::Value(value) => write!(f, "→ {value}"),
        }
    }
}
