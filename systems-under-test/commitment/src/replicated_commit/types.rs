//! Operations and outcomes, each small enough for one word of a log entry.

use std::fmt;

use serde::{Deserialize, Serialize};
use stormglass_core::op::bank::BankOp;
use stormglass_kit::Word;

/// A valid operation of the bank.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum Operation {
    /// Reads all accounts.
    Read,
    /// Moves money.
    Transfer {
        /// The account that pays.
        from: u16,
        /// The account that receives the money.
        to: u16,
        /// The amount, which is positive.
        amount: i32,
    },
}

/// The state of a transaction, at the coordinator or in a shard.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum Status {
    /// The outcome is not known yet. In a shard, the transaction is prepared.
    Open,
    /// It takes effect.
    Committed,
    /// It takes no effect, but another attempt can succeed.
    Aborted,
    /// It takes no effect, because an account has too little money.
    Declined,
}

impl Operation {
    /// `None` if the operation is invalid in a bank with this number of accounts.
    pub(super) fn new(op: BankOp, accounts: u16) -> Option<Operation> {
        let BankOp::Transfer { from, to, amount } = op else { return Some(Operation::Read) };
        let (from, to) = (u16::try_from(from).ok()?, u16::try_from(to).ok()?);
        let amount = i32::try_from(amount).ok()?;
        (from.max(to) < accounts && from != to && amount > 0).then_some(Operation::Transfer {
            from,
            to,
            amount,
        })
    }

    /// Whether one of the two changes an account that the other uses.
    pub(super) fn conflicts(self, other: Operation) -> bool {
        match (self, other) {
            (Operation::Read, Operation::Read) => false,
            (Operation::Transfer { from, to, .. }, Operation::Transfer { from: a, to: b, .. }) => {
                from == a || from == b || to == a || to == b
            }
            _ => true,
        }
    }
}

impl Word for Operation {
    fn to_word(self) -> u64 {
        match self {
            Operation::Read => 0,
            Operation::Transfer { from, to, amount } => {
                u64::from(from) << 48 | u64::from(to) << 32 | amount.to_word()
            }
        }
    }

    fn from_word(word: u64) -> Option<Operation> {
        Some(match word {
            0 => Operation::Read,
            _ => Operation::Transfer {
                from: (word >> 48) as u16,
                to: (word >> 32) as u16,
                amount: word as i32,
            },
        })
    }
}

impl Word for Status {
    fn to_word(self) -> u64 {
        self as u64
    }

    fn from_word(word: u64) -> Option<Status> {
        [Status::Open, Status::Committed, Status::Aborted, Status::Declined].get(word as usize).copied()
    }
}

impl fmt::Display for Operation {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Operation::Read => f.write_str("read"),
            Operation::Transfer { from, to, amount } => write!(f, "transfer {amount} from {from} to {to}"),
        }
    }
}

impl fmt::Display for Status {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Status::Open => "open",
            Status::Committed => "committed",
            Status::Aborted => "aborted",
            Status::Declined => "declined",
        })
    }
}
