//! Lists: reads reveal the order of versions.
//!
//! A read of a list returns all appends in order. So the longest read of a key gives the order of its versions, and
//! every other read must be a prefix of it (Elle, section 4). Committed appends that the longest read does not contain
//! come after it, in an unknown order.
//!
//! ```text
//! steps ──first pass──▶ appends, longest reads ──orders──▶ order of each key
//!                                                            │
//!               reads ──read checks──▶ anomalies of single reads, external reads ──edges──▶ dependencies
//! ```
//!
//! An append is *kept* if it is in the order of its key: it was read, and its transaction did not fail.

mod edges;
mod first_pass;
mod orders;
mod read_checks;
mod reasons;

use hashbrown::HashTable;
use stormglass_core::history::Operation;
use stormglass_core::op::txn::{ListReads, ListTxn};

use super::common::{CommitStatus, ReadKind};
use super::findings::Findings;
use super::intern::{Interner, hash_write};
use super::weak::Facts;

/// Marks a missing append, position or read.
const NONE: u32 = u32::MAX;

/// The position of an append that was read although its transaction failed.
const ABORTED: u32 = u32::MAX - 1;

type ListOperation = Operation<ListTxn, ListReads>;

/// One append of a transaction.
#[derive(Clone, Copy)]
struct Append {
    value: u64,
    transaction: u32,
    key: u32,
    /// Its position among the kept appends of its key; [`ABORTED`]; or [`NONE`] if the longest read does not contain
    /// it.
    place: u32,
    /// Whether it is the last append of its transaction to this key.
    is_final: bool,
}

/// A read of a list: its transaction, and its number among the reads of that transaction.
#[derive(Clone, Copy)]
struct ReadId {
    transaction: u32,
    slot: u32,
}

/// The order of the versions of one key.
struct Order {
    /// The longest read. Of equally long ones, the first.
    longest: Option<ReadId>,
    /// The kept appends in order.
    kept: Vec<u32>,
    /// For each prefix of the longest read, how many of its elements are kept. Empty if all are.
    kept_before: Vec<u32>,
    /// Whether some read is not a prefix of the longest one.
    is_disputed: bool,
}

/// A read that returned an empty list or a version of another transaction.
#[derive(Clone, Copy)]
struct ExternalRead {
    transaction: u32,
    key: u32,
    /// The number of kept appends in its result.
    length: u32,
    /// Whether the transaction then appended to the key, without reading another version in between.
    updates: bool,
    kind: ReadKind,
}

/// The reads and appends of a history of lists.
pub(crate) struct Lists<'a> {
    operations: &'a [ListOperation],
    statuses: Vec<CommitStatus>,
    keys: Interner,
    /// In order of transactions and steps.
    appends: Vec<Append>,
    /// The index of the first append of each transaction.
    starts: Vec<u32>,
    /// The appends by key and value.
    table: HashTable<u32>,
    /// The key number of each step of each transaction.
    step_keys: Vec<u32>,
    orders: Vec<Order>,
    /// In order of transactions and steps.
    reads: Vec<ExternalRead>,
}

impl<'a> Lists<'a> {
    /// Reads a history. Fails if the history is invalid.
    pub(crate) fn new(operations: &'a [ListOperation], findings: &mut Findings) -> Result<Lists<'a>, String> {
        let mut lists = first_pass::first_pass(operations)?;
        lists.order_versions(findings);
        lists.judge_reads(findings);
        Ok(lists)
    }

    /// The outcome of each transaction.
    pub(crate) fn statuses(&self) -> &[CommitStatus] {
        &self.statuses
    }

    /// The input of the checks of the weaker levels.
    pub(crate) fn facts(&self, processes: Vec<(u32, u32)>) -> Facts {
        let writer = |append: &u32| self.appends[*append as usize].transaction;
        let read = |read: &ExternalRead| {
            let last = (read.length as usize).checked_sub(1);
            let last = last.map(|last| writer(&self.orders[read.key as usize].kept[last]));
            (read.transaction, read.key, last)
        };
        let is_version = |append: &&Append| {
            append.is_final && self.statuses[append.transaction as usize] == CommitStatus::Committed
        };
        let mut versions: Vec<(u32, u32)> = Vec::new();
        for order in &self.orders {
            versions.extend(order.kept.windows(2).map(|pair| (writer(&pair[0]), writer(&pair[1]))));
        }
        for unread in self.appends.iter().filter(is_version).filter(|append| append.place == NONE) {
            let last = self.orders[unread.key as usize].kept.last();
            versions.extend(last.map(|last| (writer(last), unread.transaction)));
        }
        let mut writes: Vec<(u32, u32)> =
            self.appends.iter().filter(is_version).map(|append| (append.transaction, append.key)).collect();
        writes.sort_unstable();
        Facts {
            keys: self.keys.names().to_vec(),
            transactions: self.operations.len(),
            reads: self.reads.iter().map(read).collect(),
            writes,
            versions,
            processes,
        }
    }

    /// The appends of a transaction, with their numbers.
    fn appends_of(&self, transaction: u32) -> impl Iterator<Item = (u32, &Append)> {
        let range = self.starts[transaction as usize]..self.starts[transaction as usize + 1];
        range.map(|index| (index, &self.appends[index as usize]))
    }

    /// The result of a read.
    fn list(&self, read: ReadId) -> &'a [u64] {
        let reads = self.operations[read.transaction as usize].outcome.ok();
        reads.map_or(&[], |reads| &reads.0[read.slot as usize])
    }

    /// The append of `value` to `key`.
    fn find(&self, key: u32, value: u64) -> Option<u32> {
        let same = |&known: &u32| {
            let append = &self.appends[known as usize];
            append.key == key && append.value == value
        };
        self.table.find(hash_write((key, value)), same).copied()
    }
}
