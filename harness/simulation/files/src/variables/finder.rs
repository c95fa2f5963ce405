//! Searches a text for many secrets in one pass.

use std::collections::{BTreeMap, BTreeSet};

use super::public::UNMISTAKABLE;

/// Texts to search for, each with a value. Texts of fewer than [`UNMISTAKABLE`] bytes are never found.
pub(super) struct Finder<'s, T> {
    values: BTreeMap<&'s [u8], T>,
    /// For each beginning, the lengths of the texts that have it.
    lengths: BTreeMap<&'s [u8], BTreeSet<usize>>,
}

impl<'s, T> Finder<'s, T> {
    pub(super) fn new(texts: impl Iterator<Item = (&'s str, T)>) -> Finder<'s, T> {
        let mut finder = Finder { values: BTreeMap::new(), lengths: BTreeMap::new() };
        for (text, value) in texts.filter(|(text, _)| text.len() >= UNMISTAKABLE) {
            finder.values.entry(text.as_bytes()).or_insert(value);
            finder.lengths.entry(&text.as_bytes()[..UNMISTAKABLE]).or_default().insert(text.len());
        }
        finder
    }

    /// The start and the value of each occurrence, from left to right. Of those with one start, the longest is first.
    pub(super) fn find(&self, text: &str) -> Vec<(usize, &T)> {
        let (bytes, mut found) = (text.as_bytes(), Vec::new());
        if self.values.is_empty() {
            return found;
        }
        for (start, beginning) in bytes.windows(UNMISTAKABLE).enumerate() {
            let Some(lengths) = self.lengths.get(beginning) else { continue };
            let values =
                lengths.iter().rev().filter_map(|len| self.values.get(bytes.get(start..start + len)?));
            found.extend(values.map(|value| (start, value)));
        }
        found
    }
}
