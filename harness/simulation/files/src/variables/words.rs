//! The words of a command line.

/// Splits a command as Compose does. No shell runs it, so it ends at an operator of a shell. Also returns whether it had one.
///
/// Returns `None` if a quote or a parenthesis has no partner, or the text ends with a backslash.
#[must_use]
pub fn split(text: &str) -> Option<(Vec<String>, bool)> {
    let (mut words, mut word, mut letters) = (Vec::new(), None::<String>, text.chars());
    // The character that ends the present quote or substitution. A substitution stays as it is written.
    let mut closing = None;
    while let Some(letter) = letters.next() {
        match (letter, closing) {
            ('\\', Some('`' | ')')) => word.get_or_insert_default().extend([letter, letters.next()?]),
            ('\\', None | Some('"')) => word.get_or_insert_default().push(match letters.next()? {
                'n' => '\n',
                't' => '\t',
                other => other,
            }),
            ('"' | '\'', None) => (closing, _) = (Some(letter), word.get_or_insert_default()),
            ('"' | '\'', _) if closing == Some(letter) => closing = None,
            ('`' | ')', _) if closing == Some(letter) => {
                closing = None;
                word.get_or_insert_default().push(letter);
            }
            ('`' | '(', None) if letter == '`' || word.as_ref().is_some_and(|it| it.ends_with('$')) => {
                closing = Some(if letter == '(' { ')' } else { letter });
                word.get_or_insert_default().push(letter);
            }
            ('(', None | Some(')')) | (')', None) => return None,
            (' ' | '\t' | '\n' | '\r', None) => words.extend(word.take()),
            (';' | '&' | '|' | '<' | '>', None) => {
                // The number of a descriptor belongs to its redirection.
                let is_number = |word: &str| !word.is_empty() && word.bytes().all(|it| it.is_ascii_digit());
                words.extend(word.filter(|it| letter != '>' || !is_number(it)));
                return Some((words, true));
            }
            _ => word.get_or_insert_default().push(letter),
        }
    }
    words.extend(word);
    closing.is_none().then_some((words, false))
}
