//! Compares and combines texts that differ only in their numbers.

use stormglass_core::id::Address;
use stormglass_core::trace::Record;

/// A text without its numbers. It is equal for similar events.
pub(super) fn shape_of(text: &str) -> String {
    words(text).map(|word| if is_number(word) { "#" } else { word }).collect()
}

/// The text of an event without its numbers and nodes. It is equal for similar events of different runs.
pub(crate) fn kind_of(record: &Record) -> String {
    let words = words(&record.text);
    words.map(|word| if word.contains(|letter: char| letter.is_ascii_digit()) { "#" } else { word }).collect()
}

/// Combines the first and last text of the same shape: `committed index 3 to 41`.
pub(super) fn span(first: &str, last: &str) -> String {
    let mut text = String::with_capacity(first.len() + 8);
    let mut pairs = words(first).zip(words(last)).peekable();
    while let Some((first, last)) = pairs.next() {
        // The ports of a packet, as in `44859→8080`, form no range.
        let is_port = text.ends_with('→') || pairs.peek().is_some_and(|(next, _)| *next == "→");
        match first == last {
            true => text.push_str(first),
            false if is_port => text.push('*'),
            false => text.extend([first, " to ", last]),
        }
    }
    text
}

/// Writes `appended first 1 to 3, last 2 to 5` as `appended 1 to 5`.
pub(super) fn with_one_range(text: &str) -> String {
    let joined = || {
        let (before, rest) = text.split_once("first ")?;
        let (first, rest) = rest.split_once(", last ")?;
        let (last, after) = rest.split_at(rest.find(',').unwrap_or(rest.len()));
        let low: u64 = first.split(' ').next()?.parse().ok()?;
        let high: u64 = last.rsplit(' ').next()?.parse().ok()?;
        let range = if low == high { low.to_string() } else { format!("{low} to {high}") };
        Some(format!("{before}{range}{after}"))
    };
    joined().unwrap_or_else(|| text.to_owned())
}

/// Splits a text into words and separators.
fn words(text: &str) -> impl Iterator<Item = &str> {
    let mut rest = text;
    std::iter::from_fn(move || {
        let inside = |letter: char| letter.is_alphanumeric() || letter == '.';
        let first = rest.chars().next()?;
        let end = rest.find(|letter| inside(letter) != inside(first)).unwrap_or(rest.len());
        let (word, behind) = rest.split_at(end);
        rest = behind;
        Some(word)
    })
}

/// Whether a word contains a number, such as `41`, `2.5ms` or `t1.3`, and is not the name of a node or client.
fn is_number(word: &str) -> bool {
    word.contains(|letter: char| letter.is_ascii_digit()) && word.parse::<Address>().is_err()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn numbers_become_ranges_but_ports_do_not() {
        assert_eq!(span("read 1 → 2", "read 3 → 4"), "read 1 to 3 → 2 to 4");
        assert_eq!(
            span("Syn 44859→80, answered 80→44859", "Syn 47630→80, answered 80→47630"),
            "Syn *→80, answered 80→*"
        );
    }

    #[test]
    fn the_first_and_last_entry_are_shown_as_one_range() {
        assert_eq!(with_one_range("appended first 3, last 3"), "appended 3");
        assert_eq!(with_one_range("appended first 3, last 5, term 1"), "appended 3 to 5, term 1");
        assert_eq!(with_one_range("appended first 1 to 3, last 2 to 5"), "appended 1 to 5");
        assert_eq!(with_one_range("the first lease, last of n1"), "the first lease, last of n1");
    }
}
