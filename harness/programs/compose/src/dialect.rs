//! The YAML of Compose, which accepts more than the standard.
//!
//! The parser itself accepts further lines of quotes and brackets in any column, and a tab after a colon. It stops at the few other
//! differences, so this file rewrites the text at those errors. All lines keep their numbers.

use std::borrow::Cow;
use std::ops::Range;

use granit_parser::{ErrorKind, Parser, ScanError, StrInput};

/// After each repair, the parser begins again. It reads at most this many bytes for that, and then its error stands.
const MOST_REREAD: usize = 16 << 20;

pub(crate) fn parser(text: &str) -> Parser<'_, StrInput<'_>> {
    let options = granit_parser::options! { emit_comments: false, block_scalar_eof_without_line_feed: true };
    Parser::new_from_str_with_options(text, options)
}

/// A text that means to the parser what this one means to Compose.
pub(crate) fn repaired(text: &str) -> Cow<'_, str> {
    let (mut text, mut reread) = (Cow::from(text), 0);
    while reread < MOST_REREAD
        && let Some((place, replacement)) = first_error(&text).and_then(|error| repair(&text, &error))
    {
        reread += place.end;
        text.to_mut().replace_range(place, &replacement);
    }
    text
}

fn first_error(text: &str) -> Option<ScanError> {
    parser(text).find_map(Result::err)
}

/// The bytes to replace for an error, and their replacement.
fn repair(text: &str, error: &ScanError) -> Option<(Range<usize>, String)> {
    let at = error.marker().byte_offset()?;
    let (before, after) = text.split_at_checked(at)?;
    let (place, replacement) = match error.kind() {
        // `"x"# comment`
        ErrorKind::CommentNotSeparated if after.starts_with('#') => (at..at, " ".to_owned()),
        // `[tar, -f, -]`
        ErrorKind::PlainScalarStartsWithDashFlowIndicator if after.starts_with('-') => {
            (at..at + 1, "'-'".to_owned())
        }
        // `"it\'s"`
        ErrorKind::UnknownQuotedScalarEscape => {
            let (len, quoted) = without_escaped_apostrophes(after)?;
            (at..at + len, quoted)
        }
        // Tabs may indent a line inside of brackets.
        ErrorKind::TabInBlockIndentation => {
            let start = before.trim_end_matches([' ', '\t']).len();
            let is_inside =
                matches!(first_error(&text[..start])?.kind(), ErrorKind::UnclosedFlowCollection { .. });
            is_inside.then(|| (start..at, " ".repeat(at - start)))?
        }
        _ => return None,
    };
    (text[place.clone()] != replacement).then_some((place, replacement))
}

/// The length of the text in double quotes with which this one begins, and the same with `'` for each `\'`.
fn without_escaped_apostrophes(text: &str) -> Option<(usize, String)> {
    let (mut quoted, mut letters) = ("\"".to_owned(), text.strip_prefix('"')?.chars());
    loop {
        match letters.next()? {
            '"' => return Some((text.len() - letters.as_str().len(), quoted + "\"")),
            '\\' => match letters.next()? {
                '\'' => quoted.push('\''),
                other => quoted.extend(['\\', other]),
            },
            letter => quoted.push(letter),
        }
    }
}
