//! The text of a file. It finds the place of a path of keys, such as `fault[2].at`.

use std::ops::Range;
use std::path::Path;

use toml::Spanned;
use toml::de::{DeTable, DeValue};

use crate::diagnostic::{Diagnostic, Diagnostics};
use crate::program_tables;
use crate::text::{self, InvalidText};
use stormglass_plan::problem::{Part, Problem};

/// The text of a file, and its name for error messages.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Source {
    /// The name of the file, as the user wrote it.
    pub file: String,
    /// The text.
    pub text: String,
}

impl Source {
    /// A text with a name for error messages.
    pub fn new(file: impl Into<String>, text: impl Into<String>) -> Source {
        Source { file: file.into(), text: text.into() }
    }

    /// Reads the file at `path`.
    ///
    /// # Errors
    /// If the file cannot be read, is too large or is not text.
    pub fn open(path: &Path) -> Result<Source, Diagnostics> {
        let file = path.display().to_string();
        match crate::size::read(path) {
            Ok(bytes) => Source::from_bytes(file, bytes),
            Err(reason) => Err(Source::new(file, "").at(0..0, &Problem::new("", reason)).into()),
        }
    }

    /// The text in the bytes of a file, as [`text::decode`] returns it.
    ///
    /// # Errors
    /// If the bytes are not valid in their encoding. The error shows the first invalid byte.
    pub fn from_bytes(file: impl Into<String>, bytes: Vec<u8>) -> Result<Source, Diagnostics> {
        match text::decode(bytes) {
            Ok(text) => Ok(Source::new(file, text)),
            Err(InvalidText { text, place, offset, found, encoding }) => {
                let problem =
                    Problem::new("", format!("the file is not {encoding}: byte {offset} is invalid"))
                        .found(found)
                        .expected(format!("text in {encoding}"))
                        .help(match encoding {
                            "UTF-8" => {
                                "save the file as UTF-8; an editor may have saved it as Latin-1 or UTF-16"
                            }
                            _ => "restore the file, which is damaged or cut short",
                        });
                Err(Source::new(file, text).at(place..place, &problem).into())
            }
        }
    }

    /// Shows a problem at its place in this text. If nothing is written at its path, the nearest enclosing key is shown.
    #[must_use]
    pub fn diagnose(&self, problem: &Problem) -> Diagnostic {
        let span = self.locate(&problem.path, problem.part);
        self.at(span, problem)
    }

    /// The place of the value at `path`, or of its key.
    fn locate(&self, path: &str, part: Part) -> Range<usize> {
        let Ok(document) = DeTable::parse(&self.text) else {
            return 0..0;
        };
        let mut here = Place { key: 0..0, value: Value::Table(document.get_ref()) };
        let mut complete = true;
        let mut steps = steps(path);
        // Files have the tables of programs at the top level, although they are settings of the system.
        if let [Step::Key("params"), Step::Key(table), ..] = steps[..]
            && program_tables::TABLES.contains(&table)
            && document.get_ref().contains_key(table)
        {
            steps.remove(0);
        }
        for step in steps {
            match here.value.child(&step) {
                Some(place) => here = place,
                None => {
                    complete = false;
                    break;
                }
            }
        }
        match &here.value {
            // If a part of a table is missing, show the name of the table. The table itself can be long.
            Value::Other(value) if complete && part == Part::Value => self.short(value.span(), &here.key),
            _ => here.key,
        }
    }

    /// The place of a value if it is on one line, otherwise that of its key.
    fn short(&self, value: Range<usize>, key: &Range<usize>) -> Range<usize> {
        match self.text.get(value.clone()) {
            Some(text) if !text.contains('\n') => value,
            _ => key.clone(),
        }
    }

    /// Shows a problem at a place in bytes.
    #[doc(hidden)]
    #[must_use]
    pub fn at(&self, span: Range<usize>, problem: &Problem) -> Diagnostic {
        let start = self.text.floor_char_boundary(span.start);
        let end = self.text.floor_char_boundary(span.end).max(start);
        Diagnostic {
            file: self.file.clone(),
            span: start..end,
            message: problem.message.clone(),
            found: problem.found.clone().or_else(|| self.quote(start..end)),
            expected: problem.expected.clone(),
            help: problem.help.clone(),
            text: self.text.clone(),
        }
    }

