//! A value with its position in the file, for EDN and JSON.

use std::fmt;
use std::str::FromStr;

use crate::parse_error::{ParseError, Position, ReadError};
use crate::{edn, equality, json};

/// A value and its position.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Node {
    /// Where it begins.
    pub position: Position,
    /// The value.
    pub data: Data,
}

/// A value of EDN or JSON.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Data {
    /// `nil` or `null`.
    Nil,
    /// `true` or `false`.
    Bool(bool),
    /// A whole number.
    Integer(i128),
    /// A text in quotes.
    Text(String),
    /// EDN's `:word`, here without the colon.
    Keyword(String),
    /// Any other word, or a number with decimals.
    Other(String),
    /// A vector, a list, an array, or the sorted elements of a set.
    Sequence(Vec<Node>),
    /// A map or an object.
    Map(Vec<(Node, Node)>),
}

/// The maximum number of characters of a value in an error.
const SHOWN: usize = 60;

impl Node {
    /// The error that something else is expected here.
    #[must_use]
    pub fn expected(&self, expected: impl Into<String>) -> ParseError {
        let text = self.data.to_string();
        let cut = text.char_indices().nth(SHOWN).map(|(end, _)| &text[..end]);
        let found = cut.map_or_else(|| format!("`{text}`"), |start| format!("`{start}…`"));
        ParseError { position: self.position, found, expected: expected.into() }
    }

    /// The word, if this is a keyword, a string or a symbol.
    #[must_use]
    pub fn word(&self) -> Option<&str> {
        match &self.data {
            Data::Text(word) | Data::Keyword(word) | Data::Other(word) => Some(word),
            _ => None,
        }
    }

    /// The elements of a sequence.
    ///
    /// # Errors
    /// If this is not a sequence. `expected` says what is valid here.
    pub fn sequence(&self, expected: &str) -> Result<&[Node], ParseError> {
        match &self.data {
            Data::Sequence(elements) => Ok(elements),
            _ => Err(self.expected(expected)),
        }
    }

    /// The whole number.
    ///
    /// # Errors
    /// If this is not a whole number, or it does not fit. `expected` says what is valid here.
    pub fn integer<N: TryFrom<i128>>(&self, expected: &str) -> Result<N, ParseError> {
        match self.data {
            Data::Integer(number) => N::try_from(number).map_err(|_| self.expected(expected)),
            _ => Err(self.expected(expected)),
        }
    }

    /// Whether this is nil.
    #[must_use]
    pub fn is_nil(&self) -> bool {
        self.data == Data::Nil
    }
}

/// Parses one value as a person types it: in JSON or EDN. `1_000` is a number, and any other bare word is a text.
impl FromStr for Node {
    type Err = ReadError;

    fn from_str(text: &str) -> Result<Node, ReadError> {
        if serde_json::from_str::<serde::de::IgnoredAny>(text).is_ok()
            && let Some(node) = json::Reader::new(format!("[{text}]").as_bytes()).next_value()?
        {
            return Ok(node);
        }
        let position = Position { line: 1, column: 1 };
        let mut reader = edn::Reader::new(text.as_bytes());
        let (Some(node), None) = (reader.field()?, reader.field()?) else {
            return Err(ParseError {
                position,
                found: format!("`{text}`"),
                expected: "one value".to_owned(),
            }
            .into());
        };
        let Data::Other(word) = node.data else { return Ok(node) };
        Ok(Node { position, data: equality::number(&word.replace('_', "")).unwrap_or(Data::Text(word)) })
    }
}

impl fmt::Display for Data {
    /// As EDN.
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Data::Nil => f.write_str("nil"),
            Data::Bool(value) => write!(f, "{value}"),
            Data::Integer(number) => write!(f, "{number}"),
            Data::Text(text) => write!(f, "{text:?}"),
            Data::Keyword(word) => write!(f, ":{word}"),
            Data::Other(word) => f.write_str(word),
            Data::Sequence(elements) => {
                f.write_str("[")?;
                for (index, element) in elements.iter().enumerate() {
                    write!(f, "{}{}", if index == 0 { "" } else { " " }, element.data)?;
                }
                f.write_str("]")
            }
            Data::Map(entries) => {
                f.write_str("{")?;
                for (index, (key, value)) in entries.iter().enumerate() {
                    write!(f, "{}{} {}", if index == 0 { "" } else { ", " }, key.data, value.data)?;
                }
                f.write_str("}")
            }
        }
    }
}
