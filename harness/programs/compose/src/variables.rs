//! Puts the values of variables into nodes, which remember what was written.

use std::borrow::Cow;
use std::path::{Path, PathBuf};
use std::rc::Rc;

use stormglass_files::variables::dotenv::Definitions;
use stormglass_files::variables::expansion::{Expansion, Variables};
use stormglass_files::variables::{Form, Reference, Sources};

use crate::keys::Notes;
use crate::node::{Interpolated, Node, Result, Value, portable};
use crate::size::Size;
use crate::texts::EnvFile;

/// The variables that a file sees, and where they come from.
#[derive(Clone, Default)]
pub(crate) struct Scope {
    /// Those that `outer` lacks.
    pub(crate) values: Variables,
    /// For an included file, the variables of the file that includes it.
    pub(crate) outer: Option<Rc<Scope>>,
    pub(crate) sources: Sources,
}

impl Scope {
    pub(crate) fn inside(outer: &Rc<Scope>) -> Scope {
        Scope { values: Variables::new(), outer: Some(outer.clone()), sources: outer.sources.clone() }
    }

    pub(crate) fn get(&self, name: &str) -> Option<&str> {
        self.values.get(name).map(String::as_str).or_else(|| self.outer.as_ref()?.get(name))
    }

    /// Adds the variables of these files that it lacks. A later file overrides an earlier one.
    pub(crate) fn add_files(
        &mut self,
        files: &[PathBuf],
        at: Option<&Node>,
        size: &Size,
        notes: &mut Notes,
    ) -> Result<()> {
        let mut own = Definitions::default();
        for path in files {
            EnvFile { path, at, is_raw: false }.add_to(&mut own, &|name| self.get(name), size, notes)?;
        }
        own.values.retain(|name, _| self.get(name).is_none());
        self.values.append(&mut own.values);
        self.add_sources(files);
        Ok(())
    }

    /// The same for `.env` in a folder. It may be missing, and a replay looks for it again.
    pub(crate) fn add_usual_file(
        &mut self,
        folder: &Path,
        at: Option<&Node>,
        size: &Size,
        notes: &mut Notes,
    ) -> Result<()> {
        let files = [folder.join(".env")];
        if files[0].is_file() {
            return self.add_files(&files, at, size, notes);
        }
        self.add_sources(&files);
        Ok(())
    }

    fn add_sources(&mut self, files: &[PathBuf]) {
        self.sources.dotenv.push(files.iter().map(|file| portable(file)).collect());
        self.sources.dotenv.dedup();
    }

    /// Replaces the variables in all values below a node. Keys stay as they are.
    pub(crate) fn expand(&self, node: &mut Node, size: &Size, notes: &mut Notes) -> Result<()> {
        match &mut node.value {
            Value::Text(text) | Value::Plain(text) if text.contains('$') => {
                let (written, lookup) = (text.clone(), &|name: &str| self.get(name).map(Cow::from));
                let mut expansion = Expansion { lookup, unset: &mut notes.unset, budget: &size.bytes };
                let text = expansion.text(&written, 0).map_err(|why| node.error(why))?;
                self.put(text, written, node, size)
            }
            Value::List(items) => items.iter_mut().try_for_each(|item| self.expand(item, size, notes)),
            Value::Map(entries) => {
                entries.iter_mut().try_for_each(|(_, value)| self.expand(value, size, notes))
            }
            _ => Ok(()),
        }
    }

    /// Gives a node the value of this variable, if it is one of those that `outer` lacks.
    pub(crate) fn inherit(&self, name: &str, node: &mut Node, size: &Size) -> Result<()> {
        let Some(value) = self.values.get(name) else { return Ok(()) };
        size.add(0, value.len(), node)?;
        self.put(value.clone(), format!("${{{name}}}"), node, size)
    }

    fn put(&self, text: String, written: String, node: &mut Node, size: &Size) -> Result<()> {
        size.add_references(1, node)?;
        // Its reference names all files with variables, and the node has counted as one value.
        size.add(self.sources.dotenv.iter().flatten().skip(1).count(), 0, node)?;
        node.origin = Some(Rc::new(Interpolated { written, len: text.len(), sources: self.sources.clone() }));
        node.value = Value::Text(text);
        Ok(())
    }
}

/// The setting that a text becomes. If it had variables, this is a reference with its value.
pub(crate) fn setting(node: &Node, form: Form) -> Result<toml::Value> {
    let value = form.apply(node.text()?);
    let value = value.ok_or_else(|| node.error("a quote or a parenthesis of this command is not closed"))?;
    let Some(origin) = &node.origin else { return Ok(value) };
    let reference = Reference {
        interpolate: origin.written.clone(),
        from: origin.sources.clone(),
        form,
        assignment: node.name().len() < origin.len,
        value: Some(value),
        ..Reference::default()
    };
    Ok(reference.into())
}

/// The same for a key of a mapping that takes no placeholders.
pub(crate) fn verbatim(mapping: &Node, key: &str) -> Result<Option<toml::Value>> {
    mapping.get(key).map(|node| setting(node, Form::Verbatim)).transpose()
}