    /// The text at a place, if it is on one line.
    fn quote(&self, span: Range<usize>) -> Option<String> {
        let text = self.text.get(span)?;
        (!text.is_empty() && !text.contains('\n')).then(|| format!("`{text}`"))
    }
}

/// One step of a path.
#[derive(Debug, PartialEq, Eq)]
pub(crate) enum Step<'p> {
    Key(&'p str),
    Index(usize),
}

/// The steps of `fault[2].inject`. A key that contains dots is in quotes: `files."my.conf"`.
pub(crate) fn steps(path: &str) -> Vec<Step<'_>> {
    let mut steps = Vec::new();
    for (index, part) in path.split('"').enumerate() {
        match index % 2 {
            0 => add_unquoted(part, &mut steps),
            _ => steps.push(Step::Key(part)),
        }
    }
    steps
}

fn add_unquoted<'p>(path: &'p str, steps: &mut Vec<Step<'p>>) {
    for part in path.split('.').filter(|part| !part.is_empty()) {
        let (key, indexes) = part.split_at(part.find('[').unwrap_or(part.len()));
        if !key.is_empty() {
            steps.push(Step::Key(key));
        }
        for index in indexes.split('[').filter(|index| !index.is_empty()) {
            let number = index.trim_end_matches(']').parse();
            // A part that is not an index becomes a key that no table has.
            steps.push(number.map_or(Step::Key(index), Step::Index));
        }
    }
}

/// A value in a document, and the place of its key.
struct Place<'d> {
    key: Range<usize>,
    value: Value<'d>,
}

enum Value<'d> {
    /// The whole document, which has no key.
    Table(&'d DeTable<'d>),
    Other(&'d Spanned<DeValue<'d>>),
}

impl<'d> Value<'d> {
    fn child(&self, step: &Step<'_>) -> Option<Place<'d>> {
        let table = match self {
            Value::Table(table) => Some(*table),
            Value::Other(value) => value.get_ref().as_table(),
        };
        match step {
            Step::Key(name) => {
                let entry = table?.iter().find(|(key, _)| key.get_ref() == name);
                entry.map(|(key, value)| Place { key: key.span(), value: Value::Other(value) })
            }
            Step::Index(index) => {
                let Value::Other(value) = self else {
                    return None;
                };
                let element = value.get_ref().as_array()?.get(*index)?;
                Some(Place { key: element.span(), value: Value::Other(element) })
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const TEXT: &str = r#"name = "x"
[params]
heartbeat = "50ms"
[cluster]
nodes = { min = 3, max = 7 }
[[fault]]
at = "1s"
[[fault]]
at = "2s"
inject = { isolate = { target = ["n1", "n9"] } }
"#;

    fn written(path: &str, part: Part) -> String {
        let source = Source::new("test.toml", TEXT);
        TEXT[source.locate(path, part)].to_owned()
    }

    /// If nothing is written at the path, the nearest enclosing key is found.
    #[test]
    fn the_place_of_a_path_is_found() {
        for (path, expected) in [
            ("name", "\"x\""),
            ("params.heartbeat", "\"50ms\""),
            ("cluster.nodes", "{ min = 3, max = 7 }"),
            ("cluster.nodes.max", "7"),
            ("cluster.clients", "cluster"),
            ("fault[0].at", "\"1s\""),
            ("fault[1].at", "\"2s\""),
            ("fault[1].inject.isolate.target[1]", "\"n9\""),
            ("fault[0].inject", "[[fault]]"),
            ("phases", ""),
            ("", ""),
            ("fault[7]", "fault"),
            ("name[[x.]", "name"),
        ] {
            assert_eq!(written(path, Part::Value), expected, "{path}");
        }
        assert_eq!(written("params.heartbeat", Part::Key), "heartbeat");
    }
}
