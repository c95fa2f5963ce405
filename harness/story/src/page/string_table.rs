//! A string table: stores each distinct string once. Many events have the same text.

use std::collections::BTreeMap;

/// The distinct strings, in order of first use.
#[derive(Default)]
pub(super) struct StringTable<'t> {
    indices: BTreeMap<&'t str, u32>,
    strings: Vec<&'t str>,
}

impl<'t> StringTable<'t> {
    /// The index of a string. Adds the string if it is new.
    pub(super) fn index_of(&mut self, text: &'t str) -> u32 {
        *self.indices.entry(text).or_insert_with(|| {
            self.strings.push(text);
            self.strings.len() as u32 - 1
        })
    }

    pub(super) fn into_strings(self) -> Vec<&'t str> {
        self.strings
    }
}
