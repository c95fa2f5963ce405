//! Shortens the `Debug` output of messages and events: `Voted { term: 1, candidate: n2, digest: 8068847905 }` becomes
//! `voted term 1, candidate n2`.
//!
//! Digests are left out, because they do not help a reader. The trace has the full text.

use std::fmt::Write;

/// Longer texts are shortened.
const WIDTH: usize = 100;
/// The same limit for a request that is shown with its response.
const BRIEF: usize = 48;
/// A number with at least this many digits is a hash.
const HASH_DIGITS: usize = 16;
/// Two names are similar if they start with this many equal letters.
const STEM: usize = 5;

/// An event of a node, in lower-case words.
pub(super) fn event(debug: &str) -> String {
    shortened(debug, lower, WIDTH)
}

/// The firing of a timer. A system with a single timer has no name for it.
pub(super) fn timer(debug: &str) -> String {
    if debug == "()" { "timer fired".to_owned() } else { format!("{} timer fired", event(debug)) }
}

/// A message, with its type name unchanged.
pub(super) fn message(debug: &str) -> String {
    shortened(debug, str::to_owned, WIDTH)
}

/// A message, limited to its first words.
pub(super) fn brief(debug: &str) -> String {
    shortened(debug, str::to_owned, BRIEF)
}

/// Whether the text of a message tells a reader something. Packets show other bytes than text as dots.
pub(super) fn is_readable(message: &str) -> bool {
    !message.contains('·') && (!message.contains('→') || message.contains('"') || message.contains('{'))
}

fn shortened(debug: &str, name: impl Fn(&str) -> String, width: usize) -> String {
    let mut parser = Parser { rest: debug.trim() };
    let (head, parts) = match parser.value() {
        Some(Value::Struct(head, fields)) if parser.rest.is_empty() => {
            (name(&head), parts_after(&head, &fields))
        }
        Some(Value::Tuple(head, items)) if parser.rest.is_empty() => match &items[..] {
            // Only the outer of two similar names is kept: `Configured(Configuration { … })`.
            [Value::Struct(inner, fields)] if inner.chars().take(STEM).eq(head.chars().take(STEM)) => {
                (name(&head), parts(fields))
            }
            // The message or event of a part: `Shard(BecameLeader { … })`.
            [Value::Struct(inner, fields)] => {
                (format!("{} {}", name(&head), name(inner)), parts_after(inner, fields))
            }
            [Value::Atom(flag)] if flag == "true" => (name(&head), Vec::new()),
            [Value::Atom(flag)] if flag == "false" => (format!("not {}", name(&head)), Vec::new()),
            // `Attempt(AttemptId(7))`
            [Value::Tuple(_, items)] => (name(&head), items.iter().map(inline).collect()),
            _ => (name(&head), items.iter().map(inline).collect()),
        },
        Some(Value::Atom(head)) if parser.rest.is_empty() && is_name(&head) => (name(&head), Vec::new()),
        _ => (debug.trim().to_owned(), Vec::new()),
    };
    let mut text = head;
    let (mut comma, mut is_cut) = (" ", false);
    for part in &parts {
        // Skip a part that is too long. A shorter one after it may still fit.
        if text.chars().count() + comma.len() + part.chars().count() > width {
            is_cut = true;
            continue;
        }
        write!(text, "{comma}{part}").expect("writing to a string cannot fail");
        comma = ", ";
    }
    if text.chars().count() > width {
        text = text.chars().take(width).collect();
        is_cut = true;
    }
    if is_cut {
        text.push_str(" …");
    }
    text
}

/// A value in the format of `Debug`, on one line.
#[derive(Debug)]
enum Value {
    /// A value without parts: a number, a name or a text.
    Atom(String),
    Struct(String, Vec<(String, Value)>),
    Tuple(String, Vec<Value>),
    /// A list, a set or an unnamed tuple, with its brackets.
    List(char, Vec<Value>, char),
}

struct Parser<'t> {
    rest: &'t str,
}

