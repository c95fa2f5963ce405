//! The replicated state of the coordinator: the transactions that are not finished, and the last request of each client.

use serde::{Deserialize, Serialize};
use stormglass_core::id::ClientId;
use stormglass_core::random::mix;
use stormglass_kit::{Digest, DigestMap, StateMachine};
use stormglass_state_machines::Transaction;

use super::bugs::ReplicatedCommitBug;
use super::system::ReplicatedCommit;
use super::types::{Operation, Status};

/// The state machine of the coordinator.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub struct Decisions {
    last: Transaction,
    transactions: DigestMap<Transaction, Record>,
    sessions: DigestMap<ClientId, Record>,
    /// The planted bug `decision-overwritten`.
    overwrites: bool,
    /// The planted bug `begun-twice`.
    begins_twice: bool,
}

/// A request and its outcome.
#[derive(Clone, Copy, Debug, Serialize, Deserialize)]
pub(super) struct Record {
    pub(super) client: ClientId,
    pub(super) sequence: u64,
    pub(super) op: Operation,
    pub(super) status: Status,
}

stormglass_kit::commands! {
    /// A command for [`Decisions`].
    pub enum DecisionCommand {
        /// Begins the next transaction, unless the request is an old one.
        2 => Begin {
            /// The client.
            client: ClientId,
            /// The client's number of the request.
            sequence: u64,
            /// The operation.
            op: Operation,
        } "begin {op} ({client} #{sequence})",
        /// Decides a transaction, unless it is decided.
        3 => Decide {
            /// The transaction.
            txn: Transaction,
            /// The outcome.
            outcome: Status,
        } "decide transaction {txn} as {outcome}",
        /// Removes the oldest transactions, which all their shards have finished.
        4 => Forget {
            /// The last of them.
            through: Transaction,
        } "forget transactions up to {through}",
    }
}

impl Decisions {
    pub(super) fn new(system: &ReplicatedCommit) -> Decisions {
        Decisions {
            overwrites: system.has(ReplicatedCommitBug::DecisionOverwritten),
            begins_twice: system.has(ReplicatedCommitBug::BegunTwice),
            ..Decisions::default()
        }
    }

    /// The transactions that are not forgotten, oldest first.
    pub(super) fn transactions(&self) -> impl Iterator<Item = (Transaction, Record)> {
        self.transactions.iter()
    }

    /// The last request of a client, unless `sequence` is a later one.
    pub(super) fn known(&self, client: ClientId, sequence: u64) -> Option<Record> {
        self.sessions.get(client).filter(|last| last.sequence >= sequence)
    }

    fn begin(&mut self, record: Record) {
        if self.known(record.client, record.sequence).is_none() || self.begins_twice {
            self.last.0 += 1;
            self.transactions.insert(self.last, record);
            self.sessions.insert(record.client, record);
        }
    }

    fn decide(&mut self, txn: Transaction, status: Status) {
        let open = |record: &Record| record.status == Status::Open || self.overwrites;
        let Some(record) = self.transactions.get(txn).filter(open) else { return };
        let record = Record { status, ..record };
        self.transactions.insert(txn, record);
        if self.sessions.get(record.client).is_some_and(|last| last.sequence == record.sequence) {
            self.sessions.insert(record.client, record);
        }
    }

    fn forget(&mut self, through: Transaction) {
        let first = self.transactions().next().map_or(u64::MAX, |(txn, _)| txn.0);
        for txn in first..=through.0 {
            self.transactions.remove(Transaction(txn));
        }
    }
}

impl StateMachine for Decisions {
    const NAME: &'static str = "decisions";
    type Command = DecisionCommand;
    /// The latest transaction.
    type Answer = Transaction;

    fn apply(&mut self, command: DecisionCommand) -> Transaction {
        match command {
            DecisionCommand::Begin { client, sequence, op } => {
                self.begin(Record { client, sequence, op, status: Status::Open });
            }
            DecisionCommand::Decide { txn, outcome } => self.decide(txn, outcome),
            DecisionCommand::Forget { through } => self.forget(through),
        }
        self.last
    }

    fn read(&self, _command: DecisionCommand) -> Option<Transaction> {
        None
    }

    fn digest(&self) -> u64 {
        mix(mix(self.last.0, self.transactions.digest()), self.sessions.digest())
    }
}

impl Digest for Record {
    fn digest(self) -> u64 {
        ((self.client, self.sequence), (self.op, self.status)).digest()
    }
}
