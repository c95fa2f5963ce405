//! Assumptions about files that contradict themselves or contain more than a history needs.
//!
//! Such files are common, and usually one interpretation is right. The reader of the verdict must know which one was
//! used.

use crate::parse_error::Position;

/// The maximum number of unknown fields that are named.
const MAX_NAMED: usize = 32;

/// The assumptions so far.
#[derive(Default)]
pub(crate) struct Assumptions {
    /// Assumptions about the whole file.
    sentences: Vec<String>,
    /// Assumptions about single events: how often each was made, and where first.
    counted: Vec<(&'static str, u64, Position)>,
    /// The names of ignored fields.
    ignored: Vec<String>,
    /// Whether there are more of them.
    more: bool,
}

impl Assumptions {
    /// Records an assumption about the whole file.
    pub(crate) fn add(&mut self, sentence: impl Into<String>) {
        self.sentences.push(sentence.into());
    }

    /// Records an assumption about the event at `position`.
    pub(crate) fn count(&mut self, sentence: &'static str, position: Position) {
        match self.counted.iter_mut().find(|(known, ..)| *known == sentence) {
            Some((_, count, _)) => *count += 1,
            None => self.counted.push((sentence, 1, position)),
        }
    }

    /// Records an unused field of an event.
    pub(crate) fn ignored(&mut self, name: &str) {
        if self.ignored.iter().any(|known| known == name) {
            return;
        }
        if self.ignored.len() < MAX_NAMED {
            self.ignored.push(name.to_owned());
        } else {
            self.more = true;
        }
    }

    /// One sentence for each kind of assumption.
    pub(crate) fn sentences(mut self) -> Vec<String> {
        for (sentence, count, first) in self.counted {
            self.sentences.push(format!("{sentence}: {count}, first in line {}", first.line));
        }
        if !self.ignored.is_empty() {
            let more = if self.more { " and others" } else { "" };
            self.sentences.push(format!("ignored fields of events: {}{more}", self.ignored.join(", ")));
        }
        self.sentences
    }
}
