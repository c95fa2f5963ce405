//! Operations of a key-value store whose values are strings. Every key begins with an empty string.

use std::fmt;

use serde::{Deserialize, Serialize};

/// An operation of the store.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case", deny_unknown_fields)]
pub enum AppendKvOp {
    /// Read the value of `key`.
    Get {
        /// The key.
        key: String,
    },
    /// Replace the value of `key`.
    Put {
        /// The key.
        key: String,
        /// The new value.
        value: String,
    },
    /// Append to the value of `key`.
    Append {
        /// The key.
        key: String,
        /// The string to append.
        value: String,
    },
}

/// The result of an operation.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum AppendKvRet {
    /// The value that a get read.
    Text(String),
    /// A put or an append succeeded.
    Done,
}

impl AppendKvOp {
    /// The key of the operation. Operations on different keys are independent.
    #[must_use]
    pub fn key(&self) -> &str {
        match self {
            AppendKvOp::Get { key } | AppendKvOp::Put { key, .. } | AppendKvOp::Append { key, .. } => key,
        }
    }
}

impl fmt::Display for AppendKvOp {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            AppendKvOp::Get { key } => write!(f, "get {key}"),
            AppendKvOp::Put { key, value } => write!(f, "put {key} ← {value:?}"),
            AppendKvOp::Append { key, value } => write!(f, "append {key} ← {value:?}"),
        }
    }
}

impl fmt::Display for AppendKvRet {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            AppendKvRet::Text(text) => write!(f, "→ {text:?}"),
            AppendKvRet::Done => Ok(()),
        }
    }
}
