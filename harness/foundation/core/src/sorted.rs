//! Maps and sets for the state of nodes, clients and monitors.
//!
//! They iterate in the order of their keys, as `BTreeMap` and `BTreeSet` do, and have the same methods. Entries are in one vector, so small
//! collections are fast to copy when a run is forked. They also compile to a tenth of the code, which matters because each system has dozens of
//! them. Inserting or removing before the last key moves all later entries: use a `BTreeMap` for tens of thousands of entries in random order.

use std::borrow::Borrow;
use std::ops::{Bound, RangeBounds};
use std::slice;

pub use conversions::{Iter, IterMut};

mod conversions;
#[cfg(test)]
mod tests;

/// A map in the order of its keys.
///
/// ```
/// use stormglass_core::sorted::SortedMap;
///
/// let mut votes = SortedMap::new();
/// *votes.entry("n2").or_default() += 1;
/// votes.insert("n1", 5);
/// assert_eq!(votes.get("n2"), Some(&1));
/// assert_eq!(votes.keys().collect::<Vec<_>>(), [&"n1", &"n2"]);
/// ```
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct SortedMap<K, V>(Vec<(K, V)>);

/// A set in the order of its elements.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct SortedSet<K>(Vec<K>);

/// The place of a key in a map, which may be vacant.
pub struct Entry<'m, K, V> {
    entries: &'m mut Vec<(K, V)>,
    /// The index of the key, or where to insert it.
    place: Result<usize, usize>,
    key: K,
}

impl<K, V> SortedMap<K, V> {
    /// An empty map.
    #[must_use]
    pub const fn new() -> Self {
        SortedMap(Vec::new())
    }

    /// The number of entries.
    #[must_use]
    pub const fn len(&self) -> usize {
        self.0.len()
    }

    /// Whether there are no entries.
    #[must_use]
    pub const fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// Removes all entries.
    pub fn clear(&mut self) {
        self.0.clear();
    }

    /// The entries in the order of their keys.
    pub fn iter(&self) -> Iter<'_, K, V> {
        self.into_iter()
    }

    /// The entries, with mutable values.
    pub fn iter_mut(&mut self) -> IterMut<'_, K, V> {
        self.into_iter()
    }

    /// The keys in order.
    pub fn keys(&self) -> impl DoubleEndedIterator<Item = &K> + ExactSizeIterator + Clone {
        self.0.iter().map(|(key, _)| key)
    }

    /// The values in the order of their keys.
    pub fn values(&self) -> impl DoubleEndedIterator<Item = &V> + ExactSizeIterator + Clone {
        self.0.iter().map(|(_, value)| value)
    }

    /// The values, mutable.
    pub fn values_mut(&mut self) -> impl DoubleEndedIterator<Item = &mut V> + ExactSizeIterator {
        self.0.iter_mut().map(|(_, value)| value)
    }

    /// The values without the map.
    pub fn into_values(self) -> impl DoubleEndedIterator<Item = V> + ExactSizeIterator {
        self.0.into_iter().map(|(_, value)| value)
    }

    /// The entry with the smallest key.
    #[must_use]
    pub fn first_key_value(&self) -> Option<(&K, &V)> {
        self.iter().next()
    }

    /// The entry with the greatest key.
    #[must_use]
    pub fn last_key_value(&self) -> Option<(&K, &V)> {
        self.iter().next_back()
    }

    /// Removes the entry with the smallest key.
    pub fn pop_first(&mut self) -> Option<(K, V)> {
        (!self.0.is_empty()).then(|| self.0.remove(0))
    }

    /// Removes the entries for which `keep` returns `false`.
    pub fn retain(&mut self, mut keep: impl FnMut(&K, &mut V) -> bool) {
        self.0.retain_mut(|(key, value)| keep(key, value));
    }
}

impl<K: Ord, V> SortedMap<K, V> {
    /// Removes the entries that `is_taken` accepts, and returns them in order.
    pub fn take_if(&mut self, mut is_taken: impl FnMut(&K, &V) -> bool) -> Vec<(K, V)> {
        self.0.extract_if(.., |(key, value)| is_taken(key, value)).collect()
    }

    /// The index of the key, or where to insert it.
    fn place<Q: Ord + ?Sized>(&self, key: &Q) -> Result<usize, usize>
    where
        K: Borrow<Q>,
    {
        // Large maps mostly grow at their end, and their latest keys are used most.
        let len = self.0.len();
        let start = if len > 32 && self.0[len - 4].0.borrow() <= key { len - 4 } else { 0 };
        match self.0[start..].binary_search_by(|(other, _)| other.borrow().cmp(key)) {
            Ok(index) => Ok(start + index),
            Err(index) => Err(start + index),
        }
    }

    /// The value of a key.
    pub fn get<Q: Ord + ?Sized>(&self, key: &Q) -> Option<&V>
    where
        K: Borrow<Q>,
    {
        self.place(key).ok().map(|at| &self.0[at].1)
    }

