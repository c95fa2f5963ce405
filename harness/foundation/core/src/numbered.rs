//! A map with numbers as keys, and a sort by numbers, for large histories.
//!
//! A `BTreeMap` compiles to thousands of lines for each type of its values, and a sort for each type of its elements. Here
//! all types share the compiled code of one map and of one sort.

use std::cmp::Ordering;
use std::collections::BTreeMap;
use std::slice;

pub use crate::nearly_sorted::sort_nearly_sorted;

/// A map from numbers to values, in the order of the numbers. Entries cannot be removed.
///
/// ```
/// use stormglass_core::numbered::NumberMap;
///
/// let mut writes: NumberMap<Vec<&str>> = NumberMap::new();
/// writes.get_or_default(7).push("a");
/// writes.get_or_default(3).push("b");
/// assert_eq!(writes.get(7), Some(&vec!["a"]));
/// assert_eq!(writes.iter().map(|(key, _)| key).collect::<Vec<_>>(), [3, 7]);
/// ```
#[derive(Clone, Debug)]
pub struct NumberMap<V> {
    places: Places,
    /// In order of insertion.
    values: Vec<V>,
}

/// The index of each key's value.
#[derive(Clone, Debug)]
struct Places(BTreeMap<u64, usize>);

impl Places {
    fn find(&self, key: u64) -> Option<usize> {
        self.0.get(&key).copied()
    }

    fn find_or_insert(&mut self, key: u64, fresh: usize) -> usize {
        *self.0.entry(key).or_insert(fresh)
    }

    fn in_order(&self) -> Vec<(u64, usize)> {
        self.0.iter().map(|(&key, &at)| (key, at)).collect()
    }
}

impl<V> Default for NumberMap<V> {
    fn default() -> Self {
        NumberMap::new()
    }
}

impl<V> NumberMap<V> {
    /// An empty map.
    #[must_use]
    pub const fn new() -> Self {
        NumberMap { places: Places(BTreeMap::new()), values: Vec::new() }
    }

    /// The number of entries.
    #[must_use]
    pub const fn len(&self) -> usize {
        self.values.len()
    }

    /// Whether there are no entries.
    #[must_use]
    pub const fn is_empty(&self) -> bool {
        self.values.is_empty()
    }

    /// The value of a key.
    #[must_use]
    pub fn get(&self, key: u64) -> Option<&V> {
        self.places.find(key).map(|at| &self.values[at])
    }

    /// The value of a key, mutable.
    pub fn get_mut(&mut self, key: u64) -> Option<&mut V> {
        self.places.find(key).map(|at| &mut self.values[at])
    }

    /// The value of a key, which becomes `value` if there is none.
    pub fn get_or_insert(&mut self, key: u64, value: V) -> &mut V {
        let at = self.places.find_or_insert(key, self.values.len());
        if at == self.values.len() {
            self.values.push(value);
        }
        &mut self.values[at]
    }

    /// The value of a key, which becomes the default of its type if there is none.
    pub fn get_or_default(&mut self, key: u64) -> &mut V
    where
        V: Default,
    {
        self.get_or_insert(key, V::default())
    }

    /// The entries in the order of their keys.
    pub fn iter(&self) -> impl Iterator<Item = (u64, &V)> {
        self.places.in_order().into_iter().map(|(key, at)| (key, &self.values[at]))
    }

    /// The values in the order of their insertion.
    pub fn values(&self) -> slice::Iter<'_, V> {
        self.values.iter()
    }

    /// The values in the order of their insertion, mutable.
    pub fn values_mut(&mut self) -> slice::IterMut<'_, V> {
        self.values.iter_mut()
    }
}

/// Sorts items by a number. Items with equal numbers keep their order.
pub fn sort_by_number<T>(items: &mut [T], number: impl Fn(&T) -> u64) {
    let mut order = Vec::with_capacity(items.len());
    for (index, item) in items.iter().enumerate() {
        order.push((number(item), index));
    }
    sort_pairs(&mut order);
    arrange(items, &mut order);
}

/// Sorts items by a comparison. Items that compare equal keep their order.
///
/// Each comparison is an indirect call: use [`sort_by_number`] for large vectors if possible.
pub fn sort_by<T>(items: &mut [T], compare: impl Fn(&T, &T) -> Ordering) {
    let mut order = sorted_indexes(items.len(), &|a, b| compare(&items[a], &items[b]));
    arrange(items, &mut order);
}

/// As [`sort_by`], in the order of a key.
pub fn sort_by_key<T, K: Ord>(items: &mut [T], key: impl Fn(&T) -> K) {
    sort_by(items, |a, b| key(a).cmp(&key(b)));
}

fn sorted_indexes(count: usize, compare: &dyn Fn(usize, usize) -> Ordering) -> Vec<(u64, usize)> {
    let mut order: Vec<(u64, usize)> = (0..count).map(|index| (0, index)).collect();
    order.sort_by(|a, b| compare(a.1, b.1));
    order
}

/// Moves each item to its place in `order`, which has the present indexes.
fn arrange<T>(items: &mut [T], order: &mut [(u64, usize)]) {
    for place in 0..items.len() {
        // Follow an item that was already moved away from its place.
        let mut from = order[place].1;
        while from < place {
            from = order[from].1;
        }
        order[place].1 = from;
        items.swap(place, from);
    }
}

/// Sorts pairs of a number and an index.
pub fn sort_pairs(pairs: &mut [(u64, usize)]) {
    sort_nearly_sorted(pairs);
}

/// Sorts numbers.
pub fn sort_numbers(numbers: &mut [u64]) {
    numbers.sort_unstable();
}

/// Sorts indexes, and removes repeated ones.
pub fn sort_indexes(indexes: &mut Vec<usize>) {
    indexes.sort_unstable();
    indexes.dedup();
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::random::{CausalId, Draws, Purpose, Seed};

    #[test]
    fn maps_and_sorts_agree_with_the_standard_library() {
        for seed in 0..200 {
            let mut draws = Draws::new(CausalId::root(Seed(seed), Purpose::Node), Purpose::Node);
            let (mut map, mut model) = (NumberMap::new(), BTreeMap::new());
            let mut items: Vec<(u64, u64)> = (0..draws.below(40)).map(|at| (draws.below(20), at)).collect();
            for &(key, value) in &items {
                *map.get_or_default(key) += value;
                *model.entry(key).or_default() += value;
                assert_eq!(map.get_or_insert(key / 2, value), model.entry(key / 2).or_insert(value));
                assert_eq!(map.get(value), model.get(&value));
            }
            assert!(map.iter().eq(model.iter().map(|(&key, value)| (key, value))));
            let mut sorted = items.clone();
            sorted.sort_by_key(|&(key, _)| key);
            let mut compared = items.clone();
            sort_by_key(&mut compared, |&(key, _)| key);
            assert_eq!(compared, sorted);
            sort_by_number(&mut items, |&(key, _)| key);
            assert_eq!(items, sorted);
        }
    }
}
