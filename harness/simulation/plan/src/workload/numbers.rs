//! Small numbers in place of large ones.

use std::collections::BTreeMap;

/// Numbers values in the order in which they appear. Equal values get the same number, different values different ones.
pub(super) struct Numbers {
    first: u64,
    numbers: BTreeMap<u64, u64>,
}

impl Numbers {
    /// Starts with `first`.
    pub(super) const fn from(first: u64) -> Numbers {
        Numbers { first, numbers: BTreeMap::new() }
    }

    /// The number of this value.
    pub(super) fn of(&mut self, value: u64) -> u64 {
        let next = self.first + self.numbers.len() as u64;
        *self.numbers.entry(value).or_insert(next)
    }
}
