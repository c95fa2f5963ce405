//! Operations of a bank. Transfers move money between accounts; the total never changes.

use std::fmt;

use serde::{Deserialize, Serialize};

/// An operation of a bank.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case", deny_unknown_fields)]
pub enum BankOp {
    /// Move `amount` from one account to another.
    Transfer {
        /// The account from which money is taken.
        from: u64,
        /// The account that receives the money.
        to: u64,
        /// The amount.
        amount: i64,
    },
    /// Read the balances of all accounts in one snapshot.
    Read,
}

/// The result of an operation.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum BankRet {
    /// The transfer succeeded.
    Transferred,
    /// The transfer was rejected, for example because the balance is too low. No money was moved.
    Declined,
    /// The accounts and their balances. `None` if the system returned no balance for an account, which is always an error.
    Balances(Vec<(u64, Option<i64>)>),
}

impl fmt::Display for BankOp {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            BankOp::Transfer { from, to, amount } => write!(f, "transfer {amount} from {from} to {to}"),
            BankOp::Read => f.write_str("read"),
        }
    }
}

impl fmt::Display for BankRet {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let balances = match self {
            BankRet::Transferred => return Ok(()),
            BankRet::Declined => return f.write_str("declined"),
            BankRet::Balances(balances) => balances,
        };
        f.write_str("→")?;
        for (account, balance) in balances {
            match balance {
                Some(balance) => write!(f, " {account}: {balance}")?,
                None => write!(f, " {account}: nothing")?,
            }
        }
        Ok(())
    }
}
