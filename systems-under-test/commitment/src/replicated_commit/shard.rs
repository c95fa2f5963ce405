//! The replicated state of a participant: a [`Ledger`], and the locks that isolate its transactions from each other.

use serde::{Deserialize, Serialize};
use stormglass_core::random::mix;
use stormglass_kit::{DigestMap, StateMachine};
use stormglass_state_machines::{Ledger, LedgerAnswer, LedgerCommand, Phase, Transaction};

use super::bugs::ReplicatedCommitBug;
use super::system::ReplicatedCommit;
use super::types::{Operation, Status};

/// The state machine of a participant.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub struct Shard {
    accounts: Vec<u64>,
    ledger: Ledger,
    /// The prepared transactions. Each locks the accounts of its operation.
    locks: DigestMap<Transaction, Operation>,
    /// Finished transactions stay here, so that a late `Prepare` locks nothing.
    statuses: DigestMap<Transaction, Status>,
    /// The planted bug `read-ignores-locks`.
    reads_ignore_locks: bool,
}

stormglass_kit::commands! {
    /// A command for a [`Shard`]. A repetition changes nothing.
    pub enum ShardCommand {
        /// Locks the accounts and reserves the money, or aborts.
        2 => Prepare {
            /// The transaction.
            txn: Transaction,
            /// The operation.
            op: Operation,
        } "prepare transaction {txn}: {op}",
        /// Applies the coordinator's decision, and releases the locks.
        3 => Finish {
            /// The transaction.
            txn: Transaction,
            /// The outcome.
            outcome: Status,
        } "finish transaction {txn} as {outcome}",
    }
}

impl Shard {
    pub(super) fn new(system: &ReplicatedCommit, accounts: Vec<u64>) -> Shard {
        let mut ledger = Ledger::default();
        for &account in &accounts {
            ledger.apply(LedgerCommand::Deposit { account, amount: system.settings().initial_balance });
        }
        Shard {
            accounts,
            ledger,
            reads_ignore_locks: system.has(ReplicatedCommitBug::ReadIgnoresLocks),
            ..Shard::default()
        }
    }

    pub(super) fn status(&self, txn: Transaction) -> Option<Status> {
        self.statuses.get(txn)
    }

    /// Whether a prepared transaction conflicts with this operation.
    pub(super) fn is_locked(&self, op: Operation) -> bool {
        if self.reads_ignore_locks && op == Operation::Read {
            return false;
        }
        self.locks.iter().any(|(_, other)| op.conflicts(other))
    }

    /// The balances that an operation reads. Transfers read nothing.
    pub(super) fn balances(&self, op: Operation) -> Vec<(u64, i64)> {
        let read = self.accounts.iter().filter(|_| op == Operation::Read);
        read.filter_map(|&account| Some((account, self.ledger.balance(account)?.cast_signed()))).collect()
    }

    /// The changes of accounts of this shard, the debit first. Each is a transaction of its own in the ledger.
    fn changes(&self, txn: Transaction, op: Operation) -> Vec<(Transaction, u64, i32)> {
        let Operation::Transfer { from, to, amount } = op else { return Vec::new() };
        let (debit, credit) = (Transaction(2 * txn.0), Transaction(2 * txn.0 + 1));
        let mut changes = vec![(debit, from.into(), -amount), (credit, to.into(), amount)];
        changes.retain(|&(_, account, _)| self.ledger.balance(account).is_some());
        changes
    }

    fn prepare(&mut self, txn: Transaction, op: Operation) -> Status {
        if self.is_locked(op) {
            return Status::Aborted;
        }
        for (transaction, account, change) in self.changes(txn, op) {
            // Only the debit can fail, so there is nothing to undo.
            let answer = self.ledger.apply(LedgerCommand::Prepare { transaction, account, change });
            if answer == LedgerAnswer::Phase(Phase::Aborted) {
                return Status::Declined;
            }
        }
        self.locks.insert(txn, op);
        Status::Open
    }

    fn finish(&mut self, txn: Transaction, outcome: Status) -> Status {
        let Some(op) = self.locks.remove(txn) else { return self.status(txn).unwrap_or(outcome) };
        for (transaction, ..) in self.changes(txn, op) {
            self.ledger.apply(match outcome {
                Status::Committed => LedgerCommand::Commit { transaction },
                _ => LedgerCommand::Abort { transaction },
            });
        }
        outcome
    }
}

impl StateMachine for Shard {
    const NAME: &'static str = "shard";
    type Command = ShardCommand;
    type Answer = Status;

    fn apply(&mut self, command: ShardCommand) -> Status {
        let (txn, status) = match command {
            ShardCommand::Prepare { txn, op } => {
                (txn, self.status(txn).unwrap_or_else(|| self.prepare(txn, op)))
            }
            ShardCommand::Finish { txn, outcome } => (txn, self.finish(txn, outcome)),
        };
        self.statuses.insert(txn, status);
        status
    }

    fn read(&self, _command: ShardCommand) -> Option<Status> {
        None
    }

    fn digest(&self) -> u64 {
        mix(mix(self.ledger.digest(), self.locks.digest()), self.statuses.digest())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_prepared_transaction_holds_locks_and_only_a_committed_one_moves_money() {
        let mut shard = Shard::new(&ReplicatedCommit::default(), vec![0, 2]);
        let transfer = |amount| Operation::Transfer { from: 0, to: 2, amount };
        let prepare = |txn, op| ShardCommand::Prepare { txn: Transaction(txn), op };
        let finish = |txn, outcome| ShardCommand::Finish { txn: Transaction(txn), outcome };
        for (command, status) in [
            (prepare(1, transfer(21)), Status::Declined),
            (finish(2, Status::Aborted), Status::Aborted),
            (prepare(2, transfer(1)), Status::Aborted),
            (prepare(3, transfer(5)), Status::Open),
            (prepare(3, transfer(5)), Status::Open),
            (prepare(4, Operation::Read), Status::Aborted),
            (finish(3, Status::Committed), Status::Committed),
            (prepare(5, transfer(7)), Status::Open),
            (finish(5, Status::Aborted), Status::Aborted),
        ] {
            assert_eq!(shard.apply(command), status, "{command}");
        }
        assert_eq!(shard.balances(Operation::Read), [(0, 15), (2, 25)]);
    }
}
