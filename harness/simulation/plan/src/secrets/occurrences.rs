//! Finds the known secrets in a text, also where they are escaped or cut short.

use std::ops::Range;

use super::index::Index;

/// So many bytes of a secret count next to an ellipsis, and so many without one.
pub(super) const CUT: usize = 4;
const FRAGMENT: usize = 12;
/// A shorter secret, or a number, counts only as a whole word.
const INSIDE_OF_WORDS: usize = 8;
/// The characters with which another spelling of a character can begin.
pub(super) const ESCAPES: [char; 5] = ['\\', '%', '&', '·', '+'];

pub(super) fn of(index: &Index, text: &str) -> Vec<Range<usize>> {
    let mut found = Vec::new();
    for (start, _) in text.char_indices() {
        let (before, rest) = text.split_at(start);
        let follows_cut = before.ends_with('…') || before.ends_with("...");
        // The quoted bytes of a packet can begin anywhere in a secret.
        let insides = (follows_cut || before.ends_with('"')).then(|| index.insides(rest));
        for (secret, offset) in index.beginnings(rest).chain(insides.into_iter().flatten()) {
            let (matched, len) = common_start(&secret[offset..], rest);
            if matched < CUT {
                continue;
            }
            let after = &rest[len..];
            let counts = match (offset, offset + matched == secret.len()) {
                (0, true) => matched >= INSIDE_OF_WORDS && !is_number(secret) || is_whole_word(before, after),
                (0, false) => ["…", " …", "...", "\"…", "\"..."].iter().any(|it| after.starts_with(it)),
                (_, reaches_end) => reaches_end && follows_cut,
            };
            found.extend((counts || matched >= FRAGMENT).then_some(start..start + len));
        }
    }
    found
}

fn is_number(secret: &str) -> bool {
    secret.bytes().all(|byte| byte.is_ascii_digit())
}

fn is_whole_word(before: &str, after: &str) -> bool {
    let follows_escape =
        matches!(before.as_bytes(), [.., b'\\', _] | [.., b'%', _, _] | [.., b'\\', b'x', _, _]);
    (follows_escape || !before.ends_with(char::is_alphanumeric)) && !after.starts_with(char::is_alphanumeric)
}

/// How many bytes of the secret the text begins with, and how many bytes they take there.
fn common_start(secret: &str, text: &str) -> (usize, usize) {
    // A backslash may be a part of the secret, or begin an escape. So several ends are possible.
    let (mut matched, mut ends) = (0, vec![0]);
    for letter in secret.chars() {
        let longer = |&end: &usize| spellings(letter, &text[end..]).into_iter().map(move |len| end + len);
        let mut next: Vec<usize> = ends.iter().flat_map(longer).collect();
        if next.is_empty() {
            break;
        }
        next.sort_unstable();
        next.dedup();
        (matched, ends) = (matched + letter.len_utf8(), next);
    }
    (matched, ends[ends.len() - 1])
}

/// The lengths of those spellings of a character with which the text begins.
fn spellings(letter: char, text: &str) -> Vec<usize> {
    if letter.is_ascii_alphanumeric() || !text.starts_with(ESCAPES) {
        return Vec::from_iter(text.starts_with(letter).then_some(letter.len_utf8()));
    }
    let (plain, code) = (letter.to_string(), u32::from(letter));
    let bytes = |prefix: &str| String::from_iter(plain.bytes().map(|byte| format!("{prefix}{byte:02x}")));
    let named = match letter {
        ' ' => "+",
        '\t' => "\\t",
        '"' => "&quot;",
        '&' => "&amp;",
        '<' => "&lt;",
        '>' => "&gt;",
        _ => &plain,
    };
    let forms = [
        plain.clone(),
        named.to_owned(),
        bytes("%"),
        bytes("%25"),
        bytes("\\x"),
        "·".repeat(plain.len()),
        plain.encode_utf16().map(|unit| format!("\\u{unit:04x}")).collect(),
        letter.escape_unicode().to_string(),
        format!("&#{code};"),
        format!("&#x{code:x};"),
    ];
    let backslashes = text.bytes().take(7).take_while(|&byte| byte == b'\\').count();
    let fits = |skipped: usize, form: &str| {
        text.get(skipped..skipped + form.len())?.eq_ignore_ascii_case(form).then_some(skipped + form.len())
    };
    (0..=backslashes).flat_map(|skipped| forms.iter().filter_map(move |form| fits(skipped, form))).collect()
}
