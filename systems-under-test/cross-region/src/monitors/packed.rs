//! A long list in little memory. Monitors keep every answer of a run, and read them again only after a takeover.

use std::sync::Arc;

use serde::Serialize;
use serde::de::DeserializeOwned;

/// Most runs have fewer items, and encode nothing.
const CHUNK: usize = 4_096;

#[derive(Clone)]
pub(super) struct Packed<T> {
    chunks: Vec<Arc<[u8]>>,
    latest: Vec<T>,
}

impl<T> Default for Packed<T> {
    fn default() -> Packed<T> {
        Packed { chunks: Vec::new(), latest: Vec::new() }
    }
}

impl<T: Copy + Serialize + DeserializeOwned> Packed<T> {
    pub(super) fn push(&mut self, item: T) {
        if self.latest.len() == CHUNK {
            self.chunks
                .push(postcard::to_extend(&self.latest, Vec::new()).expect("items have only numbers").into());
            self.latest.clear();
        }
        self.latest.push(item);
    }

    pub(super) const fn len(&self) -> usize {
        self.chunks.len() * CHUNK + self.latest.len()
    }

    pub(super) fn last(&self) -> Option<&T> {
        self.latest.last()
    }

    pub(super) fn iter(&self) -> impl Iterator<Item = T> {
        let decode =
            |chunk: &Arc<[u8]>| postcard::from_bytes::<Vec<T>>(chunk).expect("`push` has encoded it");
        self.chunks.iter().flat_map(decode).chain(self.latest.iter().copied())
    }

    /// Removes and returns the selected items.
    pub(super) fn extract(&mut self, selects: impl Fn(&T) -> bool) -> Vec<T> {
        let mut selected = Vec::new();
        for item in std::mem::take(self).iter() {
            if selects(&item) { selected.push(item) } else { self.push(item) }
        }
        selected
    }
}

#[cfg(test)]
mod tests {
    #[test]
    fn it_behaves_like_a_vector() {
        let mut packed = super::Packed::default();
        (0..10_000).for_each(|item| packed.push(item));
        assert_eq!(packed.extract(|item| item % 4_000 == 1), [1, 4_001, 8_001]);
        assert!(packed.iter().eq((0..10_000).filter(|item| item % 4_000 != 1)));
        assert_eq!((packed.len(), packed.last()), (9_997, Some(&9_999)));
    }
}
