//! The durable state of a library. It is kept in memory, and each change is a record for the journal.
//!
//! The records of one round of the server are atomic. This is more than the libraries require, so a torn write is never the cause of a failure.

use std::cell::RefCell;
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
            _ => {
                let list = &mut self.lists[target as usize];
                list.truncate(words[1] as usize);
                list.drain(..list.len().min(words[0] as usize));
            }
        }
    }
}
