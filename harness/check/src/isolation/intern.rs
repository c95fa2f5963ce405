//! Maps 64-bit names (keys and processes) to small numbers.

use hashbrown::HashTable;
use stormglass_core::random::mix;

/// Names, numbered in order of first use.
pub(crate) struct Interner {
    table: HashTable<u32>,
    names: Vec<u64>,
}

impl Interner {
    pub(crate) fn new() -> Interner {
        Interner { table: HashTable::new(), names: Vec::new() }
    }

    /// The number of this name. Assigns the next one if the name is new.
    #[inline]
    pub(crate) fn number(&mut self, name: u64) -> u32 {
        let Interner { table, names } = self;
        let fresh = names.len() as u32;
        let named = |&known: &u32| names[known as usize];
        let entry = table.entry(mix(1, name), |known| named(known) == name, |known| mix(1, named(known)));
        let number = *entry.or_insert(fresh).get();
        if number == fresh {
            names.push(name);
        }
        number
    }

    /// The name with this number.
    pub(crate) fn name(&self, number: u32) -> u64 {
        self.names[number as usize]
    }

    /// All names, by their numbers.
    pub(crate) fn names(&self) -> &[u64] {
        &self.names
    }

    /// The number of names.
    pub(crate) fn len(&self) -> usize {
        self.names.len()
    }
}

/// The hash of a write's key and value. Nearby values of a key are close together in a table, because they are used together.
#[inline]
pub(crate) fn hash_write((key, value): (u32, u64)) -> u64 {
    mix(u64::from(key), value >> 3) & !7 | value & 7
}
