//! Decodes text, and reads it in chunks. All parsers read from it. The text is in UTF-8, unless its byte order mark says UTF-16.
//!
//! A line may have any length, because some histories are a single line. [`MAX_EVENT`] limits what a
//! parser keeps in memory.

use std::io::{BufRead, Read};

use encoding_rs::{Decoder, DecoderResult, UTF_8};

use crate::parse_error::{ParseError, Position, ReadError};

/// The maximum size of a chunk in bytes.
const CHUNK: usize = 1 << 16;

/// The maximum size of a character in bytes, in both encodings.
const LONGEST_CHARACTER: usize = 4;

const MARK: char = '\u{feff}';

/// The maximum size of an event in bytes. Other kinds of files must not fill the memory.
pub(crate) const MAX_EVENT: usize = 1 << 24;

/// The text of an input.
pub(crate) struct Chunks<R> {
    input: R,
    decoder: Decoder,
    /// The last bytes that were decoded. An invalid character can begin in one portion and end in the next.
    bytes: Vec<u8>,
    /// The decoded text, and the length of its part that earlier chunks have.
    text: String,
    given: usize,
    rest: Rest,
    /// The position of the next chunk.
    position: Position,
}

/// What follows the decoded text.
enum Rest {
    Unread,
    Nothing,
    /// Bytes that are no text, and the first of them.
    Invalid(u8),
}

impl<R: BufRead> Chunks<R> {
    pub(crate) fn new(input: R) -> Chunks<R> {
        let (decoder, position) = (UTF_8.new_decoder(), Position { line: 1, column: 1 });
        Chunks {
            input,
            decoder,
            bytes: Vec::new(),
            text: String::new(),
            given: 0,
            rest: Rest::Unread,
            position,
        }
    }

    /// The next chunk: a line with its line break, or a part of a long line.
    pub(crate) fn next(&mut self) -> Result<Option<&str>, ReadError> {
        let len = loop {
            // Files that were joined have further byte order marks.
            if self.position.column == 1 && self.text[self.given..].starts_with(MARK) {
                self.given += MARK.len_utf8();
            }
            let text = &self.text[self.given..];
            let most = text.floor_char_boundary(CHUNK);
            match (text[..most].find('\n'), &self.rest) {
                (Some(end), _) => break end + 1,
                (None, _) if text.len() >= CHUNK => break most,
                (None, Rest::Nothing) => break most,
                (None, Rest::Invalid(byte)) => return Err(self.invalid(*byte).into()),
                (None, Rest::Unread) => self.decode().map_err(ReadError::Input)?,
            }
        };
        let chunk = &self.text[self.given..self.given + len];
        self.given += len;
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

    /// Adds the next portion of the input to the text.
    fn decode(&mut self) -> std::io::Result<()> {
        self.text.drain(..std::mem::take(&mut self.given));
        self.bytes.drain(..self.bytes.len().saturating_sub(LONGEST_CHARACTER));
        let kept = self.bytes.len();
        let len = (&mut self.input).take(CHUNK as u64).read_to_end(&mut self.bytes)?;
        let room = self.decoder.max_utf8_buffer_length_without_replacement(len);
        self.text.reserve(room.expect("a portion is small"));
        let (portion, is_last) = (&self.bytes[kept..], len < CHUNK);
        self.rest = match self.decoder.decode_to_string_without_replacement(portion, &mut self.text, is_last)
        {
            (DecoderResult::Malformed(len, after), read) => {
                Rest::Invalid(self.bytes[kept + read - usize::from(len + after)])
            }
            _ if is_last => Rest::Nothing,
            _ => Rest::Unread,
        };
        Ok(())
    }

    /// The error for the bytes after the decoded text.
    fn invalid(&self, byte: u8) -> ParseError {
        let (found, expected) = match self.decoder.encoding() == UTF_8 {
            true => (format!("the byte 0x{byte:02x}"), "text in UTF-8"),
            false => ("half of a character".to_owned(), "text in UTF-16"),
        };
        ParseError {
            position: self.position.after(&self.text[self.given..]),
            found,
            expected: expected.to_owned(),
        }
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
        let line = "x".repeat(CHUNK - 1) + &"é🌩".repeat(60_000) + "\n";
        let text = line.clone() + "next";
        let mut chunks = Chunks::new(text.as_bytes());
        let mut read = String::new();
        while let Some(chunk) = chunks.next().unwrap() {
            assert!(chunk.len() <= CHUNK);
            read.push_str(chunk);
        }
        assert_eq!(read, text);
        assert_eq!(chunks.position, Position { line: 2, column: 5 });
        let mut broken = line.into_bytes();
        broken.insert(CHUNK + 1, 0xff);
        let mut chunks = Chunks::new(&broken[..]);
        let error = std::iter::from_fn(|| chunks.next().map(|chunk| chunk.map(drop)).transpose())
            .find_map(Result::err);
        let error = error.expect("a byte that is no text").to_string();
        assert_eq!(error, "line 1, column 65537: found the byte 0xff; expected text in UTF-8");
    }
}
