//! The durable state of a library. It is kept in memory, and each change is a record for the journal.
//!
//! The records of one round of the server are atomic. This is more than the libraries require, so a torn write is never the cause of a failure.

use std::cell::RefCell;
use std::collections::BTreeMap;
use std::rc::Rc;

use crate::entry::{Entry, Words};

/// A kind of change, the number of its register or list, and its value.
pub(crate) type Record = [u64; 8];
/// Some libraries own their storage, and the server needs it too.
pub(crate) type SharedStore = Rc<RefCell<Store>>;

const BEGIN: u64 = 0;
const COMMIT: u64 = 1;
const SET: u64 = 2;
const PUSH: u64 = 3;
const KEEP: u64 = 4;
/// A part of a blob: a word with its start and end, and up to `PART` bytes.
const BLOB: u64 = 5;
const PART: usize = 40;

#[derive(Clone, Copy)]
pub(crate) enum Register {
    Boots,
    /// A term with its vote, or a ballot.
    Promise,
    Accepted,
    Decided,
    Trimmed,
    Compacted,
}

#[derive(Clone, Copy)]
pub(crate) enum List {
    Log,
    Snapshot,
}

#[derive(Default)]
pub(crate) struct Store {
    registers: [Option<Words>; Register::Compacted as usize + 1],
    lists: [Vec<Entry>; 2],
    /// For libraries that have their own encoding.
    blobs: BTreeMap<u64, Vec<u8>>,
    changes: Vec<Record>,
}

impl Store {
    /// The state after all complete rounds in these records.
    pub(crate) fn recover(records: &[Record]) -> Store {
        let mut store = Store::default();
        for round in records.split(|record| record[0] == BEGIN) {
            if let [changes @ .., [COMMIT, ..]] = round {
                changes.iter().for_each(|&record| store.apply(record));
            }
        }
        store
    }

    /// The records of this round. There are none if nothing has changed.
    pub(crate) fn take_round(&mut self) -> Vec<Record> {
        if !self.changes.is_empty() {
            self.changes.insert(0, [BEGIN; 8]);
            self.changes.push([COMMIT; 8]);
        }
        std::mem::take(&mut self.changes)
    }

    pub(crate) fn get(&self, register: Register) -> Option<Words> {
        self.registers[register as usize]
    }

    /// The first word of a register; zero if it was never set.
    pub(crate) fn number(&self, register: Register) -> u64 {
        self.get(register).unwrap_or_default()[0]
    }

    pub(crate) fn set(&mut self, register: Register, words: &[u64]) {
        self.change(SET, register as u64, words);
    }

    pub(crate) fn list(&self, list: List) -> &[Entry] {
        &self.lists[list as usize]
    }

    pub(crate) fn push(&mut self, list: List, entry: Entry) {
        self.change(PUSH, list as u64, &entry.encode());
    }

    /// Removes all entries outside `from..to`.
    pub(crate) fn keep(&mut self, list: List, from: u64, to: u64) {
        self.change(KEEP, list as u64, &[from, to]);
    }

    /// Empty if it was never set.
    pub(crate) fn blob(&self, key: u64) -> &[u8] {
        self.blobs.get(&key).map_or(&[], Vec::as_slice)
    }

    pub(crate) fn set_blob(&mut self, key: u64, bytes: &[u8]) {
        for start in (0..bytes.len().max(1)).step_by(PART) {
            let end = bytes.len().min(start + PART);
            let mut words = [(start as u64) << 32 | end as u64, 0, 0, 0, 0, 0];
            for (at, &byte) in bytes[start..end].iter().enumerate() {
                words[1 + at / 8] |= u64::from(byte) << (at % 8 * 8);
            }
            self.change(BLOB, key, &words);
        }
    }

    /// How many entries the snapshot has.
    pub(crate) fn applied(&self) -> u64 {
        self.list(List::Snapshot).len() as u64
    }

    /// Replaces the snapshot. A log of blobs, which spans from `Compacted` to `Accepted`, is then empty.
    pub(crate) fn install(&mut self, entries: &[Entry]) {
        let same = self.list(List::Snapshot).iter().zip(entries).take_while(|(old, new)| old == new).count();
        self.keep(List::Snapshot, 0, same as u64);
        entries[same..].iter().for_each(|&entry| self.push(List::Snapshot, entry));
        self.set(Register::Compacted, &[self.applied()]);
        self.set(Register::Accepted, &[self.applied()]);
    }

    /// Makes `index` the last one in a log of blobs.
    pub(crate) fn end_log_at(&mut self, index: u64) {
        let last = self.number(Register::Accepted);
        assert!(index <= last + 1, "the library appends entry {index} to a log that ends at {last}");
        self.set(Register::Accepted, &[index]);
    }

    fn change(&mut self, kind: u64, target: u64, words: &[u64]) {
        let mut record = [kind, target, 0, 0, 0, 0, 0, 0];
        record[2..][..words.len()].copy_from_slice(words);
        self.apply(record);
        self.changes.push(record);
    }

    fn apply(&mut self, [kind, target, words @ ..]: Record) {
        match kind {
            SET => self.registers[target as usize] = Some(words),
            PUSH => self.lists[target as usize].push(Entry::decode(words)),
            BLOB => {
                let blob = self.blobs.entry(target).or_default();
                blob.truncate((words[0] >> 32) as usize);
                words[1..].iter().for_each(|word| blob.extend_from_slice(&word.to_le_bytes()));
                blob.truncate(words[0] as u32 as usize);
            }
            _ => {
                let list = &mut self.lists[target as usize];
                list.truncate(words[1] as usize);
                list.drain(..list.len().min(words[0] as usize));
            }
        }
    }
}
