//! The small languages inside of texts: command lines and durations.

/// Splits a command as Compose does. No shell runs it, so it ends at an operator of a shell. Also returns whether it had one.
pub(crate) fn split(text: &str) -> Option<(Vec<String>, bool)> {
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

/// A duration such as `1m30s`, in microseconds.
pub(crate) fn microseconds(mut text: &str) -> Option<u64> {
    const UNITS: [(&str, f64); 9] = [
        ("ns", 1e-3),
        ("us", 1.0),
        ("µs", 1.0),
        ("ms", 1e3),
        ("s", 1e6),
        ("m", 6e7),
        ("h", 36e8),
        ("d", 864e8),
        ("w", 6048e8),
    ];
    let mut sum = (!text.is_empty()).then_some(0.0)?;
    while !text.is_empty() && text != "0" {
        let (number, rest) = text.split_at(text.find(|it: char| !it.is_ascii_digit() && it != '.')?);
        let (rest, unit) = UNITS.iter().find_map(|&(name, unit)| Some((rest.strip_prefix(name)?, unit)))?;
        (sum, text) = (sum + number.parse::<f64>().ok()? * unit, rest);
    }
    (sum < 1e15).then(|| sum.round() as u64)
}
