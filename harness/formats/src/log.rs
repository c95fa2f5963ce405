//! Lines of Jepsen's log: `INFO  jepsen.util - 3⇥:invoke⇥:cas⇥[1 2]`, one event each.
//!
//! Published logs of register tests have this format. Lines of other loggers and of the nemesis are not events. An
//! event begins after ` - `.

use std::io::BufRead;

use crate::chunks::Chunks;
use crate::edn::Reader;
use crate::event::{Event, Parts};
use crate::node::Node;
use crate::parse_error::{ParseError, Position, ReadError};

const EXPECTED: &str = "an event: a process, a type, an operation and a value after `INFO  jepsen.util - `";

/// The event of the next line; `Some(None)` for a line without an event.
pub(crate) fn next_event<R: BufRead>(
    chunks: &mut Chunks<R>,
    line: &mut String,
) -> Result<Option<Option<Event>>, ReadError> {
    let Some(number) = chunks.next_line(line)? else {
        return Ok(None);
    };
    let line = line.trim_end();
    let Some((logger, said)) = line.split_once(" - ") else {
        if line.trim().is_empty() {
            return Ok(Some(None));
        }
        let position = Position { line: number, column: 1 };
        return Err(ParseError {
            position,
            found: format!("`{}`", shown(line)),
            expected: EXPECTED.to_owned(),
        }
        .into());
    };
    let position = Position { line: number, column: logger.chars().count() + 4 };
    // Lines of other loggers and of the nemesis contain free text.
    if !logger.trim_end().ends_with("jepsen.util") || said.trim_start().starts_with(":nemesis") {
        return Ok(Some(None));
    }
    let mut reader = Reader::beginning_at(said.as_bytes(), position);
    let mut field = || -> Result<Node, ReadError> {
        reader.field()?.ok_or_else(|| {
            let position = Position { line: number, column: line.chars().count() + 1 };
            ParseError { position, found: "the end of the line".to_owned(), expected: EXPECTED.to_owned() }
                .into()
        })
    };
    let (process, kind, f, value) = (Some(field()?), Some(field()?), Some(field()?), Some(field()?));
    let error = value.clone().filter(|value| value.word().is_some());
    let parts = Parts { process, kind, f, value, error, ..Parts::default() };
    Ok(Some(parts.event(position)?))
}

fn shown(line: &str) -> String {
    match line.char_indices().nth(60) {
        Some((end, _)) => format!("{}…", &line[..end]),
        None => line.to_owned(),
    }
}
