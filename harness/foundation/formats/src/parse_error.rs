//! Errors in files: position, what was found and what was expected.

use std::fmt;
use std::io;

use crate::printable::printable;

/// A position in a file.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Position {
    /// The line, from 1.
    pub line: usize,
    /// The column in characters, from 1.
    pub column: usize,
}

impl Position {
    /// The position after a text that begins here.
    pub(crate) fn after(self, text: &str) -> Position {
        match text.rsplit_once('\n') {
            None => Position { column: self.column + text.chars().count(), ..self },
            Some((before, last)) => {
                let line = self.line + 1 + before.matches('\n').count();
                Position { line, column: 1 + last.chars().count() }
            }
        }
    }
}

/// An error in a file.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ParseError {
    /// Its position.
    pub position: Position,
    /// What is there.
    pub found: String,
    /// What is valid there.
    pub expected: String,
}

/// Why a history could not be read.
#[derive(Debug)]
pub enum ReadError {
    /// The input could not be read.
    Input(io::Error),
    /// The text has an error.
    ParseError(ParseError),
}

impl ReadError {
    /// The error in the text, if that is the reason.
    #[must_use]
    pub fn parse_error(&self) -> Option<&ParseError> {
        match self {
            ReadError::ParseError(parse_error) => Some(parse_error),
            ReadError::Input(_) => None,
        }
    }
}

impl From<ParseError> for ReadError {
    fn from(parse_error: ParseError) -> ReadError {
        ReadError::ParseError(parse_error)
    }
}

impl fmt::Display for Position {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "line {}, column {}", self.line, self.column)
    }
}

impl fmt::Display for ParseError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(
            f,
            "{}: found {}; expected {}",
            self.position,
            printable(&self.found),
            printable(&self.expected)
        )
    }
}

impl fmt::Display for ReadError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            ReadError::Input(error) => write!(f, "the input cannot be read: {error}"),
            ReadError::ParseError(parse_error) => parse_error.fmt(f),
        }
    }
}

impl std::error::Error for ParseError {}
impl std::error::Error for ReadError {}
