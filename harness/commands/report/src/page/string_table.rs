//! A string table: stores each distinct string once. Many events have the same text.

use std::borrow::Cow;
use std::collections::BTreeMap;

/// The distinct strings, in order of first use.
#[derive(Default)]
pub(super) struct StringTable<'t> {
    indices: BTreeMap<Cow<'t, str>, u32>,
    strings: Vec<Cow<'t, str>>,
}

impl<'t> StringTable<'t> {
    /// The index of a string. Adds the string if it is new.
    pub(super) fn index_of(&mut self, text: impl Into<Cow<'t, str>>) -> u32 {
        *self.indices.entry(text.into()).or_insert_with_key(|text| {
            self.strings.push(text.clone());
            self.strings.len() as u32 - 1
        })
    }

    pub(super) fn into_strings(self) -> Vec<Cow<'t, str>> {
        self.strings
    }
}
