//! A small parser for EDN, Clojure's data notation. It returns one value after another, each with its line and
//! column.
//!
//! No maintained crate streams values with their positions. The parser supports all of EDN, and the Clojure
//! extensions that its printer writes: tagged values (`#jepsen.history.Op{…}` is read as its map), namespaced maps
//! and metadata. Fractions, ratios and symbols stay text.

mod words;

use std::io::BufRead;

use crate::chunks::{Chunks, MAX_EVENT, event_too_large};
use crate::equality;
use crate::node::{Data, Node};
use crate::parse_error::{ParseError, Position, ReadError};

/// The maximum nesting depth. Histories do not need more, and the stack of the parser is limited.
pub(crate) const MAX_DEPTH: usize = 64;

/// Reads values from a text.
pub(crate) struct Reader<R> {
    chunks: Chunks<R>,
    chunk: String,
    /// The index of the next byte in `chunk`.
    next: usize,
    position: Position,
    /// The position of the current value, and the number of its bytes in earlier chunks.
    value: Option<(Position, usize)>,
    /// The closing bracket of the file's outermost sequence and where it was opened, while its elements are read one
    /// by one.
    outer: Option<(char, Position)>,
}

/// A token.
enum Token {
    Value(Node),
    Close(char, Position),
    End(Position),
}

impl<R: BufRead> Reader<R> {
    pub(crate) fn new(input: R) -> Reader<R> {
        Reader::beginning_at(input, Position { line: 1, column: 1 })
    }

    /// A reader for a part of a file that begins at `position`.
    pub(crate) fn beginning_at(input: R, position: Position) -> Reader<R> {
        Reader {
            chunks: Chunks::new(input),
            chunk: String::new(),
            next: 0,
            position,
            value: None,
            outer: None,
        }
    }

    /// The next value of the file. If one vector or list contains everything, its elements are returned one by one.
    pub(crate) fn next_value(&mut self) -> Result<Option<Node>, ReadError> {
        loop {
            self.value = None;
            self.skip_space()?;
            let position = self.position;
            self.value = Some((position, 0));
            match self.peek()? {
                Some(open @ ('[' | '(')) if self.outer.is_none() => {
                    self.bump();
                    self.outer = Some((closing(open), position));
                    continue;
                }
                Some(found) if self.outer.is_some_and(|(close, _)| close == found) => {
                    self.bump();
                    self.outer = None;
                    continue;
                }
                _ => {}
            }
            return match (self.token(0)?, self.outer) {
                (Token::Value(node), _) => Ok(Some(node)),
                (Token::End(_), None) => Ok(None),
                (Token::End(position), Some((close, opened))) => Err(unclosed(position, close, opened)),
                (Token::Close(close, position), _) => Err(stray(position, close)),
            };
        }
    }

    /// The position after the last value.
    pub(crate) const fn position(&self) -> Position {
        self.position
    }

    /// The next value of a line of fields.
    pub(crate) fn field(&mut self) -> Result<Option<Node>, ReadError> {
        match self.token(0)? {
            Token::Value(node) => Ok(Some(node)),
            Token::End(_) => Ok(None),
            Token::Close(close, position) => Err(stray(position, close)),
        }
    }

    /// Returns the next character without consuming it. Reads the next chunk if this one is used up.
    fn peek(&mut self) -> Result<Option<char>, ReadError> {
        while self.next == self.chunk.len() {
            if let Some((begins, read)) = &mut self.value {
                *read += self.chunk.len();
                if *read > MAX_EVENT {
                    return Err(event_too_large(*begins));
                }
            }
            self.chunk.clear();
            self.next = 0;
            match self.chunks.next()? {
                Some(chunk) => self.chunk.push_str(chunk),
                None => return Ok(None),
            }
        }
        Ok(self.chunk[self.next..].chars().next())
    }

    /// Consumes the character that [`Reader::peek`] returned.
    fn bump(&mut self) {
        if let Some(taken) = self.chunk[self.next..].chars().next() {
            self.next += taken.len_utf8();
            if taken == '\n' {
                self.position = Position { line: self.position.line + 1, column: 1 };
            } else {
                self.position.column += 1;
            }
        }
    }

    fn skip_space(&mut self) -> Result<(), ReadError> {
        while let Some(next) = self.peek()? {
            if next == ';' {
                while self.peek()?.is_some_and(|next| !matches!(next, '\n' | '\r')) {
                    self.bump();
                }
            } else if next.is_whitespace() || next == ',' {
                self.bump();
            } else {
                break;
            }
        }
        Ok(())
    }

