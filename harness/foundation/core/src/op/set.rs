//! Operations of one set of numbers. It begins empty.

use std::fmt;

use serde::{Deserialize, Serialize};

/// An operation of a set.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case", deny_unknown_fields)]
pub enum SetOp {
    /// Add an element.
    Add {
        /// The element.
        element: u64,
    },
    /// Remove an element.
    Remove {
        /// The element.
        element: u64,
    },
    /// Test whether the set contains an element.
    Contains {
        /// The element.
        element: u64,
    },
    /// Read all elements.
    Read,
}

/// The result of an operation.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum SetRet {
    /// An add or a remove succeeded. The system does not report whether it changed the set.
    Done,
    /// For an add or a remove: whether it changed the set. For a test: whether the set contains the element.
    Answer(bool),
    /// The elements that a read returned, in the order of the system. A faulty system can return an element twice.
    Elements(Vec<u64>),
}

impl SetOp {
    /// The element of the operation. `None` for a read.
    #[must_use]
    pub const fn element(&self) -> Option<u64> {
        match *self {
            SetOp::Add { element } | SetOp::Remove { element } | SetOp::Contains { element } => Some(element),
            SetOp::Read => None,
        }
    }
}

impl fmt::Display for SetOp {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            SetOp::Add { element } => write!(f, "add {element}"),
            SetOp::Remove { element } => write!(f, "remove {element}"),
            SetOp::Contains { element } => write!(f, "contains {element}"),
            SetOp::Read => f.write_str("read"),
        }
    }
}

impl fmt::Display for SetRet {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            SetRet::Done => Ok(()),
            SetRet::Answer(true) => f.write_str("→ yes"),
            SetRet::Answer(false) => f.write_str("→ no"),
            SetRet::Elements(elements) => write!(f, "→ {} elements", elements.len()),
        }
    }
}
