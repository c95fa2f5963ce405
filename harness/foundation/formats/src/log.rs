//! Jepsen's lines of text, one event each: `3⇥:invoke⇥:cas⇥[1 2]`, perhaps followed by an error.
//!
//! `history.txt` is a table of such lines. In a log they follow the name of the logger, between lines about other things:
//!
//! ```text
//! INFO  jepsen.util - 3⇥:invoke⇥:cas⇥[1 2]
//! INFO [2026-03-02 09:15:04,120] jepsen worker 3 - jepsen.util 3⇥:invoke⇥:cas⇥[1 2]
//! 2026-03-02 09:15:04,120{GMT}⇥INFO⇥[jepsen worker 3] jepsen.print: 3⇥:invoke⇥:cas⇥[1 2]
//! 2026-03-02 09:15:04,120{GMT}⇥INFO⇥[jepsen worker 3] jepsen.util: [ 1350999542 ] 3⇥:invoke⇥:cas⇥[1 2]
//! ```

use std::borrow::Cow;
use std::collections::VecDeque;
use std::io::BufRead;

use crate::chunks::{Chunks, MAX_EVENT};
use crate::edn;
use crate::event::{Kind, Parts};
use crate::events::{Item, Timed};
use crate::node::{Data, Node};
use crate::parse_error::{ParseError, Position, ReadError};
use crate::stamp::Stamp;

/// What a file in no known format lacks.
const FORMATS: &str = "events: maps in EDN, objects in JSON, or lines of Jepsen's history.txt or jepsen.log";

/// Reads the lines of a table or a log.
pub(crate) struct Reader<R> {
    chunks: Chunks<R>,
    /// The lines that were read and not yet used, and the number of those that were used.
    waiting: VecDeque<String>,
    lines: usize,
    /// The layout of the first event. A log repeats events as a table in its analysis, so only one layout counts.
    layout: Option<Layout>,
    /// The first line that is not blank, and the number of bytes before the first event.
    first_line: Option<(usize, String)>,
    preamble: usize,
    /// The first line before any event that is a whole map.
    first_map: Option<usize>,
    /// The line at which a second test begins.
    second_test: Option<usize>,
    is_etcd_log: bool,
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum Layout {
    Table,
    Log,
}

impl<R: BufRead> Reader<R> {
    pub(crate) fn new(input: R) -> Reader<R> {
        let chunks = Chunks::new(input);
        Reader {
            chunks,
            waiting: VecDeque::new(),
            lines: 0,
            layout: None,
            first_line: None,
            preamble: 0,
            first_map: None,
            second_test: None,
            is_etcd_log: true,
        }
    }

    /// Whether the lines so far look like the published logs of etcd: they have the oldest layout, and apart from reads only a
    /// compare-and-set without an error ever fails.
    pub(crate) const fn is_etcd_log(&self) -> bool {
        self.is_etcd_log
    }

    /// The next line that is not blank.
    pub(crate) fn next(&mut self) -> Result<Option<Item>, ReadError> {
        let mut line = String::new();
        while let Some(number) = self.next_line(&mut line)? {
            let item = match plain(&line).trim_end() {
                "" => None,
                line => Some(self.item(number, line)?),
            };
            if self.layout.is_none() {
                self.preamble += line.len() + 1;
            }
            if self.preamble > MAX_EVENT {
                return Err(self.no_events().into());
            }
            if item.is_some() {
                return Ok(item);
            }
        }
        match (self.layout, &self.first_line) {
            (None, Some(_)) => Err(self.no_events().into()),
            _ => Ok(None),
        }
    }

    /// Reads the next line, and returns its number. A carriage return alone also ends a line.
    fn next_line(&mut self, line: &mut String) -> Result<Option<usize>, ReadError> {
        if self.waiting.is_empty() && self.chunks.next_line(line)?.is_some() {
            self.waiting.extend(line.trim_end_matches(['\r', '\n']).split('\r').map(str::to_owned));
        }
        Ok(self.waiting.pop_front().map(|next| {
            (*line, self.lines) = (next, self.lines + 1);
            self.lines
        }))
    }

    fn no_events(&self) -> ParseError {
        let (line, text) = self.first_line.clone().unwrap_or((1, String::new()));
        let found = match self.first_map {
            Some(map) => format!("`{text}`, which must not precede the map in line {map}"),
            None => format!("`{text}`, and no event after it"),
        };
        ParseError { position: Position { line, column: 1 }, found, expected: FORMATS.to_owned() }
    }