impl Parser<'_> {
    /// Parses the next value; `None` if the text is not the output of a derived `Debug`.
    fn value(&mut self) -> Option<Value> {
        self.rest = self.rest.trim_start();
        for (open, close) in [('[', ']'), ('(', ')'), ('{', '}')] {
            if self.takes(open) {
                return Some(Value::List(open, self.items(close)?, close));
            }
        }
        if self.rest.starts_with('"') {
            return self.text();
        }
        let name = self.rest.find(|letter: char| !letter.is_alphanumeric() && letter != '_');
        let (name, behind) = self.rest.split_at(name.unwrap_or(self.rest.len()));
        if is_name(name) && behind.starts_with('(') {
            self.rest = &behind[1..];
            return Some(Value::Tuple(name.to_owned(), self.items(')')?));
        }
        if is_name(name) && behind.starts_with(" { ") {
            self.rest = &behind[3..];
            return Some(Value::Struct(name.to_owned(), self.fields()?));
        }
        self.atom()
    }

    fn takes(&mut self, letter: char) -> bool {
        let rest = self.rest.strip_prefix(letter);
        self.rest = rest.unwrap_or(self.rest);
        rest.is_some()
    }

    fn items(&mut self, close: char) -> Option<Vec<Value>> {
        let mut items = Vec::new();
        loop {
            self.rest = self.rest.trim_start();
            if self.takes(close) {
                return Some(items);
            }
            items.push(self.value()?);
            self.rest = self.rest.trim_start();
            if !self.takes(',') && !self.rest.starts_with(close) {
                return None;
            }
        }
    }

    fn fields(&mut self) -> Option<Vec<(String, Value)>> {
        let mut fields = Vec::new();
        loop {
            self.rest = self.rest.trim_start();
            if self.takes('}') {
                return Some(fields);
            }
            let (name, rest) = self.rest.split_once(": ")?;
            self.rest = rest;
            fields.push((name.to_owned(), self.value()?));
            self.rest = self.rest.trim_start();
            if !self.takes(',') && !self.rest.starts_with('}') {
                return None;
            }
        }
    }

    fn text(&mut self) -> Option<Value> {
        let mut escaped = false;
        let end = self.rest.char_indices().skip(1).find(|&(_, letter)| {
            let ends = letter == '"' && !escaped;
            escaped = letter == '\\' && !escaped;
            ends
        });
        let (text, rest) = self.rest.split_at(end?.0 + 1);
        self.rest = rest;
        Some(Value::Atom(text.to_owned()))
    }

    /// Parses up to the next comma or the end of the surrounding value. The value may contain balanced brackets.
    fn atom(&mut self) -> Option<Value> {
        let mut depth = 0_u32;
        let end = self.rest.char_indices().find(|&(_, letter)| match letter {
            '(' | '[' | '{' => {
                depth += 1;
                false
            }
            ')' | ']' | '}' if depth > 0 => {
                depth -= 1;
                false
            }
            ')' | ']' | '}' | ',' => depth == 0,
            _ => false,
        });
        let (atom, rest) = self.rest.split_at(end.map_or(self.rest.len(), |(index, _)| index));
        self.rest = rest;
        let atom = atom.trim();
        (!atom.is_empty()).then(|| Value::Atom(atom.to_owned()))
    }
}

/// Whether a text is the name of a type or variant: `AppendEntries`.
fn is_name(text: &str) -> bool {
    text.starts_with(|letter: char| letter.is_ascii_uppercase())
        && text.chars().all(|letter| letter.is_alphanumeric() || letter == '_')
}

/// Converts `BecameLeader` to `became leader`.
fn lower(name: &str) -> String {
    let mut words = String::new();
    for letter in name.chars() {
        if letter.is_uppercase() && !words.is_empty() {
            words.push(' ');
        }
        words.extend(letter.to_lowercase());
    }
    words
}

fn is_hash(value: &Value) -> bool {
    matches!(value, Value::Atom(atom) if atom.len() >= HASH_DIGITS && atom.bytes().all(|byte| byte.is_ascii_digit()))
}

/// The parts of a struct, without a word that its name ends with: `EnteredTerm { term: 1 }`.
fn parts_after(name: &str, fields: &[(String, Value)]) -> Vec<String> {
    match fields {
        [(field, value)] if lower(name).ends_with(&format!(" {field}")) => vec![inline(value)],
        _ => parts(fields),
    }
}

fn parts(fields: &[(String, Value)]) -> Vec<String> {
    let shown = fields.iter().filter(|(name, value)| name != "digest" && name != "hash" && !is_hash(value));
    let shown = shown.map(|(name, value)| field(&name.replace('_', " "), value));
    shown.filter(|part| !part.is_empty()).collect()
}

fn field(name: &str, value: &Value) -> String {
    match value {
        Value::Atom(atom) if atom == "true" => name.to_owned(),
        Value::Atom(atom) if atom == "false" => format!("not {name}"),
        // Absent values are left out.
        Value::Atom(atom) if atom == "None" => String::new(),
        Value::List(_, items, _) if items.is_empty() => format!("no {name}"),
        Value::Tuple(some, items) if some == "Some" && items.len() == 1 => field(name, &items[0]),
        // `session: Session(1)`
        Value::Tuple(newtype, items) if lower(newtype) == name && items.len() == 1 => field(name, &items[0]),
        Value::Struct(same, fields) if lower(same) == name => with_parts(name, fields),
        other => format!("{name} {}", inline(other)),
    }
}

