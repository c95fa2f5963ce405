//! Makes texts from files safe for a terminal: they cannot move the cursor, change colours or fake another line.

use std::borrow::Cow;
use std::fmt::Write;

/// Escapes control characters (including line breaks) and characters that change the direction of writing, for
/// example as `\u{1b}`.
#[must_use]
pub fn printable(text: &str) -> Cow<'_, str> {
    if !text.contains(is_unprintable) {
        return Cow::Borrowed(text);
    }
    let mut shown = String::with_capacity(text.len() + 16);
    for character in text.chars() {
        if is_unprintable(character) {
            write!(shown, "{}", character.escape_default()).expect("a string takes any text");
        } else {
            shown.push(character);
        }
    }
    Cow::Owned(shown)
}

fn is_unprintable(character: char) -> bool {
    character.is_control()
        || matches!(character, '\u{61c}' | '\u{200e}' | '\u{200f}' | '\u{2028}'..='\u{202e}' | '\u{2066}'..='\u{2069}')
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Control characters are escaped, everything else stays the same.
    #[test]
    fn control_characters_are_shown_as_escapes() {
        assert_eq!(printable("\u{1b}[2J\rok\n\u{202e}é → 🌩"), "\\u{1b}[2J\\rok\\n\\u{202e}é → 🌩");
        assert!(matches!(printable("\"a\" ⇒ é"), Cow::Borrowed(_)));
    }
}
