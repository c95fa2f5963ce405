//! The formats of files, and the simplest way to read one.

use std::fmt;
use std::io::BufRead;
use std::str::FromStr;

use stormglass_core::history::History;

use crate::input;
use crate::names::Names;
use crate::order::Doubt;
use crate::parse_error::{ParseError, Position, ReadError};
use crate::read::ReadOptions;
use crate::vocabulary::{Keys, Vocabulary};

/// A file format for histories.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Default)]
pub enum Format {
    /// Detects the format from the beginning of the input.
    #[default]
    Auto,
    /// Jepsen's EDN: one map per event, each on its own or all in a vector or list.
    Edn,
    /// JSON: one object per event, each on its own or all in an array.
    Json,
    /// Lines of Jepsen's `history.txt`, or of its log in any layout: `3 :invoke :cas [1 2]`.
    EtcdLog,
}

/// A history from a file.
#[derive(Clone, Debug)]
pub struct Loaded<Op, Ret> {
    /// The operations.
    pub history: History<Op, Ret>,
    /// The original values of numbers that replace values in the history.
    pub names: Names,
    /// The number of events.
    pub events: u64,
    /// The number of skipped lines or maps: events of the nemesis, and lines that are not events.
    pub skipped: u64,
    /// Assumptions about the file, one sentence each: where it contradicts itself or contains more than a history
    /// needs.
    pub assumed: Vec<String>,
}

impl Format {
    /// The names of all formats, as [`FromStr`] parses them.
    pub const NAMES: [&'static str; 4] = ["auto", "edn", "json", "etcd-log"];

    /// Returns this format, or for `Auto` the detected one. Does not consume any input, so it sees only what the buffer has,
    /// and not through gzip. [`Format::read`] has neither limit.
    ///
    /// # Errors
    /// If the input cannot be read.
    pub fn resolve(self, input: &mut impl BufRead) -> Result<Format, ReadError> {
        match self {
            Format::Auto => Ok(input::guess(input.fill_buf().map_err(ReadError::Input)?)),
            known => Ok(known),
        }
    }

    /// Reads the whole history of one object, or of several whose operations contain their keys. [`ReadOptions`] reads more
    /// kinds of files.
    ///
    /// # Errors
    /// At the first error in the text, or if the input cannot be read. A text without events is an error too, and so are
    /// several keys for a vocabulary that has none.
    pub fn read<V: Vocabulary>(
        self,
        input: impl BufRead,
        mut vocabulary: V,
    ) -> Result<Loaded<V::Op, V::Ret>, ReadError> {
        let options = ReadOptions {
            format: self,
            keys: Some(Keys::InEvent),
            needs_invocations: true,
            ..ReadOptions::default()
        };
        let recording = options.read_with(input, &mut vocabulary)?;
        let mut loaded = recording.loaded;
        if let Some(keys) = recording.keys {
            let other = keys.iter().find(|&&key| key != keys[0]).expect("there are several keys");
            let found = loaded.names.translate(&format!("several keys, such as {} and {other}", keys[0]));
            let expected = "one object; `ReadOptions::read` returns a history for each key".to_owned();
            return Err(ParseError { position: Position { line: 1, column: 1 }, found, expected }.into());
        }
        if let Some((Doubt::EqualTimes, _)) = recording.other_order {
            loaded.assumed.push("events with equal times are in one of several possible orders".to_owned());
        }
        vocabulary.finish(&mut loaded);
        Ok(loaded)
    }
}

impl fmt::Display for Format {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Format::Auto => "auto",
            Format::Edn => "edn",
            Format::Json => "json",
            Format::EtcdLog => "etcd-log",
        })
    }
}

impl FromStr for Format {
    type Err = String;

    fn from_str(text: &str) -> Result<Format, String> {
        match text {
            "auto" => Ok(Format::Auto),
            "edn" => Ok(Format::Edn),
            "json" => Ok(Format::Json),
            "etcd-log" | "log" => Ok(Format::EtcdLog),
            _ => Err(format!("`{text}` is not a format; formats are {}", Format::NAMES.join(", "))),
        }
    }
}