    /// The value of a key, mutable.
    pub fn get_mut<Q: Ord + ?Sized>(&mut self, key: &Q) -> Option<&mut V>
    where
        K: Borrow<Q>,
    {
        self.place(key).ok().map(|at| &mut self.0[at].1)
    }

    /// Whether the map contains the key.
    pub fn contains_key<Q: Ord + ?Sized>(&self, key: &Q) -> bool
    where
        K: Borrow<Q>,
    {
        self.place(key).is_ok()
    }

    /// Sets the value of a key, and returns its former value.
    pub fn insert(&mut self, key: K, value: V) -> Option<V> {
        match self.place(&key) {
            Ok(at) => Some(std::mem::replace(&mut self.0[at].1, value)),
            Err(at) => {
                self.0.insert(at, (key, value));
                None
            }
        }
    }

    /// Removes a key, and returns its value.
    pub fn remove<Q: Ord + ?Sized>(&mut self, key: &Q) -> Option<V>
    where
        K: Borrow<Q>,
    {
        self.place(key).ok().map(|at| self.0.remove(at).1)
    }

    /// The place of a key, to read or insert its value.
    pub fn entry(&mut self, key: K) -> Entry<'_, K, V> {
        Entry { place: self.place(&key), entries: &mut self.0, key }
    }

    /// The entries whose keys are in the range.
    pub fn range(&self, range: impl RangeBounds<K>) -> Iter<'_, K, V> {
        let from = match range.start_bound() {
            Bound::Included(key) => self.place(key).unwrap_or_else(|at| at),
            Bound::Excluded(key) => self.place(key).map_or_else(|at| at, |at| at + 1),
            Bound::Unbounded => 0,
        };
        let until = match range.end_bound() {
            Bound::Included(key) => self.place(key).map_or_else(|at| at, |at| at + 1),
            Bound::Excluded(key) => self.place(key).unwrap_or_else(|at| at),
            Bound::Unbounded => self.len(),
        };
        self.0[from..until].iter().map(conversions::as_references)
    }
}

impl<'m, K, V> Entry<'m, K, V> {
    /// The value, which becomes `default()` if the key is vacant.
    pub fn or_insert_with(self, default: impl FnOnce() -> V) -> &'m mut V {
        let at = self.place.unwrap_or_else(|at| {
            self.entries.insert(at, (self.key, default()));
            at
        });
        &mut self.entries[at].1
    }

    /// The value, which becomes `default` if the key is vacant.
    pub fn or_insert(self, default: V) -> &'m mut V {
        self.or_insert_with(|| default)
    }

    /// The value, which becomes the default of its type if the key is vacant.
    pub fn or_default(self) -> &'m mut V
    where
        V: Default,
    {
        self.or_insert_with(V::default)
    }
}

impl<K> SortedSet<K> {
    /// An empty set.
    #[must_use]
    pub const fn new() -> Self {
        SortedSet(Vec::new())
    }

    /// The number of elements.
    #[must_use]
    pub const fn len(&self) -> usize {
        self.0.len()
    }

    /// Whether there are no elements.
    #[must_use]
    pub const fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// Removes all elements.
    pub fn clear(&mut self) {
        self.0.clear();
    }

    /// The elements in order.
    pub fn iter(&self) -> slice::Iter<'_, K> {
        self.0.iter()
    }

    /// The smallest element.
    #[must_use]
    pub fn first(&self) -> Option<&K> {
        self.0.first()
    }

    /// The greatest element.
    #[must_use]
    pub fn last(&self) -> Option<&K> {
        self.0.last()
    }

    /// Removes the elements for which `keep` returns `false`.
    pub fn retain(&mut self, keep: impl FnMut(&K) -> bool) {
        self.0.retain(keep);
    }
}

impl<K: Ord> SortedSet<K> {
    /// Whether the set contains the element.
    pub fn contains(&self, element: &K) -> bool {
        self.0.binary_search(element).is_ok()
    }

    /// Whether the other set contains all elements of this one.
    #[must_use]
    pub fn is_subset(&self, other: &SortedSet<K>) -> bool {
        self.iter().all(|element| other.contains(element))
    }

    /// The element of the set that is equal to this one.
    pub fn get<Q: Ord + ?Sized>(&self, element: &Q) -> Option<&K>
    where
        K: Borrow<Q>,
    {
        self.0.binary_search_by(|other| other.borrow().cmp(element)).ok().map(|at| &self.0[at])
    }

    /// Adds an element. Returns whether it is new.
    pub fn insert(&mut self, element: K) -> bool {
        let place = self.0.binary_search(&element);
        if let Err(at) = place {
            self.0.insert(at, element);
        }
        place.is_err()
    }

    /// Removes an element. Returns whether the set contained it.
    pub fn remove(&mut self, element: &K) -> bool {
        let place = self.0.binary_search(element);
        if let Ok(at) = place {
            self.0.remove(at);
        }
        place.is_ok()
    }
}
