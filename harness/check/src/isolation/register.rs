//! Registers: what reads and writes reveal about the order of versions.
//!
//! No value is written twice to one key, so each read identifies its writer. The order of versions must be inferred. Only
//! certain facts are used:
//!
//! * the initial version, which is empty, comes before all others;
//! * if a transaction reads a version and then writes the key, its own version comes directly after it, or an update was
//!   lost;
//! * at levels that respect real time, versions do too.
//!
//! If some levels remain undecided, the checker searches for an order of all transactions that explains all reads (see
//! [`serial`](super::serial)).

mod blocks;
mod edges;
mod first_pass;
mod realtime;
mod reasons;

use hashbrown::HashTable;
use stormglass_core::history::Operation;
use stormglass_core::op::txn::{RegisterReads, RegisterTxn};

use self::blocks::Blocks;
use super::common::{CommitStatus, ReadKind, returned};
use super::findings::Findings;
use super::intern::Interner;
use super::serial::Accesses;
use super::weak::Facts;

/// Marks the initial version, which no transaction wrote.
const INITIAL: u32 = u32::MAX;

/// Marks the version that a blind write replaced: its transaction had not read the key.
const BLIND: u32 = u32::MAX - 1;

/// Marks a value that is not computed yet.
const OPEN: u32 = u32::MAX - 2;

type RegisterOperation = Operation<RegisterTxn, RegisterReads>;

/// One write of a transaction.
#[derive(Clone, Copy)]
struct Write {
    value: u64,
    transaction: u32,
    key: u32,
    /// Whether it is the last write of its transaction to this key.
    is_final: bool,
}

/// A read that returned the initial version or a version of another transaction.
#[derive(Clone, Copy)]
struct ExternalRead {
    transaction: u32,
    key: u32,
    /// The write that it returned, or [`INITIAL`].
    version: u32,
    /// Whether the transaction then wrote the key, without reading another version in between.
    updates: bool,
    kind: ReadKind,
}

/// The reads and writes of a history of registers.
pub(crate) struct Registers<'a> {
    operations: &'a [RegisterOperation],
    statuses: Vec<CommitStatus>,
    keys: Interner,
    /// In order of transactions and steps.
    writes: Vec<Write>,
    /// The index of the first write of each transaction.
    starts: Vec<u32>,
    /// The writes by key and value.
    table: HashTable<u32>,
    /// The key number of each step of each transaction.
    step_keys: Vec<u32>,
    /// In order of transactions and steps. Reads of unwritten and aborted versions are missing.
    reads: Vec<ExternalRead>,
    blocks: Blocks,
}

impl<'a> Registers<'a> {
    /// Reads a history. Fails if the history is invalid.
    pub(crate) fn new(
        operations: &'a [RegisterOperation],
        findings: &mut Findings,
    ) -> Result<Registers<'a>, String> {
        let mut registers = first_pass::first_pass(operations)?;
        registers.judge_reads(findings);
        Ok(registers)
    }

    /// The outcome of each transaction.
    pub(crate) fn statuses(&self) -> &[CommitStatus] {
        &self.statuses
    }

    /// Whether a write installed a version.
    fn counts(&self, write: &Write) -> bool {
        write.is_final && self.statuses[write.transaction as usize] == CommitStatus::Committed
    }

    /// Whether a version is in the order of its key. Intermediate versions are not.
    fn is_installed(&self, version: u32) -> bool {
        self.writes.get(version as usize).is_none_or(|write| write.is_final)
    }

    /// Key and transaction of each final write that took effect, sorted.
    fn installed(&self) -> Vec<(u32, u32)> {
        let counting = self.writes.iter().filter(|write| self.counts(write));
        let mut installed: Vec<(u32, u32)> = counting.map(|write| (write.key, write.transaction)).collect();
        installed.sort_unstable();
        installed
    }

    /// The input of the checks of the weaker levels.
    pub(crate) fn facts(&self, processes: Vec<(u32, u32)>) -> Facts {
        let mut writes: Vec<(u32, u32)> =
            self.installed().into_iter().map(|(key, transaction)| (transaction, key)).collect();
        writes.sort_unstable();
        let read = |read: &ExternalRead| (read.transaction, read.key, self.writer(read.version));
        Facts {
            keys: self.keys.names().to_vec(),
            transactions: self.operations.len(),
            reads: self.reads.iter().map(read).collect(),
            writes,
            versions: Vec::new(),
            processes,
        }
    }

    /// The input of the search for a serial order.
    pub(crate) fn accesses(&self) -> Accesses {
        let counts = |transaction: u32| self.statuses[transaction as usize] == CommitStatus::Committed;
        // The rank of a transaction: when it completed, or when the first transaction that read from it completed.
        let mut rank = vec![None; self.operations.len()];
        for (index, operation) in
            self.operations.iter().enumerate().filter(|(index, _)| counts(*index as u32))
        {
            rank[index] = Some(returned(operation).unwrap_or(u64::MAX));
        }
        for read in self.first_reads() {
            if let Some(writer) = self.writer(read.version) {
                let completed = returned(&self.operations[read.transaction as usize]);
                rank[writer as usize] = rank[writer as usize].min(completed.or(Some(u64::MAX)));
            }
        }
        let initial = |key: u32| self.writes.len() as u32 + key;
        let read = |read: &ExternalRead| {
            let shown = if read.version == INITIAL { initial(read.key) } else { read.version };
            (read.transaction, read.key, shown)
        };
        let written = self.writes.iter().enumerate();
        Accesses {
            rank,
            begun: self.operations.iter().map(|operation| operation.invoked.rank).collect(),
            reads: self.first_reads().map(read).collect(),
            writes: written
                .filter(|(_, write)| write.is_final && counts(write.transaction))
                .map(|(index, write)| (write.transaction, write.key, index as u32))
                .collect(),
            initial: (0..self.keys.len() as u32).map(initial).collect(),
            versions: self.writes.len() + self.keys.len(),
        }
    }

    /// The first read of each key by each transaction. Only these order transactions.
    fn first_reads(&self) -> impl Iterator<Item = &ExternalRead> {
        self.reads.iter().filter(|read| read.kind == ReadKind::First)
    }

    /// The writes of a transaction.
    fn writes_of(&self, transaction: u32) -> &[Write] {
        let range =
            self.starts[transaction as usize] as usize..self.starts[transaction as usize + 1] as usize;
        &self.writes[range]
    }

    /// The transaction that wrote a version; `None` for the initial one.
    fn writer(&self, version: u32) -> Option<u32> {
        self.writes.get(version as usize).map(|write| write.transaction)
    }

    /// The external reads of a transaction.
    fn reads_of(&self, transaction: u32) -> &[ExternalRead] {
        let first = self.reads.partition_point(|read| read.transaction < transaction);
        let count = self.reads[first..].partition_point(|read| read.transaction == transaction);
        &self.reads[first..first + count]
    }
}
