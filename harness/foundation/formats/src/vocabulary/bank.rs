//! Banks: `transfer` `{:from 1 :to 2 :amount 5}`, `read` → `{account balance …}`.

use stormglass_core::op::bank::{BankOp, BankRet};

use super::{Vocabulary, f, map_key, unknown};
use crate::event::Event;
use crate::names::Names;
use crate::node::{Data, Node};
use crate::parse_error::ParseError;

/// One bank; accounts may have any names.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Bank;

const TRANSFER: &str = "a transfer: {:from account, :to account, :amount number}";

fn entries<'a>(node: &'a Node, expected: &str) -> Result<&'a [(Node, Node)], ParseError> {
    match &node.data {
        Data::Map(entries) => Ok(entries),
        _ => Err(node.expected(expected)),
    }
}

impl Vocabulary for Bank {
    type Op = BankOp;
    type Ret = BankRet;

    fn op(&mut self, names: &mut Names, event: &Event) -> Result<BankOp, ParseError> {
        match f(event).as_str() {
            "read" => Ok(BankOp::Read),
            "transfer" => {
                let entries = entries(&event.value, TRANSFER)?;
                let part = |name: &str| {
                    let found = entries.iter().find(|(key, _)| key.word() == Some(name));
                    found.map(|(_, part)| part).ok_or_else(|| event.value.expected(TRANSFER))
                };
                let (from, to) = (map_key(names, part("from")?), map_key(names, part("to")?));
                Ok(BankOp::Transfer { from, to, amount: part("amount")?.integer("a whole amount")? })
            }
            _ => Err(unknown(event, "transfer, read")),
        }
    }

    fn ret(&mut self, names: &mut Names, op: &BankOp, event: &Event) -> Result<BankRet, ParseError> {
        if matches!(op, BankOp::Transfer { .. }) {
            return Ok(BankRet::Transferred);
        }
        let accounts: Vec<(u64, &Node)> = match &event.value.data {
            // Early versions of Jepsen list the balances of the accounts 0, 1, …
            Data::Sequence(balances) => (0..).zip(balances).collect(),
            _ => {
                let entries = entries(&event.value, "the balances: {account balance, …}")?;
                entries.iter().map(|(key, balance)| (map_key(names, key), balance)).collect()
            }
        };
        let mut balances = Vec::new();
        for (account, balance) in accounts {
            let balance = match balance.is_nil() {
                true => None,
                false => Some(balance.integer("a whole balance, or nil")?),
            };
            balances.push((account, balance));
        }
        Ok(BankRet::Balances(balances))
    }

    fn fields(&self) -> Option<&'static [&'static str]> {
        Some(&[])
    }

    fn ignores_result(&self, op: &BankOp, _event: &Event) -> bool {
        matches!(op, BankOp::Transfer { .. })
    }
}
