//! The ledger check: every account balance matches the transfers that clients observed.
//!
//! The total does not reveal a transfer that was lost at both accounts, or applied twice. So this check compares each
//! read with the transfers themselves. A read must include the transfers that were acknowledged before it began. It
//! must not include transfers that failed, were declined, or began after it. It may include any of the others. A
//! balance outside this range is impossible. A balance inside it may still be wrong, because the check does not
//! distinguish combinations of uncertain transfers.
//!
//! The check assumes that all accounts have the same initial balance.

use stormglass_core::history::{History, Operation, OperationId, Outcome};
use stormglass_core::op::bank::{BankOp, BankRet};
use stormglass_core::sorted::SortedMap;
use stormglass_core::verdict::{Verdict, Violation};

/// The name of the check.
pub(super) const CHECK: &str = "ledger";
/// The property that it checks.
pub(super) const ABOUT: &str =
    "the balance of every account matches the acknowledged transfers, except for those of unknown outcome";

type BankOperation = Operation<BankOp, BankRet>;

type Changes = SortedMap<u64, Change>;

/// The possible changes of the balance of an account.
#[derive(Clone, Copy, Default)]
struct Change {
    least: i64,
    most: i64,
}

/// Checks every read on its own.
pub(super) fn ledger(history: &History<BankOp, BankRet>) -> Verdict {
    // What an operation means for all later reads is settled once it has completed, so it is counted only once.
    let (mut settled, mut open) = (Changes::new(), Vec::<&BankOperation>::new());
    for (index, read) in history.operations().iter().enumerate() {
        open.push(read);
        let Some(BankRet::Balances(balances)) = read.outcome.ok() else { continue };
        let whole: i64 = balances.iter().filter_map(|&(_, balance)| balance).sum();
        let Some(initial) = whole.checked_div(balances.len() as i64) else { continue };
        // If the balances are not equal shares, the total is wrong, which the check `bank` reports.
        if initial * balances.len() as i64 != whole {
            continue;
        }
        let is_settled = |it: &mut &BankOperation| it.completed.is_none_or(|at| at < read.invoked);
        add_changes(&mut settled, open.extract_if(.., is_settled), read);
        let began_meanwhile = |it: &&BankOperation| read.completed.is_none_or(|at| it.invoked <= at);
        let later = history.operations()[index + 1..].iter().take_while(began_meanwhile);
        let mut changes = settled.clone();
        add_changes(&mut changes, open.iter().copied().chain(later), read);
        for &(account, balance) in balances {
            let change = changes.get(&account).copied().unwrap_or_default();
            let (least, most) = (initial + change.least, initial + change.most);
            let Some(balance) = balance.filter(|balance| !(least..=most).contains(balance)) else { continue };
            let allowed = if least == most { least.to_string() } else { format!("{least} to {most}") };
            let summary = format!(
                "{} read {balance} in account {account}, but the transfers that clients observed allow {allowed}",
                read.client
            );
            return Violation {
                subject: Some(format!("account {account}")),
                at: read.completed.map(|moment| moment.at),
                operations: vec![OperationId(index)],
                ..Violation::new(CHECK, summary)
            }
            .into();
        }
    }
    Verdict::Ok
}

/// Adds what these operations may have changed before the read.
fn add_changes<'h>(
    changes: &mut Changes,
    operations: impl Iterator<Item = &'h BankOperation>,
    read: &BankOperation,
) {
    for operation in operations {
        let BankOp::Transfer { from, to, amount } = operation.op else { continue };
        let happened = match operation.outcome {
            Outcome::Ok(BankRet::Transferred) => {
                operation.completed.is_some_and(|completed| completed < read.invoked)
            }
            Outcome::Info(_) => false,
            _ => continue,
        };
        for (account, by) in [(from, -amount), (to, amount)] {
            let bound = changes.entry(account).or_default();
            if happened || by < 0 {
                bound.least += by;
            }
            if happened || by > 0 {
                bound.most += by;
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use stormglass_core::id::{ClientId, ProcessId};
    use stormglass_core::time::Time;

    use super::*;

    /// Runs the check on these operations, which follow one another.
    fn judged(operations: &[(BankOp, Outcome<BankRet>)]) -> Verdict {
        let mut history = History::new();
        for (at, (op, outcome)) in (0..).zip(operations) {
            let id = history.invoke(ProcessId(at), ClientId(0), *op, Time::from_nanos(at * 10));
            history.complete(id, outcome.clone(), None, Time::from_nanos(at * 10 + 5));
        }
        ledger(&history)
    }

    fn transfer(outcome: Outcome<BankRet>) -> (BankOp, Outcome<BankRet>) {
        (BankOp::Transfer { from: 0, to: 1, amount: 3 }, outcome)
    }

    fn read(zero: i64, one: i64) -> (BankOp, Outcome<BankRet>) {
        (BankOp::Read, Outcome::Ok(BankRet::Balances(vec![(0, Some(zero)), (1, Some(one))])))
    }

    fn done() -> Outcome<BankRet> {
        Outcome::Ok(BankRet::Transferred)
    }

    /// An acknowledged transfer is in every later read, exactly once.
    #[test]
    fn an_acknowledged_transfer_is_in_the_ledger_once() {
        assert_eq!(judged(&[transfer(done()), read(7, 13)]), Verdict::Ok);
        for (zero, one) in [(10, 10), (4, 16)] {
            let verdict = judged(&[transfer(done()), read(zero, one)]);
            let summary = &verdict.violation().unwrap().summary;
            assert_eq!(
                *summary,
                format!("c0 read {zero} in account 0, but the transfers that clients observed allow 7")
            );
        }
    }

    /// A failed or declined transfer is in no read. A transfer of unknown outcome may be in some.
    #[test]
    fn a_transfer_of_unknown_outcome_may_or_may_not_be_in_the_ledger() {
        for never in [Outcome::Fail("".into()), Outcome::Ok(BankRet::Declined)] {
            assert_eq!(judged(&[transfer(never.clone()), read(10, 10)]), Verdict::Ok);
            assert!(judged(&[transfer(never), read(7, 13)]).violation().is_some());
        }
        let unknown = || transfer(Outcome::Info("".into()));
        assert_eq!(judged(&[unknown(), read(10, 10), read(7, 13)]), Verdict::Ok);
        assert!(judged(&[unknown(), read(4, 16)]).violation().is_some());
        assert_eq!(judged(&[read(10, 10), transfer(done())]), Verdict::Ok);
    }
}
