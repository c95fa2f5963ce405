//! Follows the one value that each write of a request replaces. The next write would hide its loss, so users read it first.

use super::requests::repeats;

#[derive(Clone, Default)]
pub(super) struct Replaced {
    /// The writes of which a read may show one. A write that has failed can take effect at any time.
    possible: Vec<Write>,
    trust: Trust,
    /// The numbers of the first and of the last write that a read has shown.
    shown: Option<(u64, u64)>,
}

#[derive(Clone)]
struct Write {
    number: u64,
    values: Vec<String>,
    /// The number of the last write that had been sent when this one was acknowledged.
    acknowledged: Option<u64>,
}

#[derive(Clone, Copy, Default, PartialEq)]
enum Trust {
    #[default]
    Unread,
    /// The read after a write has shown its value.
    Stored,
    /// So has the read before the next write.
    Lasting,
    /// That read has not, so the value expires, or other requests change it.
    Fleeting,
}

impl Write {
    fn is_in(&self, body: &[u8]) -> bool {
        self.values.iter().any(|it| repeats(body, it))
    }
}

impl Replaced {
    pub(super) fn add(&mut self, number: u64, values: Vec<String>) {
        self.possible.push(Write { number, values, acknowledged: None });
    }

    pub(super) fn acknowledge(&mut self, number: u64) {
        let last = self.possible.last().map(|it| it.number);
        self.possible.iter_mut().filter(|it| it.number == number).for_each(|it| it.acknowledged = last);
    }

    /// Takes the read after a write. A value that it shows has replaced those that were acknowledged before it was sent.
    pub(super) fn note_read(&mut self, body: &[u8]) {
        let Some(shown) = self.possible.iter().rfind(|it| it.is_in(body)).map(|it| it.number) else { return };
        self.possible.retain(|it| it.acknowledged.is_none_or(|last| last >= shown));
        self.shown = Some((self.shown.map_or(shown, |it| it.0), shown));
        if self.trust == Trust::Unread {
            self.trust = Trust::Stored;
        }
    }

    /// Whether reads have shown more than one write.
    pub(super) fn is_followed(&self) -> bool {
        self.shown.is_some_and(|(first, last)| first != last)
    }

    pub(super) const fn is_read_first(&self) -> bool {
        matches!(self.trust, Trust::Stored | Trust::Lasting)
    }

    /// Whether a later read shows that it is gone. `body` is empty after a 404.
    pub(super) fn is_missing_in(&mut self, body: &[u8]) -> bool {
        let is_there = self.possible.iter().any(|it| it.is_in(body));
        if self.trust == Trust::Stored {
            self.trust = if is_there { Trust::Lasting } else { Trust::Fleeting };
        }
        self.trust == Trust::Lasting && !is_there
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn written(reads: [&str; 2]) -> Replaced {
        let mut replaced = Replaced::default();
        for (number, read) in (1..).zip(reads) {
            replaced.add(number, vec![format!("v{number}")]);
            replaced.acknowledge(number);
            replaced.note_read(format!("v{number}").as_bytes());
            replaced.is_missing_in(read.as_bytes());
        }
        replaced
    }

    #[test]
    fn a_read_shows_the_last_value_or_one_that_has_failed() {
        let mut replaced = written(["v1", "v2"]);
        replaced.add(3, vec!["v3".to_owned()]);
        let missing = ["", "v1", "v2", "v3"].map(|it| replaced.is_missing_in(it.as_bytes()));
        assert_eq!(missing, [true, true, false, false]);
    }

    #[test]
    fn of_writes_that_overlap_each_may_be_the_last() {
        let mut replaced = written(["v1", "v2"]);
        [3, 4].into_iter().for_each(|number| replaced.add(number, vec![format!("v{number}")]));
        [4, 3].into_iter().for_each(|number| replaced.acknowledge(number));
        replaced.note_read(b"v4");
        assert_eq!(["v2", "v3", "v4"].map(|it| replaced.is_missing_in(it.as_bytes())), [true, false, false]);
    }

    #[test]
    fn a_value_that_never_lasts_is_not_missed() {
        assert!(!written(["other", "v2"]).is_missing_in(b""));
    }
}
