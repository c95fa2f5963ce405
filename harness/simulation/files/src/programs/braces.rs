//! What looks like a placeholder.

/// The word in the braces at the start of a text, and the text after them. Quantifiers such as `{3}` and `{1..5}` are no words.
#[must_use]
pub fn braced(text: &str) -> Option<(&str, &str)> {
    let inside = text.strip_prefix('{')?;
    let end = inside.find(|letter| !matches!(letter, 'a'..='z' | '0'..='9' | '-' | '_' | '.'))?;
    let (word, rest) = inside.split_at(end);
    word.contains(|letter: char| letter.is_ascii_lowercase()).then_some((word, rest.strip_prefix('}')?))
}

/// The form in which a scenario has a text that must stay as it is.
#[must_use]
pub fn escaped(text: &str) -> String {
    let (mut escaped, mut rest) = (String::new(), text);
    while let Some(brace) = rest.find('{') {
        escaped.push_str(&rest[..=brace]);
        rest = match braced(&rest[brace..]) {
            Some((word, after)) => {
                escaped.extend(["{", word, "}}"]);
                after
            }
            None => &rest[brace + 1..],
        };
    }
    escaped + rest
}
