//! Makes the bytes of programs safe to show.

use std::collections::BTreeSet;
use std::sync::{Mutex, PoisonError};

/// Reasons quote at most this many characters.
const EXCERPT: usize = 160;

/// The text of a line without colours and other control characters, which would act on the user's terminal.
pub(crate) fn printable(bytes: &[u8]) -> String {
    let text = String::from_utf8_lossy(bytes);
    // The library would remove all control characters, so it gets only the parts between them.
    let is_kept = |letter: char| letter.is_control() && letter != '\x1b';
    let mut line = String::new();
    for part in text.trim_end_matches(['\n', '\r']).split_inclusive(is_kept) {
        let (words, control) = part.split_at(part.trim_end_matches(is_kept).len());
        match words.contains('\x1b') {
            true => line += &strip_ansi_escapes::strip_str(words),
            false => line += words,
        }
        match control {
            "\t" => line += control,
            _ => line.extend(control.escape_default()),
        }
    }
    line
}

/// The beginning of a text, on one line and without control characters.
pub(crate) fn excerpt(bytes: impl AsRef<[u8]>) -> String {
    let text = String::from_utf8_lossy(bytes.as_ref());
    let mut line = String::new();
    for (count, letter) in text.trim().chars().enumerate() {
        match letter {
            _ if count == EXCERPT => return line + "…",
            _ if letter.is_control() => line.extend(letter.escape_default()),
            _ => line.push(letter),
        }
    }
    line
}

/// Roles and conditions have static names. Each one is leaked only once, however often the settings are read.
pub(crate) fn interned(name: &str) -> &'static str {
    static NAMES: Mutex<BTreeSet<&'static str>> = Mutex::new(BTreeSet::new());
    let mut names = NAMES.lock().unwrap_or_else(PoisonError::into_inner);
    let known = names.get(name).copied().unwrap_or_else(|| name.to_owned().leak());
    names.insert(known);
    known
}

/// Replaces times and ids, so that a sweep has few different lines. Small numbers, such as those of errors, stay.
pub(crate) fn without_numbers(line: &str) -> String {
    let varies = |word: &str| word.bytes().filter(u8::is_ascii_digit).count() > 3;
    let words = line.split_inclusive([' ', '\t', '"']).map(|word| match varies(word) {
        true => format!("#{}", word.trim_start_matches(|it| !matches!(it, ' ' | '\t' | '"'))),
        false => word.to_owned(),
    });
    words.collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn lines_have_no_control_characters() {
        assert_eq!(printable(b"\x1b[1;32mINFO\x1b[0m\tup\x07 \xff\r\n"), "INFO\tup\\u{7} \u{fffd}");
        assert_eq!(printable(b"\x1b[31mred\x1b(B\x1b[m\r\x1b[2Knext\x1b"), "red\\rnext");
    }
}
