//! Parses JSON: objects one after another, in lines or in one array, each value with its line and column.
//!
//! The parser finds the end of a value by counting brackets. `serde_json` parses its content.

use std::io::BufRead;

use serde::de::{MapAccess, Visitor};
use serde::{Deserialize, Deserializer};
use serde_json::value::RawValue;

use crate::chunks::{Chunks, MAX_EVENT, event_too_large};
use crate::edn::MAX_DEPTH;
use crate::equality;
use crate::node::{Data, Node};
use crate::parse_error::{ParseError, Position, ReadError};

/// Reads values from a text.
pub(crate) struct Reader<R> {
    chunks: Chunks<R>,
    /// The unused part of the input; `next` is the first unused byte.
    text: String,
    next: usize,
    position: Position,
    /// The position of the outermost array, while its elements are read one by one.
    outer: Option<Position>,
}

impl<R: BufRead> Reader<R> {
    pub(crate) fn new(input: R) -> Reader<R> {
        let position = Position { line: 1, column: 1 };
        Reader { chunks: Chunks::new(input), text: String::new(), next: 0, position, outer: None }
    }

    /// The next value of the file. If one array contains everything, its elements are returned one by one.
    pub(crate) fn next_value(&mut self) -> Result<Option<Node>, ReadError> {
        loop {
            let Some(next) = self.text[self.next..].chars().next() else {
                self.text.clear();
                self.next = 0;
                if self.read_on()? {
                    continue;
                }
                return match self.outer {
                    None => Ok(None),
                    Some(opened) => {
                        let expected = format!("`]` for the array opened at {opened}");
                        let found = "the end of the file".to_owned();
                        Err(ParseError { position: self.position, found, expected }.into())
                    }
                };
            };
            match next {
                '[' if self.outer.is_none() => self.outer = Some(self.position),
                ']' if self.outer.is_some() => self.outer = None,
                ',' => {}
                space if space.is_whitespace() => {}
                _ => return self.value().map(Some),
            }
            self.take(next.len_utf8());
        }
    }

    /// Reads the next chunk. Returns false at the end of the input.
    fn read_on(&mut self) -> Result<bool, ReadError> {
        let chunk = self.chunks.next()?;
        self.text.push_str(chunk.unwrap_or_default());
        Ok(chunk.is_some())
    }

    /// Skips `bytes` bytes.
    fn take(&mut self, bytes: usize) {
        self.position = self.position.after(&self.text[self.next..self.next + bytes]);
        self.next += bytes;
    }

    /// The value that begins here.
    fn value(&mut self) -> Result<Node, ReadError> {
        let mut end = End::default();
        while !end.find(&self.text[self.next..]) {
            self.text.drain(..self.next);
            self.next = 0;
            if self.text.len() > MAX_EVENT {
                return Err(event_too_large(self.position));
            }
            if !self.read_on()? {
                break;
            }
        }
        let text = &self.text[self.next..self.next + end.at];
        let mut cursor = Cursor { text, position: self.position, byte: 0 };
        let raw: &RawValue = serde_json::from_str(text).map_err(|error| cursor.parse_error(0, &error))?;
        let node = node(raw, &mut cursor, 0)?;
        self.take(end.at);
        Ok(node)
    }
}

/// Finds the end of a value across chunks.
#[derive(Default)]
struct End {
    at: usize,
    depth: usize,
    in_text: bool,
    is_escaped: bool,
}

impl End {
    /// Continues to the end of the value. Returns whether the end is in `text`, which begins with the value.
    fn find(&mut self, text: &str) -> bool {
        for &byte in &text.as_bytes()[self.at..] {
            let is_single = self.depth == 0 && !self.in_text && self.at > 0;
            if is_single && (byte.is_ascii_whitespace() || matches!(byte, b',' | b']' | b'}')) {
                return true;
            }
            self.at += 1;
            match byte {
                _ if self.is_escaped => self.is_escaped = false,
                b'\\' if self.in_text => self.is_escaped = true,
                b'"' => self.in_text = !self.in_text,
                _ if self.in_text => {}
                b'[' | b'{' => self.depth += 1,
                b']' | b'}' => {
                    self.depth = self.depth.saturating_sub(1);
                    if self.depth == 0 {
                        return true;
                    }
                }
                _ => {}
            }
        }
        false
    }
}

/// Turns byte offsets into positions. Offsets must increase.
struct Cursor<'a> {
    text: &'a str,
    position: Position,
    byte: usize,
}

