//! The keys of a history, numbered in order of first use.

use crate::linearizability::fingerprint;
use crate::linearizability::table::Table;

/// Numbers keys.
pub(crate) struct Keys<K> {
    /// In order of first use.
    pub(crate) all: Vec<K>,
    table: Table,
    /// The last used key, which is often used again.
    last: u32,
}

impl<K: std::hash::Hash + Eq> Keys<K> {
    pub(crate) fn new() -> Self {
        Keys { all: Vec::new(), table: Table::new(0), last: 0 }
    }

    /// The index of a key. A new key is added.
    #[inline]
    pub(crate) fn number(&mut self, key: K) -> u32 {
        if self.all.get(self.last as usize).is_some_and(|last| *last == key) {
            return self.last;
        }
        let fresh = self.all.len() as u32;
        let Keys { all, table, .. } = self;
        table.reserve(all.len(), |known| fingerprint::state(&all[known as usize]) as u64);
        let hash = fingerprint::state(&key) as u64;
        let number = table.find_or_insert(hash, fresh, |known| all[known as usize] == key);
        if number == fresh {
            all.push(key);
        }
        self.last = number;
        number
    }

    /// The index of a key that exists.
    pub(crate) fn find(&self, key: &K) -> Option<u32> {
        if self.all.get(self.last as usize).is_some_and(|last| last == key) {
            return Some(self.last);
        }
        let hash = fingerprint::state(key) as u64;
        self.table.find(hash, |known| self.all[known as usize] == *key)
    }
}