    fn item(&mut self, number: usize, line: &str) -> Result<Item, ReadError> {
        self.first_line.get_or_insert_with(|| (number, shown(line)));
        let position = Position { line: number, column: 1 };
        let is_row = match self.layout {
            None => has_type(line),
            Some(layout) => layout == Layout::Table && is_event(line),
        };
        let logged = || after_logger(line).filter(|message| is_event(message));
        let Some(message) = is_row.then(|| line.trim_start()).or_else(logged) else {
            if self.layout.is_some() && line.ends_with("Relative time begins now") {
                self.second_test.get_or_insert(number);
            }
            if line.starts_with('{') && line.ends_with('}') {
                self.first_map.get_or_insert(number);
            }
            return Ok(Item::OtherLine);
        };
        let layout = if is_row { Layout::Table } else { Layout::Log };
        if *self.layout.get_or_insert(layout) != layout {
            let (found, expected) = ("a line of a log after a table".to_owned(), "one history".to_owned());
            return Err(ParseError { position, found, expected }.into());
        }
        if let Some(line) = self.second_test {
            let (found, expected) =
                ("the beginning of a second test".to_owned(), "the log of one test".to_owned());
            return Err(ParseError { position: Position { line, column: 1 }, found, expected }.into());
        }
        // Events of the nemesis contain free text.
        if message.starts_with(":nemesis") {
            return Ok(Item::Nemesis);
        }
        let prefix = &line[..line.len() - message.len()];
        let parts = parts(message, position.after(prefix))?;
        let Some(event) = parts.event(position.after(prefix))? else { return Ok(Item::Nemesis) };
        let is_error = event.kind == Kind::Fail
            && match event.f.as_deref() {
                Some("read") => false,
                Some("cas") => event.error.is_some(),
                _ => true,
            };
        self.is_etcd_log &= !is_error && prefix.split_whitespace().eq(["INFO", "jepsen.util", "-"]);
        Ok(Item::Event(Timed::new(event, Stamp::in_line(prefix))))
    }
}

/// The fields of an event.
fn parts(message: &str, position: Position) -> Result<Parts, ReadError> {
    let mut reader = edn::Reader::beginning_at(message.as_bytes(), position);
    let mut field = || -> Result<Option<Node>, ReadError> {
        let missing = || ParseError {
            position: position.after(message),
            found: "the end of the line".to_owned(),
            expected: "an event: a process, a type, an operation and a value".to_owned(),
        };
        Ok(Some(reader.field()?.ok_or_else(missing)?))
    };
    let (process, kind, f, value) = (field()?, field()?, field()?, field()?);
    // Jepsen prints an error as it is, so it need not be EDN. Early versions had it in place of the value.
    let rest: String = message.chars().skip(reader.position().column - position.column).collect();
    let rest = rest.trim();
    let has_value = kind.as_ref().and_then(Node::word).is_some_and(|kind| kind == "invoke" || kind == "ok");
    let error = match rest {
        "" => value.clone().filter(|value| !has_value && value.word().is_some()),
        _ => Some(Node { position, data: Data::Text(rest.strip_prefix(':').unwrap_or(rest).to_owned()) }),
    };
    Ok(Parts { process, kind, f, value, error, ..Parts::default() })
}

/// The line without colours. A line in JSON, as `--logging-json` writes it, gets the usual layout.
fn plain(line: &str) -> Cow<'_, str> {
    if line.starts_with("{\"")
        && let Ok(object) = serde_json::from_str::<serde_json::Value>(line)
        && let [time, Some(logger), Some(message)] =
            ["@timestamp", "logger_name", "message"].map(|field| object[field].as_str())
    {
        let message = message.lines().next().unwrap_or_default();
        return format!("{} {logger}: {message}", time.unwrap_or_default()).into();
    }
    if !line.contains('\u{1b}') {
        return line.into();
    }
    // The library would also remove the tabs between the columns.
    Vec::from_iter(line.split('\t').map(strip_ansi_escapes::strip_str)).join("\t").into()
}

/// The message of a line of one of the loggers that write events.
fn after_logger(line: &str) -> Option<&str> {
    let loggers = ["jepsen.util", "jepsen.print"].into_iter();
    let rest = loggers.filter_map(|logger| Some(line.split_once(logger)?.1)).max_by_key(|rest| rest.len())?;
    let rest = rest.strip_prefix([':', ' ', '\t'])?.trim_start();
    Some(without_tags(rest.strip_prefix("- ").unwrap_or(rest).trim_start()))
}

/// The message without the tags in brackets that some tests write before an event, such as a time or a node.
fn without_tags(message: &str) -> &str {
    let (mut rest, mut are_numbers) = (message, true);
    while let Some((tag, after)) = rest.strip_prefix('[').and_then(|rest| rest.split_once(']')) {
        (rest, are_numbers) = (after.trim_start(), are_numbers && is_number(tag.trim()));
    }
    // Other messages may begin with brackets too, so they need more to count as an event.
    if are_numbers || has_type(rest) { rest } else { message }
}

/// Whether the text begins with a process and the type of an event.
fn has_type(text: &str) -> bool {
    let mut words = text.split_whitespace();
    let (Some(process), Some(kind)) = (words.next(), words.next()) else { return false };
    let kind = kind.strip_prefix(':').or_else(|| is_number(process).then_some(kind));
    // A map that is printed over several lines begins with a bracket.
    !process.starts_with(['{', '[', '(']) && matches!(kind, Some("invoke" | "ok" | "fail" | "info"))
}

/// Whether the text is meant as an event, perhaps with a wrong type.
fn is_event(text: &str) -> bool {
    let mut words = text.split_whitespace();
    has_type(text)
        || (words.next().is_some_and(is_number) && words.next().is_none_or(|kind| kind.starts_with(':')))
}

fn is_number(word: &str) -> bool {
    word.bytes().all(|byte| byte.is_ascii_digit())
}

fn shown(line: &str) -> String {
    match line.char_indices().nth(60) {
        Some((end, _)) => format!("{}…", &line[..end]),
        None => line.to_owned(),
    }
}
