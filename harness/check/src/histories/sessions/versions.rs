//! A map from the versions of a key.

use stormglass_core::numbered::NumberMap;

/// A map from versions to indexes. The empty version is first, the others are in the order of their values.
#[derive(Default)]
pub(super) struct VersionMap {
    empty: Option<usize>,
    written: NumberMap<usize>,
}

impl VersionMap {
    /// The index of a version, which becomes `fresh` if there is none.
    pub(super) fn get_or_insert(&mut self, version: Option<u64>, fresh: usize) -> usize {
        match version {
            None => *self.empty.get_or_insert(fresh),
            Some(value) => *self.written.get_or_insert(value, fresh),
        }
    }

    /// Whether the map contains the version that a write of `value` created.
    pub(super) fn contains(&self, value: u64) -> bool {
        self.written.get(value).is_some()
    }

    /// All versions except the empty one, in order.
    pub(super) fn written(&self) -> Vec<u64> {
        self.written.iter().map(|(value, _)| value).collect()
    }

    /// All versions and their indexes in order.
    pub(super) fn iter(&self) -> impl Iterator<Item = (Option<u64>, usize)> {
        let empty = self.empty.map(|index| (None, index));
        empty.into_iter().chain(self.written.iter().map(|(value, &index)| (Some(value), index)))
    }
}
