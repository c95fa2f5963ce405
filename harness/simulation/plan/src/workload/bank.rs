//! The workload of a bank: transfers between accounts, and reads of all accounts at once.

use serde::{Deserialize, Serialize};
use stormglass_core::id::ClientId;
use stormglass_core::op::bank::BankOp;
use stormglass_core::random::Draws;

use super::{Numbers, OperationSlot, Operations, Schedule, Workload};
use crate::problem::Problem;

/// The number of final reads of all accounts, each by a different client.
const FINAL_READS: u32 = 3;

/// Transfers between accounts, and reads of all accounts.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "kebab-case", deny_unknown_fields, default)]
pub struct Bank {
    /// The number of accounts, at least 2. They are called 0, 1, 2, ….
    pub accounts: u64,
    /// Operations per second, for all clients together.
    pub rate: u32,
    /// The proportion of each kind of operation.
    pub mix: BankMix,
    /// The largest amount of a transfer.
    pub amount_max: u32,
}

impl Default for Bank {
    /// Eight accounts, 30 operations per second, transfers of up to 5.
    fn default() -> Bank {
        Bank { accounts: 8, rate: 30, mix: BankMix::default(), amount_max: 5 }
    }
}

/// The proportion of each kind of operation.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "kebab-case", deny_unknown_fields, default)]
pub struct BankMix {
    /// Transfers.
    pub transfer: u32,
    /// Reads of all accounts.
    pub read: u32,
}

impl Default for BankMix {
    fn default() -> BankMix {
        BankMix { transfer: 3, read: 1 }
    }
}

impl BankMix {
    pub(crate) const fn total(&self) -> u64 {
        self.transfer as u64 + self.read as u64
    }
}

impl Bank {
    /// Draws all values for every operation, so that another mix does not change the remaining transfers. The hot key is account 0 as payer.
    fn draw_op(&self, slot: OperationSlot, draws: &mut Draws) -> BankOp {
        let kind = draws.below(self.mix.total());
        let from = draws.below(self.accounts);
        let other = draws.below(self.accounts - 1);
        let amount = i64::from(1 + draws.below(u64::from(self.amount_max)) as u32);
        let from = if slot.hot { 0 } else { from };
        if kind < u64::from(self.mix.read) {
            return BankOp::Read;
        }
        // One of the other accounts.
        let to = other + u64::from(other >= from);
        BankOp::Transfer { from, to, amount }
    }

    /// Invalid settings.
    pub(crate) fn problems(&self) -> Vec<Problem> {
        let mut problems = Vec::new();
        if self.accounts < 2 {
            let what = format!("transfers need two accounts, not {}", self.accounts);
            problems.push(Problem::new("workload.bank.accounts", what).expected("at least 2"));
        }
        if self.mix.total() == 0 {
            let what = "the mix contains no operations";
            problems.push(Problem::new("workload.bank.mix", what).expected("at least one number above 0"));
        }
        if self.amount_max == 0 {
            let what = "transfers of at most 0 move no money";
            problems.push(Problem::new("workload.bank.amount-max", what).expected("at least 1"));
        }
        problems
    }
}

impl Operations for BankOp {
    const WORKLOAD: &'static str = "bank";

    fn draw(workload: &Workload, schedule: &mut Schedule<'_, BankOp>) -> Result<(), Problem> {
        let Workload::Bank(bank) = workload else {
            return Err(Problem::wrong_workload(Self::WORKLOAD, workload.name()));
        };
        schedule.traffic(bank.rate, |slot, draws| bank.draw_op(slot, draws));
        let readers = FINAL_READS.min(schedule.clients());
        schedule.last((0..readers as usize).map(|client| (ClientId(client as u32), BankOp::Read)));
        Ok(())
    }

    fn kind(&self) -> &'static str {
        match self {
            BankOp::Transfer { .. } => "transfer",
            BankOp::Read => "read",
        }
    }

    /// Numbers accounts in the order in which they appear.
    fn simplify(operations: &mut [BankOp]) {
        let mut accounts = Numbers::from(0);
        for op in operations {
            if let BankOp::Transfer { from, to, .. } = op {
                (*from, *to) = (accounts.of(*from), accounts.of(*to));
            }
        }
    }
}
