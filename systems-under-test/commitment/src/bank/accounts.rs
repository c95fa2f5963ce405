//! The accounts of one participant, and the transactions that lock them.
//!
//! Lock conflicts follow wait-die: a transaction waits for younger ones and aborts if it conflicts with an older one, so
//! transactions cannot wait in a circle (Rosenkrantz, Stearns and Lewis, *System Level Concurrency Control for
//! Distributed Database Systems*, ACM TODS 3(2), 1978). An operation keeps its age across attempts, so it becomes the
//! oldest at some time, and there is no starvation.

use super::work::{Decision, Refusal, Work};
use stormglass_core::numbered::sort_by;
use stormglass_core::sorted::SortedMap;

/// The accounts of one participant. `T` is the id of a transaction.
#[derive(Clone, Debug)]
pub(crate) struct Accounts<T> {
    /// The committed balances.
    balances: SortedMap<u64, i64>,
    /// Transactions that hold their locks until their outcome is known.
    locked: SortedMap<T, LockRequest<T>>,
    /// Transactions that wait for the locks of younger ones.
    waiting: SortedMap<T, LockRequest<T>>,
}

/// The work that a transaction requests from this participant.
#[derive(Clone, Copy, Debug)]
pub(crate) struct LockRequest<T> {
    /// The first transaction for the same operation. A smaller id is older.
    pub(crate) age: T,
    pub(crate) work: Work,
}

impl<T: Ord> LockRequest<T> {
    /// Whether this transaction must abort instead of waiting for `other`, because `other` is older.
    fn loses_to(&self, other: &LockRequest<T>) -> bool {
        other.age <= self.age && other.work.conflicts(&self.work)
    }
}

/// Whether a transaction may start its work.
pub(crate) enum Admission {
    Granted,
    Waits,
    Refused(Refusal),
}

impl<T: Copy + Ord> Accounts<T> {
    pub(crate) fn new(accounts: impl Iterator<Item = u64>, initial_balance: i64) -> Accounts<T> {
        let balances = accounts.map(|account| (account, initial_balance)).collect();
        Accounts { balances, locked: SortedMap::new(), waiting: SortedMap::new() }
    }

    /// Requests the locks of a transaction. After a conflict with an older transaction it is refused, after one with a
    /// younger transaction it waits.
    pub(crate) fn request(&mut self, txn: T, request: LockRequest<T>) -> Admission {
        let admission = self.admission(&request);
        match admission {
            Admission::Granted => self.lock(txn, request),
            Admission::Waits => {
                self.waiting.insert(txn, request);
            }
            Admission::Refused(_) => {}
        }
        admission
    }

    fn admission(&self, request: &LockRequest<T>) -> Admission {
        let mut others = self.locked.values().chain(self.waiting.values());
        if others.any(|other| request.loses_to(other)) {
            return Admission::Refused(Refusal::Busy);
        }
        if self.locked.values().any(|other| other.work.conflicts(&request.work)) {
            return Admission::Waits;
        }
        let short = request
            .work
            .changes()
            .any(|change| self.balances.get(&change.account).is_none_or(|balance| balance + change.by < 0));
        if short { Admission::Refused(Refusal::Declined) } else { Admission::Granted }
    }

    /// Gives a transaction its locks. After a restart, transactions with a yes vote get them back.
    pub(crate) fn lock(&mut self, txn: T, request: LockRequest<T>) {
        self.locked.insert(txn, request);
    }

    pub(crate) fn is_waiting(&self, txn: T) -> bool {
        self.waiting.contains_key(&txn)
    }

    /// The transactions that wait for locks, oldest first. After locks were released, each must be requested again.
    pub(crate) fn waiting(&self) -> Vec<T> {
        let mut waiting: Vec<(T, T)> =
            self.waiting.iter().map(|(&txn, request)| (request.age, txn)).collect();
        sort_by(&mut waiting, Ord::cmp);
        waiting.into_iter().map(|(_, txn)| txn).collect()
    }

    /// Removes a transaction from those that wait, so that its locks can be requested again.
    pub(crate) fn stop_waiting(&mut self, txn: T) -> Option<LockRequest<T>> {
        self.waiting.remove(&txn)
    }

    /// The balances that a transaction reads while it holds its locks. Transfers read nothing.
    pub(crate) fn read(&self, txn: T) -> Vec<(u64, i64)> {
        match self.locked.get(&txn) {
            Some(LockRequest { work: Work::Read, .. }) => {
                self.balances.iter().map(|(&account, &balance)| (account, balance)).collect()
            }
            _ => Vec::new(),
        }
    }

    /// Applies the outcome of a transaction: its work is committed or dropped, and its locks are released.
    pub(crate) fn finish(&mut self, txn: T, decision: Decision) {
        self.waiting.remove(&txn);
        if let (Some(request), Decision::Commit) = (self.locked.remove(&txn), decision) {
            for change in request.work.changes() {
                *self.balances.entry(change.account).or_default() += change.by;
            }
        }
    }

    /// The work for which a transaction holds locks.
    pub(crate) fn locked_for(&self, txn: T) -> Option<Work> {
        self.locked.get(&txn).map(|request| request.work)
    }
}
