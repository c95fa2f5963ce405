//! A value of YAML with its place.

use std::path::{Component, Path, PathBuf};
use std::rc::Rc;

use stormglass_files::variables::Sources;
use stormglass_files::{Diagnostics, Source};
use stormglass_plan::problem::Problem;

use crate::variables::Scope;

pub(crate) type Result<T> = std::result::Result<T, Diagnostics>;

pub(crate) struct File {
    pub(crate) source: Source,
    /// Where its relative paths begin.
    pub(crate) folder: PathBuf,
    /// The variables of a file in `include`.
    pub(crate) variables: Option<Rc<Scope>>,
}

#[derive(Clone)]
pub(crate) struct Node {
    pub(crate) value: Value,
    pub(crate) tag: Option<Tag>,
    /// Whether Compose has a list in the place of this mapping.
    pub(crate) is_list: bool,
    pub(crate) file: Rc<File>,
    /// The line from 1, and the character in it from 0.
    pub(crate) place: (usize, usize),
    pub(crate) origin: Option<Rc<Interpolated>>,
}

/// A text before its variables were replaced.
pub(crate) struct Interpolated {
    pub(crate) written: String,
    /// Its length afterwards. A shorter node has only a part of it.
    pub(crate) len: usize,
    pub(crate) sources: Sources,
}

#[derive(Clone)]
pub(crate) enum Value {
    Null,
    Text(String),
    /// A text without quotes, which can stand for a number.
    Plain(String),
    List(Vec<Node>),
    /// The keys are texts.
    Map(Vec<(Node, Node)>),
}

/// How a value is merged with an earlier one.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Tag {
    Reset,
    Override,
    /// No file has this tag. It marks a mapping such as `environment`, which Compose turns into a list when it merges two.
    Assignments,
}

impl Node {
    /// A null at this place.
    pub(crate) const fn new(file: Rc<File>, place: (usize, usize)) -> Node {
        Node { value: Value::Null, tag: None, is_list: false, file, place, origin: None }
    }

    /// Another value at the same place.
    pub(crate) fn with(&self, value: Value) -> Node {
        Node { value, origin: self.origin.clone(), ..Node::new(self.file.clone(), self.place) }
    }

    pub(crate) fn with_text(&self, text: impl Into<String>) -> Node {
        self.with(Value::Text(text.into()))
    }

    pub(crate) fn with_entries<'k>(&self, entries: impl IntoIterator<Item = (&'k str, Node)>) -> Node {
        self.with(Value::Map(entries.into_iter().map(|(key, value)| (self.with_text(key), value)).collect()))
    }

    pub(crate) fn error(&self, message: impl Into<String>) -> Diagnostics {
        self.problem(&Problem::new("", message))
    }

    pub(crate) fn problem(&self, problem: &Problem) -> Diagnostics {
        let text = &self.file.source.text;
        let start: usize =
            text.split_inclusive('\n').take(self.place.0.saturating_sub(1)).map(str::len).sum();
        let line = text[start..].lines().next().unwrap_or_default();
        let rest = &line[line.char_indices().nth(self.place.1).map_or(line.len(), |(index, _)| index)..];
        let len = self.as_text().filter(|own| rest.starts_with(own)).map_or(rest.trim_end().len(), str::len);
        let start = start + line.len() - rest.len();
        Diagnostics::from(self.file.source.at(start..start + len, problem))
    }

    pub(crate) const fn is_null(&self) -> bool {
        matches!(self.value, Value::Null)
    }

    pub(crate) fn as_text(&self) -> Option<&str> {
        if let Value::Text(text) | Value::Plain(text) = &self.value { Some(text) } else { None }
    }

    /// The text of a key.
    pub(crate) fn name(&self) -> &str {
        self.as_text().unwrap_or_default()
    }

    pub(crate) fn text(&self) -> Result<&str> {
        self.as_text().ok_or_else(|| self.error("this must be a text"))
    }

    pub(crate) fn flag(&self) -> Result<bool> {
        match &self.name().to_ascii_lowercase()[..] {
            "true" | "yes" | "on" | "y" => Ok(true),
            "false" | "no" | "off" | "n" => Ok(false),
            _ => Err(self.error("this must be `true` or `false`")),
        }
    }

    pub(crate) fn number(&self) -> Result<u32> {
        self.name().parse().map_err(|_| self.error("this must be a whole number that is not negative"))
    }

    pub(crate) fn items(&self) -> Result<&[Node]> {
        match &self.value {
            Value::List(items) => Ok(items),
            Value::Null => Ok(&[]),
            _ => Err(self.error("this must be a list")),
        }
    }

    pub(crate) fn entries(&self) -> Result<&[(Node, Node)]> {
        match &self.value {
            Value::Map(entries) => Ok(entries),
            Value::Null => Ok(&[]),
            _ => Err(self.error("this must be a mapping of keys to values")),
        }
    }

    /// `None` also if the value is null.
    pub(crate) fn get(&self, key: &str) -> Option<&Node> {
        let Value::Map(entries) = &self.value else { return None };
        entries.iter().find(|(own, value)| own.name() == key && !value.is_null()).map(|(_, value)| value)
    }

    pub(crate) fn text_of(&self, key: &str) -> Result<Option<&str>> {
        self.get(key).map(Node::text).transpose()
    }

    pub(crate) fn flag_of(&self, key: &str) -> Result<bool> {
        self.get(key).map_or(Ok(false), Node::flag)
    }

    pub(crate) fn items_of(&self, key: &str) -> Result<&[Node]> {
        self.get(key).map_or(Ok(&[]), Node::items)
    }

    pub(crate) fn entries_of(&self, key: &str) -> Result<&[(Node, Node)]> {
        self.get(key).map_or(Ok(&[]), Node::entries)
    }

    /// Empty if this is no mapping.
    pub(crate) fn entries_mut(&mut self) -> &mut [(Node, Node)] {
        if let Value::Map(entries) = &mut self.value { entries } else { &mut [] }
    }

    pub(crate) fn entries_of_mut(&mut self, key: &str) -> &mut [(Node, Node)] {
        let entry = self.entries_mut().iter_mut().find(|(own, _)| own.name() == key);
        entry.map(|(_, value)| value.entries_mut()).unwrap_or_default()
    }

    pub(crate) fn take(&mut self, key: &str) -> Option<Node> {
        let Value::Map(entries) = &mut self.value else { return None };
        entries.extract_if(.., |(own, _)| own.name() == key).next().map(|(_, value)| value)
    }

    /// The absolute path that this text names.
    pub(crate) fn path(&self) -> Result<PathBuf> {
        let text = self.text()?;
        let in_home = text
            .strip_prefix('~')
            .zip(std::env::home_dir())
            .map(|(rest, home)| home.join(rest.trim_start_matches('/')));
        Ok(cleaned(&in_home.unwrap_or_else(|| self.file.folder.join(text))))
    }
}

/// A path without `.` and `..`.
pub(crate) fn cleaned(path: &Path) -> PathBuf {
    let mut cleaned = PathBuf::new();
    for part in path.components() {
        match part {
            Component::ParentDir => _ = cleaned.pop(),
            Component::CurDir => {}
            other => cleaned.push(other),
        }
    }
    cleaned
}

/// The same path from the working directory if it is inside of that, so that a saved plan works in another checkout.
pub(crate) fn portable(path: &Path) -> String {
    match std::env::current_dir().ok().and_then(|folder| path.strip_prefix(folder).ok()) {
        Some(inside) if inside.as_os_str().is_empty() => ".".to_owned(),
        inside => inside.unwrap_or(path).display().to_string(),
    }
}
