//! The words of a command line.

/// Splits a command as Compose does. No shell runs it, so it ends at an operator of a shell. Also returns whether it had one.
#[must_use]
pub fn split(text: &str) -> Option<(Vec<String>, bool)> {
    let (mut words, mut word, mut quote, mut letters) = (Vec::new(), None::<String>, None, text.chars());
    while let Some(letter) = letters.next() {
        match (letter, quote) {
            ('\\', Some('\'')) => word.get_or_insert_default().push(letter),
            ('\\', _) => word.get_or_insert_default().push(letters.next()?),
            ('"' | '\'', None) => (quote, _) = (Some(letter), word.get_or_insert_default()),
            ('"' | '\'', _) if quote == Some(letter) => quote = None,
            ('`' | ')', _) if quote == Some(letter) => {
                quote = None;
                word.get_or_insert_default().push(letter);
            }
            ('`' | '(', None) if letter == '`' || word.as_ref().is_some_and(|it| it.ends_with('$')) => {
                quote = Some(if letter == '(' { ')' } else { letter });
                word.get_or_insert_default().push(letter);
            }
            ('(' | ')', None) => return None,
            (' ' | '\t' | '\n' | '\r', None) => words.extend(word.take()),
            (';' | '&' | '|' | '<' | '>', None) => {
                // The number of a descriptor belongs to its redirection.
                words.extend(
                    word.filter(|it| letter != '>' || !it.starts_with(|first: char| first.is_ascii_digit())),
                );
                return Some((words, true));
            }
            _ => word.get_or_insert_default().push(letter),
        }
    }
    words.extend(word);
    quote.is_none().then_some((words, false))
}
