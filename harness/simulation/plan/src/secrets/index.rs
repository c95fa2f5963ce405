//! Selects the secrets that can begin at a place of a text. A mounted file can have thousands, and a trace has millions of places.

use std::collections::BTreeMap;

use super::occurrences::{CUT, ESCAPES};

/// The end of a secret is found after a cut only if it begins within this many bytes.
const DEEPEST: usize = 256;
/// An escape can spell any byte but a letter or a digit.
const ESCAPED: [(u8, u8); 4] =
    [(0, b'0' - 1), (b'9' + 1, b'A' - 1), (b'Z' + 1, b'a' - 1), (b'z' + 1, u8::MAX)];

/// By the bytes that stand there: the position of a secret in the list, and an offset in that secret.
type Places = BTreeMap<[u8; CUT], Vec<(usize, usize)>>;

pub(super) struct Index {
    secrets: Vec<String>,
    beginnings: Places,
    insides: Places,
}

impl Index {
    pub(super) fn new(secrets: Vec<String>) -> Index {
        let (mut beginnings, mut insides) = (Places::new(), Places::new());
        for (position, secret) in secrets.iter().enumerate() {
            for (offset, _) in secret.char_indices().take(DEEPEST) {
                let Some(&key) = secret.as_bytes()[offset..].first_chunk() else { break };
                let places = if offset == 0 { &mut beginnings } else { &mut insides };
                places.entry(key).or_default().push((position, offset));
            }
        }
        Index { secrets, beginnings, insides }
    }

    /// The secrets with whose first bytes the text may begin, each with the offset 0.
    pub(super) fn beginnings(&self, text: &str) -> impl Iterator<Item = (&str, usize)> {
        self.select(&self.beginnings, text)
    }

    /// The secrets with whose later bytes it may begin, each with the offset of these.
    pub(super) fn insides(&self, text: &str) -> impl Iterator<Item = (&str, usize)> {
        self.select(&self.insides, text)
    }

    fn select<'i>(
        &'i self,
        places: &'i Places,
        text: &str,
    ) -> impl Iterator<Item = (&'i str, usize)> + use<'i> {
        let first = &text[..text.ceil_char_boundary(CUT)];
        let plain = first.find(ESCAPES).unwrap_or(first.len()).min(CUT);
        let (mut lowest, mut highest) = ([0; CUT], [u8::MAX; CUT]);
        lowest[..plain].copy_from_slice(&first.as_bytes()[..plain]);
        highest[..plain].copy_from_slice(&first.as_bytes()[..plain]);
        let ranges = ESCAPED.into_iter().take(if plain < CUT { ESCAPED.len() } else { 1 }).map(move |next| {
            if plain < CUT {
                (lowest[plain], highest[plain]) = next;
            }
            lowest..=highest
        });
        let found = ranges.flat_map(|range| places.range(range)).flat_map(|(_, all)| all);
        found.map(|&(position, offset)| (&self.secrets[position][..], offset))
    }
}
