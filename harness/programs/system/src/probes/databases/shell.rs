//! Splits shell scripts into words, well enough to find a password in them. Nothing is executed.

use crate::probes::Container;

/// Returns the words of the container's command. The script after `-c` is replaced with its own words.
pub(super) fn command_words(container: &Container<'_>) -> Vec<String> {
    let mut words = Vec::new();
    let mut is_script = false;
    for word in container.command {
        if is_script {
            words.extend(split(word, container));
        } else {
            words.push(word.clone());
        }
        is_script = word.strip_prefix('-').is_some_and(|flags| {
            flags.len() <= 5 && flags.contains('c') && flags.bytes().all(|flag| flag.is_ascii_lowercase())
        });
    }
    words
}

/// Splits a script. Removes quotes, and expands `$NAME`, `${NAME}`, `${NAME:-default}` and `$(cat FILE)`.
pub(super) fn split(script: &str, container: &Container<'_>) -> Vec<String> {
    let mut words = Vec::new();
    let mut word: Option<String> = None;
    let mut quote = None;
    let mut chars = script.chars();
    while let Some(c) = chars.next() {
        match (quote, c) {
            (Some(open), _) if c == open => quote = None,
            (Some('\''), _) => word.get_or_insert_default().push(c),
            (None, '\'' | '"') => {
                quote = Some(c);
                word.get_or_insert_default();
            }
            (_, '\\') => match chars.next() {
                None | Some('\n') => {}
                Some(next) if quote.is_none() || "$`\"\\".contains(next) => {
                    word.get_or_insert_default().push(next);
                }
                Some(next) => word.get_or_insert_default().extend([c, next]),
            },
            (_, '$' | '`') => {
                let (value, rest) =
                    expand(c, chars.as_str(), container).unwrap_or((c.into(), chars.as_str()));
                chars = rest.chars();
                for c in value.chars() {
                    if quote.is_none() && c.is_whitespace() {
                        words.extend(word.take());
                    } else {
                        word.get_or_insert_default().push(c);
                    }
                }
            }
            (None, '#') if word.is_none() => _ = chars.find(|&c| c == '\n'),
            (None, _) if c.is_whitespace() || ";&|<>()".contains(c) => words.extend(word.take()),
            _ => word.get_or_insert_default().push(c),
        }
    }
    words.extend(word);
    words
}

/// Expands what follows a dollar sign or a backtick. Returns the value and the rest of the script.
fn expand<'s>(sign: char, text: &'s str, container: &Container<'_>) -> Option<(String, &'s str)> {
    let substitution = match sign {
        '`' => text.split_once('`'),
        _ => text.strip_prefix('(').and_then(|text| text.split_once(')')),
    };
    if let Some((command, rest)) = substitution {
        return Some((read_file(command, container).unwrap_or_default(), rest));
    }
    let name_len = |text: &str| text.bytes().take_while(|&c| c.is_ascii_alphanumeric() || c == b'_').count();
    let (expression, rest) = match text.strip_prefix('{') {
        Some(text) => text.split_once('}')?,
        None => text.split_at(name_len(text)),
    };
    let (name, modifier) = expression.split_at(name_len(expression));
    let default = modifier.trim_start_matches(':').strip_prefix(['-', '=']).unwrap_or("");
    let value = container.env.get(name).filter(|value| !value.is_empty()).map_or(default, String::as_str);
    (!name.is_empty()).then(|| (value.into(), rest))
}

/// Returns the output of `cat FILE` or `< FILE`, and `None` for any other command.
fn read_file(command: &str, container: &Container<'_>) -> Option<String> {
    let command = command.trim();
    let path = command.strip_prefix("cat ").or_else(|| command.strip_prefix('<'))?;
    // Nested substitutions are not followed, which bounds the recursion.
    if path.contains(['(', '`']) {
        return None;
    }
    Some((container.read)(split(path, container).first()?)?.trim_end_matches('\n').into())
}
