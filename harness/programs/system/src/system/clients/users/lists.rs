//! Follows the lengths of the lists in the answers to one request, if users write nothing that could change them.

use stormglass_core::sorted::SortedMap;

use super::comparing::{Fields, SAMPLES, name};

/// For each list: each length that it has had in turn, and in how many answers.
#[derive(Clone, Default)]
pub(super) struct Lists(SortedMap<String, Vec<(u64, usize)>>);

impl Lists {
    pub(super) fn observe(&mut self, body: &[u8]) {
        for (pointer, length) in Fields::of(body).lengths() {
            let lengths = self.0.entry(pointer.clone()).or_default();
            match lengths.last_mut() {
                Some((last, answers)) if *last == length => *answers += 1,
                _ => lengths.push((length, 1)),
            }
        }
    }

    /// A list that was steady, has changed once, and is steady again. This is the end of a sentence.
    pub(super) fn doubt(&self) -> Option<String> {
        self.0.iter().find_map(|(pointer, lengths)| {
            let [(first, SAMPLES..), (last, SAMPLES..)] = lengths[..] else { return None };
            let name = if pointer.is_empty() { "the list".to_owned() } else { name(pointer) };
            Some(format!(
                "the length of {name} has gone from {first} to {last}, although users write nothing"
            ))
        })
    }
}
