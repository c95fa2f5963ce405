//! Reads the text files of a project. The node `at` has named the file, unless the user has.

use std::path::Path;

use stormglass_files::variables::dotenv::{self, Definitions, Outer};
use stormglass_files::{Diagnostics, Source};
use stormglass_plan::problem::Problem;

use crate::keys::Notes;
use crate::node::{Node, Result, portable};
use crate::size::Size;

/// An error that has no place in a text.
pub(crate) fn error(name: &str, message: impl Into<String>) -> Diagnostics {
    Source::new(name, "").at(0..0, &Problem::new("", message)).into()
}

pub(crate) fn unreadable(path: &Path, at: Option<&Node>, why: &str) -> Diagnostics {
    match at {
        Some(at) => at.error(format!("`{}` cannot be read: {why}", portable(path))),
        None => error(&portable(path), format!("the file cannot be read: {why}")),
    }
}

pub(crate) fn yaml(path: &Path, at: Option<&Node>, size: &Size, notes: &mut Notes) -> Result<Source> {
    let bytes = dotenv::bytes_of(path).and_then(|bytes| size.bytes.spend(bytes.len()).map(|()| bytes));
    let Source { file, text } =
        Source::from_bytes(portable(path), bytes.map_err(|why| unreadable(path, at, &why))?)?;
    if text.contains(['\u{2028}', '\u{2029}']) {
        notes.add(format!("{file} has U+2028 or U+2029, which ends a line in Compose, but not here"));
    }
    // As in YAML 1.1, U+0085 is a line feed.
    Ok(Source::new(file, text.replace('\u{85}', "\n")))
}

/// A file with variables.
pub(crate) struct EnvFile<'f> {
    pub(crate) path: &'f Path,
    pub(crate) at: Option<&'f Node>,
    pub(crate) is_raw: bool,
}

impl EnvFile<'_> {
    pub(crate) fn add_to(
        &self,
        all: &mut Definitions,
        outer: Outer<'_, '_>,
        size: &Size,
        notes: &mut Notes,
    ) -> Result<()> {
        let bytes = dotenv::bytes_of(self.path).map_err(|why| unreadable(self.path, self.at, &why))?;
        let source = dotenv::decoded(&portable(self.path), &bytes);
        all.read(&source, self.is_raw, outer, &size.bytes)?;
        notes.unset.append(&mut all.unset);
        let is_damaged = |text: &str| text.contains(char::REPLACEMENT_CHARACTER);
        if is_damaged(&source.text)
            && let Some((name, _)) = all.values.iter().find(|(_, value)| is_damaged(value))
        {
            notes.add(format!(
                "{} is not UTF-8, so {name} has U+FFFD in the place of a byte, as in Compose",
                source.file
            ));
        }
        Ok(())
    }
}
