//! Transactions: several reads and writes that a store executes atomically.
//!
//! There are two kinds of objects: *lists*, which only grow at their end, and *registers*. A read of a list shows the order of all
//! appends, so checkers can find more violations with lists. The result of a transaction contains the results of its reads, in
//! order.

use std::fmt;

use serde::{Deserialize, Serialize};

/// One step of a transaction on lists.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case", deny_unknown_fields)]
pub enum ListOp {
    /// Read a list.
    Read {
        /// The key.
        key: u64,
    },
    /// Append an element to a list.
    Append {
        /// The key.
        key: u64,
        /// The new element. Workloads never append the same value twice to one key.
        value: u64,
    },
}

/// One step of a transaction on registers.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case", deny_unknown_fields)]
pub enum RegisterOp {
    /// Read a register.
    Read {
        /// The key.
        key: u64,
    },
    /// Write a register.
    Write {
        /// The key.
        key: u64,
        /// The new value. Workloads never write the same value twice to one key.
        value: u64,
    },
}

/// A transaction: its steps, in order.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(transparent)]
pub struct Txn<M>(pub Vec<M>);

/// The result of a transaction: the results of its reads, in order.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(transparent)]
pub struct Reads<V>(pub Vec<V>);

/// A transaction on lists.
pub type ListTxn = Txn<ListOp>;
/// The lists that a transaction read. A list without appends is empty.
pub type ListReads = Reads<Vec<u64>>;
/// A transaction on registers.
pub type RegisterTxn = Txn<RegisterOp>;
/// The values that a transaction read. `None` if the register was never written.
pub type RegisterReads = Reads<Option<u64>>;

impl fmt::Display for ListOp {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            ListOp::Read { key } => write!(f, "read {key}"),
            ListOp::Append { key, value } => write!(f, "append {key} ← {value}"),
        }
    }
}

impl fmt::Display for RegisterOp {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            RegisterOp::Read { key } => write!(f, "read {key}"),
            RegisterOp::Write { key, value } => write!(f, "write {key} ← {value}"),
        }
    }
}

impl<M: fmt::Display> fmt::Display for Txn<M> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("{")?;
        for (index, step) in self.0.iter().enumerate() {
            write!(f, "{}{step}", if index == 0 { "" } else { ", " })?;
        }
        f.write_str("}")
    }
}

impl fmt::Display for Reads<Vec<u64>> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        for (index, list) in self.0.iter().enumerate() {
            write!(f, "{}{list:?}", if index == 0 { "→ " } else { ", " })?;
        }
        Ok(())
    }
}

impl fmt::Display for Reads<Option<u64>> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        for (index, value) in self.0.iter().enumerate() {
            f.write_str(if index == 0 { "→ " } else { ", " })?;
            match value {
                Some(value) => write!(f, "{value}")?,
                None => f.write_str("nothing")?,
            }
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn transactions_and_results_print_as_on_a_timeline() {
        let txn = Txn(vec![ListOp::Append { key: 5, value: 1 }, ListOp::Read { key: 5 }]);
        assert_eq!(txn.to_string(), "{append 5 ← 1, read 5}");
        assert_eq!(Reads(vec![vec![1, 2], vec![]]).to_string(), "→ [1, 2], []");
        let txn = Txn(vec![RegisterOp::Write { key: 5, value: 1 }, RegisterOp::Read { key: 6 }]);
        assert_eq!(txn.to_string(), "{write 5 ← 1, read 6}");
        assert_eq!(Reads(vec![Some(3), None]).to_string(), "→ 3, nothing");
    }
}