fn with_parts(name: &str, fields: &[(String, Value)]) -> String {
    match &parts(fields)[..] {
        [] => name.to_owned(),
        parts => format!("{name} ({})", parts.join(", ")),
    }
}

fn inline(value: &Value) -> String {
    let list = |items: &[Value]| items.iter().map(inline).collect::<Vec<_>>().join(", ");
    match value {
        Value::Atom(atom) if is_name(atom) => lower(atom),
        atom if is_hash(atom) => "…".to_owned(),
        Value::Atom(atom) => without_zeros(atom),
        Value::Tuple(some, items) if some == "Some" && items.len() == 1 => inline(&items[0]),
        Value::Tuple(name, items) if items.len() == 1 => format!("{} {}", lower(name), inline(&items[0])),
        Value::Tuple(name, items) => format!("{} ({})", lower(name), list(items)),
        Value::Struct(name, fields) => with_parts(&lower(name), fields),
        Value::List(open, items, close) => format!("{open}{}{close}", list(items)),
    }
}

/// Converts `7.400000000s` to `7.4s`.
fn without_zeros(atom: &str) -> String {
    let seconds = atom.strip_suffix('s').filter(|number| number.contains('.'));
    match seconds.filter(|number| number.bytes().all(|byte| byte.is_ascii_digit() || byte == b'.')) {
        Some(seconds) => format!("{}s", seconds.trim_end_matches('0').trim_end_matches('.')),
        None => atom.to_owned(),
    }
}

/// Whether a text contains these words as whole words.
pub(super) fn mentions(text: &str, words: &str) -> bool {
    let ends = |rest: &str| rest.is_empty() || !rest.starts_with(|next: char| next.is_alphanumeric());
    text.match_indices(words).any(|(index, found)| ends(&text[index + found.len()..]))
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Names, newtypes, options and flags become words. Digests are left out, and everything else stays.
    #[test]
    fn derived_debug_becomes_words() {
        let cases = [
            ("BecameLeader { term: 1 }", "became leader term 1"),
            ("EnteredTerm { term: 1 }", "entered term 1"),
            ("Committed { index: 3, term: 1, digest: 806884790590182120 }", "committed index 3, term 1"),
            ("Vote { ballot: Pre, term: 2, granted: false }", "vote ballot pre, term 2, not granted"),
            ("Started { term: 0, vote: None, last: 0 }", "started term 0, last 0"),
            (
                "Granted { lock: 0, claim: Claim { client: c0, session: Session(1) }, token: Token(3) }",
                "granted lock 0, claim (client c0, session 1), token 3",
            ),
            ("Sent { to: n2, after: Some(n2) }", "sent to n2, after n2"),
            (
                "CandidatesChanged { servers: [(n2, 1)], panic: true }",
                "candidates changed servers [(n2, 1)], panic",
            ),
            ("Draining(true)", "draining"),
            ("Draining(false)", "not draining"),
            ("Attempt(AttemptId(7))", "attempt 7"),
            ("Shard(BecameLeader { term: 1 })", "shard became leader term 1"),
            ("Configured(Configuration { epoch: 1 })", "configured epoch 1"),
            ("Unreadable", "unreadable"),
            ("Polled { at: 7.400000000s, by: 2.5ms }", "polled at 7.4s, by 2.5ms"),
            (
                "Said { op: write 0 ← 1 (c0 #2), text: \"a, b\" }",
                "said op write 0 ← 1 (c0 #2), text \"a, b\"",
            ),
        ];
        for (debug, words) in cases {
            assert_eq!(event(debug), words);
        }
        assert_eq!(message("AppendEntries { term: 1, entries: [] }"), "AppendEntries term 1, no entries");
    }

    /// Text that is not the output of a derived `Debug` stays as it is. Long text is shortened by whole parts.
    #[test]
    fn other_texts_stay_and_long_ones_are_shortened() {
        for text in ["", "7", "hello, world", "Broken { a:", "(", "Odd(1"] {
            assert_eq!(event(text), text);
        }
        let long = format!("Appended {{ first: 1, entries: [{}] }}", vec!["n1"; 90].join(", "));
        assert_eq!(event(&long), "appended first 1 …");
        assert_eq!(event(&"x".repeat(5_000)).chars().count(), WIDTH + 2);
    }
}