impl Cursor<'_> {
    /// The position of `part`, which is a slice of the text.
    fn position(&mut self, part: &str) -> Position {
        let byte = part.as_ptr() as usize - self.text.as_ptr() as usize;
        self.position = self.position.after(&self.text[self.byte..byte]);
        self.byte = byte;
        self.position
    }

    /// Converts an error of `serde_json` in the part that begins at byte `start`, where the cursor is.
    fn parse_error(&self, start: usize, error: &serde_json::Error) -> ReadError {
        // The library reports lines and bytes, and appends its own position to the message.
        let lines = self.text[start..].split_inclusive('\n');
        let line: usize = lines.take(error.line().saturating_sub(1)).map(str::len).sum();
        let byte = start + line + error.column().saturating_sub(1);
        let byte = (0..=byte.min(self.text.len())).rev().find(|&byte| self.text.is_char_boundary(byte));
        let position = self.position.after(&self.text[start..byte.unwrap_or(start).max(start)]);
        let text = error.to_string();
        let why = text.rsplit_once(" at line ").map_or(text.as_str(), |(why, _)| why);
        let found = format!("invalid JSON ({why})");
        ParseError { position, found, expected: "events as JSON objects, one after another".to_owned() }
            .into()
    }
}

/// The entries of an object in order, including repeated keys.
struct Entries<'a>(Vec<(String, &'a RawValue)>);

impl<'de: 'a, 'a> Deserialize<'de> for Entries<'a> {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        struct Collect;
        impl<'de> Visitor<'de> for Collect {
            type Value = Entries<'de>;
            fn expecting(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
                f.write_str("an object")
            }
            fn visit_map<A: MapAccess<'de>>(self, mut map: A) -> Result<Entries<'de>, A::Error> {
                let mut entries = Vec::new();
                while let Some(entry) = map.next_entry()? {
                    entries.push(entry);
                }
                Ok(Entries(entries))
            }
        }
        deserializer.deserialize_map(Collect)
    }
}

fn node(raw: &RawValue, cursor: &mut Cursor<'_>, depth: usize) -> Result<Node, ReadError> {
    let text = raw.get();
    let position = cursor.position(text);
    let start = cursor.byte;
    if depth > MAX_DEPTH {
        let found = "nested brackets".to_owned();
        return Err(ParseError { position, found, expected: format!("at most {MAX_DEPTH} levels") }.into());
    }
    let data = match text.as_bytes()[0] {
        b'{' => {
            let Entries(entries) = read(text, cursor, start)?;
            let mut map = Vec::with_capacity(entries.len());
            for (key, value) in entries {
                let value = node(value, cursor, depth + 1)?;
                map.push((Node { position: value.position, data: Data::Text(key) }, value));
            }
            Data::Map(map)
        }
        b'[' => {
            let elements: Vec<&RawValue> = read(text, cursor, start)?;
            let nodes = elements.into_iter().map(|element| node(element, cursor, depth + 1));
            Data::Sequence(nodes.collect::<Result<_, _>>()?)
        }
        b'"' => Data::Text(read(text, cursor, start)?),
        b'n' => Data::Nil,
        b't' => Data::Bool(true),
        b'f' => Data::Bool(false),
        _ => equality::number(text).unwrap_or_else(|| Data::Other(text.to_owned())),
    };
    Ok(Node { position, data })
}

fn read<'a, T: Deserialize<'a>>(text: &'a str, cursor: &Cursor<'_>, start: usize) -> Result<T, ReadError> {
    serde_json::from_str(text).map_err(|error| cursor.parse_error(start, &error))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn all(text: &str) -> Result<Vec<Node>, String> {
        let mut reader = Reader::new(text.as_bytes());
        let mut values = Vec::new();
        while let Some(node) = reader.next_value().map_err(|error| error.to_string())? {
            values.push(node);
        }
        Ok(values)
    }

    /// Every value has its column, in characters and not in bytes.
    #[test]
    fn values_have_their_columns() {
        let values = all("\n{\"é\": [1, {\"b\" : null}], \"c\":-2.5}\n  true\n").unwrap();
        assert_eq!(values[0].position, Position { line: 2, column: 1 });
        assert_eq!(values[0].data.to_string(), "{\"é\" [1 {\"b\" nil}], \"c\" -2.5}");
        let Data::Map(entries) = &values[0].data else { panic!("a map") };
        assert_eq!(entries[1].1.position, Position { line: 2, column: 30 });
        assert_eq!(values[1].position, Position { line: 3, column: 3 });
    }

    /// Errors contain the library's message and the column.
    #[test]
    fn errors_have_a_position() {
        let error = all("{\"a\": 1}\n{\"a\": }").unwrap_err();
        assert_eq!(
            error,
            "line 2, column 7: found invalid JSON (expected value); expected events as JSON objects, one after another"
        );
        let error = all("{\"é\": tru}").unwrap_err();
        assert!(error.starts_with("line 1, column 10: found invalid JSON (expected ident"), "{error}");
        assert!(
            all(&format!("{{\"a\": {}{}}}", "[".repeat(500), "]".repeat(500)))
                .unwrap_err()
                .contains("at most 64")
        );
        assert!(all("{\"a\":").unwrap_err().contains("EOF"), "cut off");
    }
}
