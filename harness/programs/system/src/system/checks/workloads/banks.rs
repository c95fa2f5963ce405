//! The judges of a bank.

use std::collections::BTreeMap;

use stormglass_check::histories::bank::{BankRules, bank};
use stormglass_core::coverage::Coverage;
use stormglass_core::history::Outcome;
use stormglass_core::op::bank::{BankOp, BankRet};
use stormglass_core::verdict::Verdict;
use stormglass_subject::{Judgement, WholeRun};

use super::histories::{AnyHistory, successes, typed, violated_by};
use crate::system::checks::system::CheckedSystem;
use crate::system::workloads::kind::BALANCE;
use crate::system::workloads::operation::{Operation, Returned};

pub(super) const KEPT: &str = "transfers-are-kept";
pub(super) const ABOUT_KEPT: &str =
    "after the settle phase, each balance shows the acknowledged transfers, and no refused or failed ones";

pub(super) fn keeps_total(history: &AnyHistory, accounts: u64) -> Verdict {
    let history = typed(
        history,
        |op| if let Operation::Bank(op) = op { Some(*op) } else { None },
        |returned| if let Returned::Bank(it) = returned { Some(it.clone()) } else { None },
    );
    let total = Some(BALANCE.saturating_mul(accounts as i64));
    bank(&history, &BankRules { accounts: Some((0..accounts).collect()), total, ..BankRules::default() })
}

/// The total is also right in a bank that forgets whole transfers. A read may be stale, so only those from before the settle phase must show.
pub(super) fn transfers_are_kept(run: &WholeRun<'_, impl CheckedSystem>) -> Judgement {
    let (history, timeline, mut coverage) = (run.history, run.plan.timeline, Coverage::new("reads", 0, 0));
    for (id, _, returned) in
        successes(history).filter(|&(id, ..)| history.operation(id).invoked.at >= timeline.settle)
    {
        let (Returned::Bank(BankRet::Balances(balances)), read) = (returned, history.operation(id)) else {
            continue;
        };
        coverage.count(true);
        let mut bounds: BTreeMap<u64, [i64; 2]> = BTreeMap::new();
        for one in history.operations().iter().filter(|one| Some(one.invoked) < read.completed) {
            let Operation::Bank(BankOp::Transfer { from, to, amount }) = one.op else { continue };
            let is_certain = match &one.outcome {
                Outcome::Ok(answer) if answer.returned == Returned::Bank(BankRet::Transferred) => {
                    one.completed.is_some_and(|end| end.at < timeline.heal)
                }
                Outcome::Info(_) => false,
                _ => continue,
            };
            for (account, change) in [(from, -amount), (to, amount)] {
                let [least, most] = bounds.entry(account).or_insert([BALANCE; 2]);
                *least += if is_certain { change } else { change.min(0) };
                *most += if is_certain { change } else { change.max(0) };
            }
        }
        for &(account, balance) in balances {
            let [least, most] = bounds.get(&account).copied().unwrap_or([BALANCE; 2]);
            if let Some(balance) = balance.filter(|it| !(least..=most).contains(it)) {
                let summary = format!(
                    "the account {account} has {balance}, but its transfers leave from {least} to {most}"
                );
                return Judgement::new(violated_by(KEPT, summary, history, vec![id]), coverage);
            }
        }
    }
    Judgement::new(Verdict::Ok, coverage)
}
