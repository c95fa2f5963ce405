//! Operations of a key-value store. Each key has a number or no value.

use std::collections::BTreeMap;
use std::fmt;

use serde::{Deserialize, Serialize};

/// An operation of a key-value store.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case", deny_unknown_fields)]
pub enum KvOp {
    /// Read the value of `key`.
    Read {
        /// The key.
        key: u64,
    },
    /// Write a value.
    Write {
        /// The key.
        key: u64,
        /// The new value.
        value: u64,
    },
    /// Compare and swap: replace the value atomically if it equals `expect`.
    Cas {
        /// The key.
        key: u64,
        /// The expected current value.
        expect: u64,
        /// The new value.
        value: u64,
    },
}

/// The result of an operation.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum KvRet {
    /// The value that a read returned. `None` if the key has no value.
    Value(Option<u64>),
    /// The write succeeded.
    Written,
    /// Whether a compare-and-swap replaced the value.
    Swapped(bool),
}

impl KvOp {
    /// The key of the operation. Operations on different keys are independent.
    #[must_use]
    pub const fn key(&self) -> u64 {
        match *self {
            KvOp::Read { key } | KvOp::Write { key, .. } | KvOp::Cas { key, .. } => key,
        }
    }
}

impl KvOp {
    /// Returns the result of the operation if the key has the value `current`, and the new value if the operation changes it.
    #[must_use]
    pub fn step(self, current: Option<u64>) -> (KvRet, Option<u64>) {
        match self {
            KvOp::Read { .. } => (KvRet::Value(current), None),
            KvOp::Write { value, .. } => (KvRet::Written, Some(value)),
            KvOp::Cas { expect, value, .. } if current == Some(expect) => (KvRet::Swapped(true), Some(value)),
            KvOp::Cas { .. } => (KvRet::Swapped(false), None),
        }
    }

    /// Executes the operation on a map and returns its result.
    pub fn apply(self, values: &mut BTreeMap<u64, u64>) -> KvRet {
        let (ret, value) = self.step(values.get(&self.key()).copied());
        if let Some(value) = value {
            values.insert(self.key(), value);
        }
        ret
    }
}

impl fmt::Display for KvOp {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            KvOp::Read { key } => write!(f, "read {key}"),
            KvOp::Write { key, value } => write!(f, "write {key} ← {value}"),
            KvOp::Cas { key, expect, value } => write!(f, "cas {key} {expect} ⇒ {value}"),
        }
    }
}

/// The same text as `Display`, because logs and timelines print operations with `Debug`.
impl fmt::Debug for KvOp {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        fmt::Display::fmt(self, f)
    }
}

impl fmt::Display for KvRet {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            KvRet::Value(Some(value)) => write!(f, "→ {value}"),
            KvRet::Value(None) => f.write_str("→ nothing"),
            KvRet::Written => Ok(()),
            KvRet::Swapped(true) => f.write_str("→ swapped"),
            KvRet::Swapped(false) => f.write_str("→ not swapped"),
        }
    }
}
