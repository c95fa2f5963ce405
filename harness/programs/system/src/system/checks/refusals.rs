//! Finds the refusals for which a history has no reason. A service that refuses everything would pass all checks of consistency.

use std::collections::{BTreeMap, BTreeSet};

use stormglass_core::history::{History, OperationId, Outcome};
use stormglass_core::op::bank::BankOp;
use stormglass_core::time::Time;

use crate::system::workloads::kind::BALANCE;
use crate::system::workloads::operation::{Answer, Operation};

/// What is wrong with each such refusal, by the rank of its invocation.
///
/// A plan can skip a release, and the lock is then rightly refused until its lease ends.
pub(super) fn needless(history: &History<Operation, Answer>) -> BTreeMap<u64, &'static str> {
    let (mut holders, mut refusals) = (BTreeMap::new(), BTreeMap::new());
    // Each account has at least this much, whatever the transfers without an answer have done.
    let mut balances: BTreeMap<u64, i64> = BTreeMap::new();
    for one in history.operations() {
        let mut note =
            |is_needless: bool, why| refusals.extend(is_needless.then_some((one.invoked.rank, why)));
        match (&one.op, one.outcome.ok().map(Answer::is_refusal)) {
            (Operation::Acquire { lock }, Some(true)) => {
                note(!holders.contains_key(lock), "a lock that no client holds was refused");
            }
            (Operation::Acquire { lock }, Some(false)) => _ = holders.insert(lock, (one.client, true)),
            // Only the first use counts, because a lease can end before a later one.
            (Operation::Use { lock }, refused) if holders.get(lock) == Some(&(one.client, true)) => {
                holders.insert(lock, (one.client, false));
                note(refused == Some(true), "the newest token was refused");
            }
            (Operation::Release { lock }, _) => {
                holders.retain(|&held, &mut (by, _)| (held, by) != (lock, one.client));
            }
            (&Operation::Bank(BankOp::Transfer { from, amount, .. }), Some(true)) => {
                let is_covered = amount <= *balances.get(&from).unwrap_or(&BALANCE);
                note(is_covered, "a transfer was refused although the account had the money");
            }
            (&Operation::Bank(BankOp::Transfer { from, to, amount }), refused)
                if !matches!(one.outcome, Outcome::Fail(_)) =>
            {
                *balances.entry(from).or_insert(BALANCE) -= amount;
                *balances.entry(to).or_insert(BALANCE) += if refused.is_some() { amount } else { 0 };
            }
            _ => {}
        }
    }
    refusals
}

/// The needless refusals after `from` of those locks that no client can have got since the faults were `healed`.
pub(super) fn of_stuck_locks(
    history: &History<Operation, Answer>,
    healed: Time,
    from: Time,
) -> Vec<OperationId> {
    let (needless, mut moving, mut refusals) = (needless(history), BTreeSet::new(), Vec::new());
    for (index, one) in history.operations().iter().enumerate() {
        let (Operation::Acquire { lock } | Operation::Release { lock }) = one.op else { continue };
        if !one.outcome.ok().is_some_and(Answer::is_refusal) {
            moving.extend(one.completed.is_none_or(|it| it.at >= healed).then_some(lock));
        } else if one.invoked.at >= from && needless.contains_key(&one.invoked.rank) {
            refusals.push((lock, OperationId(index)));
        }
    }
    refusals.into_iter().filter(|(lock, _)| !moving.contains(lock)).map(|(_, id)| id).collect()
}

#[cfg(test)]
mod tests {
    use stormglass_core::id::{ClientId, ProcessId};
    use stormglass_core::op::lock::LockRet;

    use super::*;
    use crate::system::workloads::operation::Returned;

    #[test]
    fn a_refusal_is_needless_only_after_the_holder_was_asked_to_release() {
        let (mut history, acquire) = (History::new(), Operation::Acquire { lock: 0 });
        for (client, op, returned) in [
            (0, acquire.clone(), LockRet::Acquired(Some(1))),
            (1, Operation::Release { lock: 0 }, LockRet::Refused),
            (1, acquire.clone(), LockRet::Refused),
            (0, Operation::Release { lock: 0 }, LockRet::Released),
            (1, acquire, LockRet::Refused),
        ] {
            let id = history.invoke(ProcessId(client.into()), ClientId(client), op, Time::ZERO);
            history.complete(id, Outcome::Ok(Returned::Lock(returned).into()), None, Time::ZERO);
        }
        assert_eq!(Vec::from_iter(needless(&history).into_keys()), [history.operations()[4].invoked.rank]);
    }
}
