//! The lines and events of all hosts, for which a script can wait. Only runs with a script have them.

use stormglass_core::id::Address;

#[derive(Clone)]
pub(crate) enum Entry {
    Line(String),
    /// An event of a test in Rust, with the name of its type.
    Event {
        kind: String,
        json: String,
        text: String,
    },
}

/// A wait takes its entry out.
#[derive(Clone, Default)]
pub(crate) struct Journal(Vec<Option<(Address, Entry)>>);

impl Journal {
    pub(crate) fn add(&mut self, host: Address, entry: Entry) {
        self.0.push(Some((host, entry)));
    }

    pub(crate) const fn len(&self) -> usize {
        self.0.len()
    }

    /// The place of the first fitting entry from the position `from` on. That position then moves to the end.
    pub(crate) fn find(
        &mut self,
        from: &mut usize,
        fits: impl Fn(Address, &Entry) -> bool,
    ) -> Option<&mut Option<(Address, Entry)>> {
        let first = std::mem::replace(from, self.0.len());
        self.0[first..].iter_mut().find(|it| it.as_ref().is_some_and(|(host, entry)| fits(*host, entry)))
    }

    /// The last fitting entry that no wait has taken.
    pub(crate) fn last(&self, fits: impl Fn(Address, &Entry) -> bool) -> Option<&(Address, Entry)> {
        self.0.iter().flatten().rfind(|(host, entry)| fits(*host, entry))
    }
}

impl Entry {
    /// The text for people.
    pub(crate) fn text(&self) -> &str {
        let (Entry::Line(text) | Entry::Event { text, .. }) = self;
        text
    }
}
