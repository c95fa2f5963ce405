//! Operations of a number generator: unique ids, timestamps, sequences.

use std::fmt;

use serde::{Deserialize, Serialize};

/// An operation of a number generator.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case", deny_unknown_fields)]
pub enum NumberOp {
    /// Get the next number.
    Next,
}

/// The result of an operation.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum NumberRet {
    /// The number.
    Number(u64),
}

impl fmt::Display for NumberOp {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("next")
    }
}

impl fmt::Display for NumberRet {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let NumberRet::Number(number) = self;
        write!(f, "→ {number}")
    }
}
