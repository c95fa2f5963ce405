//! Reads text in chunks. All parsers read from it.
//!
//! A line may have any length, because some histories are a single line. [`MAX_EVENT`] limits what a
//! parser keeps in memory.

use std::io::{BufRead, ErrorKind, Read};

use crate::parse_error::{ParseError, Position, ReadError};

/// The maximum size of a chunk in bytes.
const CHUNK: u64 = 1 << 16;

/// The maximum size of an event in bytes. Other kinds of files must not fill the memory.
pub(crate) const MAX_EVENT: usize = 1 << 24;

/// The text of an input.
pub(crate) struct Chunks<R> {
    input: R,
    /// The last chunk, and the first bytes of a character that continues in the next one.
    bytes: Vec<u8>,
    /// The number of bytes of the last chunk.
    given: usize,
    /// The position of the next chunk.
    position: Position,
}

impl<R: BufRead> Chunks<R> {
    pub(crate) fn new(input: R) -> Chunks<R> {
        Chunks { input, bytes: Vec::new(), given: 0, position: Position { line: 1, column: 1 } }
    }

    /// The next chunk: a line with its line break, or a part of a long line.
    pub(crate) fn next(&mut self) -> Result<Option<&str>, ReadError> {
        self.bytes.drain(..self.given);
        self.given = 0;
        loop {
            let left = CHUNK - self.bytes.len() as u64;
            match (&mut self.input).take(left).read_until(b'\n', &mut self.bytes) {
                Ok(_) => break,
                Err(error) if error.kind() == ErrorKind::Interrupted => {}
                Err(error) => return Err(ReadError::Input(error)),
            }
        }
        let is_cut = self.bytes.len() as u64 == CHUNK;
        self.given = match std::str::from_utf8(&self.bytes) {
            Ok(text) => text.len(),
            // The last character continues in the next chunk.
            Err(error) if error.error_len().is_none() && is_cut => error.valid_up_to(),
            Err(error) => {
                let before = String::from_utf8_lossy(&self.bytes[..error.valid_up_to()]);
                let column = self.position.column + before.chars().count();
                let found = format!("the byte 0x{:02x}", self.bytes[error.valid_up_to()]);
                let position = Position { column, ..self.position };
                return Err(ParseError { position, found, expected: "text in UTF-8".to_owned() }.into());
            }
        };
        let chunk = std::str::from_utf8(&self.bytes[..self.given]).unwrap_or_default();
        if chunk.ends_with('\n') {
            self.position = Position { line: self.position.line + 1, column: 1 };
        } else {
            self.position.column += chunk.chars().count();
        }
        Ok((!chunk.is_empty()).then_some(chunk))
    }

    /// Reads the next whole line with its line break, and returns its number.
    pub(crate) fn next_line(&mut self, line: &mut String) -> Result<Option<usize>, ReadError> {
        let position = self.position;
        line.clear();
        while let Some(chunk) = self.next()? {
            line.push_str(chunk);
            if line.ends_with('\n') {
                break;
            }
            if line.len() > MAX_EVENT {
                let found = "a line of more than 16 MiB".to_owned();
                return Err(
                    ParseError { position, found, expected: "one event in each line".to_owned() }.into()
                );
            }
        }
        Ok((!line.is_empty()).then_some(position.line))
    }
}

/// The error for a value that is too large.
pub(crate) fn event_too_large(position: Position) -> ReadError {
    let found = "a value of more than 16 MiB".to_owned();
    ParseError { position, found, expected: "events, one after another".to_owned() }.into()
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Long lines are split into chunks, but characters are not.
    #[test]
    fn long_lines_are_read_in_chunks() {
        let line = "x".repeat(CHUNK as usize - 1) + &"é🌩".repeat(60_000) + "\n";
        let text = line.clone() + "next";
        let mut chunks = Chunks::new(text.as_bytes());
        let mut read = String::new();
        while let Some(chunk) = chunks.next().unwrap() {
            assert!(chunk.len() <= CHUNK as usize);
            read.push_str(chunk);
        }
        assert_eq!(read, text);
        assert_eq!(chunks.position, Position { line: 2, column: 5 });
        let mut broken = line.into_bytes();
        broken.insert(CHUNK as usize + 1, 0xff);
        let mut chunks = Chunks::new(&broken[..]);
        let error = std::iter::from_fn(|| chunks.next().map(|chunk| chunk.map(drop)).transpose())
            .find_map(Result::err);
        let error = error.expect("a byte that is no text").to_string();
        assert_eq!(error, "line 1, column 65537: found the byte 0xff; expected text in UTF-8");
    }
}