    /// The next token at this depth.
    fn token(&mut self, depth: usize) -> Result<Token, ReadError> {
        self.skip_space()?;
        let position = self.position;
        let Some(next) = self.peek()? else {
            return Ok(Token::End(position));
        };
        if depth > MAX_DEPTH {
            let found = "nested brackets".to_owned();
            return Err(
                ParseError { position, found, expected: format!("at most {MAX_DEPTH} levels") }.into()
            );
        }
        let data = match next {
            '[' | '(' => Data::Sequence(self.elements(depth)?),
            '{' => Data::Map(self.entries(depth)?),
            '"' => Data::Text(self.text()?),
            ')' | ']' | '}' => {
                self.bump();
                return Ok(Token::Close(next, position));
            }
            '#' => return self.dispatch(depth),
            '^' | '\'' => {
                self.bump();
                if next == '^' {
                    self.value(depth + 1, "the metadata after `^`")?;
                }
                return self.token(depth + 1);
            }
            '\\' => self.character()?,
            _ => self.atom(position)?,
        };
        Ok(Token::Value(Node { position, data }))
    }

    /// A required value.
    fn value(&mut self, depth: usize, expected: &str) -> Result<Node, ReadError> {
        let (position, found) = match self.token(depth)? {
            Token::Value(node) => return Ok(node),
            Token::Close(close, position) => (position, format!("`{close}`")),
            Token::End(position) => (position, "the end of the file".to_owned()),
        };
        Err(ParseError { position, found, expected: expected.to_owned() }.into())
    }

    /// Parses what follows a `#`: a set, a tag, or a discarded value.
    fn dispatch(&mut self, depth: usize) -> Result<Token, ReadError> {
        let position = self.position;
        self.bump();
        match self.peek()? {
            Some('{') => {
                let mut elements = self.elements(depth)?;
                // The order in which a set is printed means nothing.
                elements.sort_by(|one, other| equality::order(&one.data, &other.data));
                Ok(Token::Value(Node { position, data: Data::Sequence(elements) }))
            }
            Some('_') => {
                self.bump();
                self.value(depth + 1, "the value that `#_` leaves out")?;
                self.token(depth + 1)
            }
            Some('#') => {
                self.bump();
                let word = self.word()?;
                Ok(Token::Value(Node { position, data: Data::Other(format!("##{word}")) }))
            }
            _ => {
                // The tag itself is dropped.
                if self.word()?.is_empty() {
                    let expected = "a tag, or one of `#{`, `#_` and `##`".to_owned();
                    return Err(ParseError { position, found: "`#`".to_owned(), expected }.into());
                }
                let node = self.value(depth + 1, "a value after its tag")?;
                Ok(Token::Value(Node { position, data: node.data }))
            }
        }
    }

    /// The values up to the closing bracket that matches the next opening one.
    fn elements(&mut self, depth: usize) -> Result<Vec<Node>, ReadError> {
        let opened = self.position;
        let close = self.peek()?.map_or(']', closing);
        self.bump();
        let mut elements = Vec::new();
        loop {
            match self.token(depth + 1)? {
                Token::Value(node) => elements.push(node),
                Token::Close(found, _) if found == close => return Ok(elements),
                Token::Close(found, position) => {
                    let expected = format!("`{close}` for the bracket opened at {opened}");
                    return Err(ParseError { position, found: format!("`{found}`"), expected }.into());
                }
                Token::End(position) => return Err(unclosed(position, close, opened)),
            }
        }
    }

    fn entries(&mut self, depth: usize) -> Result<Vec<(Node, Node)>, ReadError> {
        let mut nodes = self.elements(depth)?.into_iter();
        let mut entries = Vec::with_capacity(nodes.len() / 2);
        while let Some(key) = nodes.next() {
            let value = nodes
                .next()
                .ok_or_else(|| key.expected("a value for each key of a map, and this one has none"))?;
            entries.push((key, value));
        }
        Ok(entries)
    }
}

fn closing(open: char) -> char {
    match open {
        '(' => ')',
        '{' => '}',
        _ => ']',
    }
}

fn unclosed(position: Position, close: char, opened: Position) -> ReadError {
    let expected = format!("`{close}` for the bracket opened at {opened}");
    ParseError { position, found: "the end of the file".to_owned(), expected }.into()
}

fn stray(position: Position, close: char) -> ReadError {
    let expected = "a value: no bracket is open here".to_owned();
    ParseError { position, found: format!("`{close}`"), expected }.into()
}

#[cfg(test)]
mod tests;
