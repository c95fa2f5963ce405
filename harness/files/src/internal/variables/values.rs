//! Looks up the variables of references, and compares them with what they were.

use std::cell::RefCell;
use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;
use std::rc::Rc;

use stormglass_core::random::mix;
use stormglass_plan::internal::secrets;
use toml::Value;

use super::dotenv;
use super::expansion::{Expansion, Variables};
use super::reference::{EMPTY, Form, Reference, SECRET, Sources, UNSET};
use super::secrecy::{self, UNMISTAKABLE};
use crate::Source;
use crate::programs::braces::escaped;

const PROJECT: &str = "COMPOSE_PROJECT_NAME";

/// The variables of this process.
#[must_use]
pub fn environment() -> Variables {
    let all =
        std::env::vars_os().filter_map(|(name, value)| name.into_string().ok().zip(value.into_string().ok()));
    // Compose has this variable also if no shell has set it.
    let folder = std::env::current_dir().ok().map(|it| ("PWD".to_owned(), it.display().to_string()));
    folder.into_iter().chain(all).collect()
}

/// The variables of some sources.
#[derive(Default)]
struct Scope {
    all: Variables,
    /// For the variables of files, the others from which each is made.
    parts: dotenv::Parts,
}

#[derive(Default)]
pub(super) struct Values {
    environment: Variables,
    scopes: BTreeMap<(Sources, Vec<String>), Rc<Scope>>,
    pub(super) missing: BTreeSet<String>,
    pub(super) differences: BTreeSet<String>,
    /// The secret variables that were used, by their values.
    pub(super) secrets: BTreeMap<String, Reference>,
}

impl Values {
    pub(super) fn new(environment: Variables) -> Values {
        Values { environment, ..Values::default() }
    }

    /// The setting at `path`, which is in the list or table `parent`. Afterwards, the reference describes the present variables.
    pub(super) fn evaluate(
        &mut self,
        reference: &mut Reference,
        path: &[String],
        parent: &Value,
    ) -> Result<Value, String> {
        let service = (!reference.from.env_files.is_empty()).then_some((&path[..path.len() - 1], parent));
        let (scope, before) = (self.scope(&reference.from, service)?, std::mem::take(&mut reference.was));
        let used = RefCell::new(BTreeSet::new());
        let value_of = |name: &str| match before.get(name).map(String::as_str) {
            Some(UNSET) => None,
            Some(EMPTY) => Some(String::new()),
            // A CI system gives a job an empty text for a secret that it may not see.
            was => scope.all.get(name).filter(|it| was != Some(SECRET) || !it.is_empty()).cloned(),
        };
        let lookup = |name: &str| {
            used.borrow_mut()
                .extend(scope.parts.get(name).into_iter().flatten().cloned().chain([name.to_owned()]));
            value_of(name).map(|it| if reference.form == Form::EscapedValues { escaped(&it) } else { it })
        };
        let (template, mut unset) = (&reference.interpolate, BTreeSet::new());
        // The name of a variable in a file can have characters that `${…}` does not allow.
        let only = template.strip_prefix("${").and_then(|it| it.strip_suffix('}'));
        let text = match only.filter(|&name| scope.all.contains_key(name) || before.contains_key(name)) {
            Some(name) => lookup(name).ok_or_else(|| format!("`{name}` is not set")),
            None => Expansion { lookup: &lookup, unset: &mut unset }.text(template, 0),
        };
        let label = secrecy::label(path, parent);
        for name in used.take().into_iter().filter(|name| name != PROJECT) {
            let (was, value) = (before.get(&name).map(String::as_str), value_of(&name));
            let now = match value.as_deref() {
                None => UNSET.to_owned(),
                Some("") => EMPTY.to_owned(),
                Some(value) if secrecy::has_credentials(value) => SECRET.to_owned(),
                Some(value) if was == Some(SECRET) || secrecy::is_secret(&name, value, label, template) => {
                    self.note_secret(&name, value, &reference.from);
                    SECRET.to_owned()
                }
                Some(value) => {
                    format!("{:02x}", value.bytes().fold(0, |hash, byte| mix(hash, byte.into())) >> 56)
                }
            };
            let is_needed = text.is_err() || unset.contains(&name) || !template.contains(&name);
            match was.filter(|was| *was != now) {
                None => false,
                Some(_) if value.is_some() => {
                    self.differences.insert(format!("the variable {name} has another value"))
                }
                Some(_) if is_needed => self.missing.insert(with_files(&name, &reference.from)),
                Some(_) => {
                    self.differences.insert(format!("the variable {name} is missing, so its default applies"))
                }
            };
            secrecy::register_credentials(value.as_deref().unwrap_or_default());
            reference.was.insert(name, now);
        }
        if reference.from.env_files.is_empty()
            && reference.from.dotenv.len() < 2
            && !template.contains(PROJECT)
        {
            reference.from.project = None;
        }
        // The caller reports all missing variables at once.
        let text = if self.missing.is_empty() { text? } else { String::new() };
        let text =
            text.split_once('=').filter(|_| reference.assignment).map_or(&text[..], |(_, value)| value);
        reference
            .form
            .apply(text)
            .ok_or_else(|| "with its variables, a quote of this command is not closed".to_owned())
    }

    /// Notes the secret variables whose values are in this text, however they have got there.
    pub(super) fn note_secrets_in(&mut self, text: &str, from: &Sources) -> Result<(), String> {
        for (name, value) in &self.scope(from, None)?.all {
            if value.len() >= UNMISTAKABLE && secrecy::is_named_secret(name, value) && text.contains(value) {
                self.note_secret(name, value, &Sources { project: None, ..from.clone() });
            }
        }
        Ok(())
    }

    fn note_secret(&mut self, name: &str, value: &str, from: &Sources) {
        for (value, form) in [(value, Form::Verbatim), (&escaped(value), Form::EscapedValues)] {
            secrecy::register_value(value);
            if value.len() >= UNMISTAKABLE && secrets::is_distinctive(value) {
                self.secrets
                    .entry(value.to_owned())
                    .or_insert_with(|| Reference { form, ..Reference::to_secret(name, value, from) });
            }
        }
    }

    /// `service` has the path and the content of the table `env` that the files in `env_files` belong to.
    fn scope(&mut self, from: &Sources, service: Option<(&[String], &Value)>) -> Result<Rc<Scope>, String> {
        let key = (from.clone(), service.map(|(path, _)| path.to_vec()).unwrap_or_default());
        if let Some(scope) = self.scopes.get(&key) {
            return Ok(scope.clone());
        }
        let mut scope = Scope { all: self.environment.clone(), ..Scope::default() };
        for files in &from.dotenv {
            let mut own = read(files.iter().map(|path| (&path[..], false)), &scope.all)?;
            own.parts.retain(|name, _| !scope.all.contains_key(name));
            own.add(scope);
            scope = own;
            scope.all.extend(from.project.clone().map(|name| (PROJECT.to_owned(), name)));
        }
        if let Some(others) = service.and_then(|(_, env)| env.as_table()) {
            let others =
                others.iter().filter_map(|(name, value)| Some((name.clone(), value.as_str()?.to_owned())));
            scope.all = others.chain(scope.all).collect();
        }
        scope.add(read(from.env_files.iter().map(|file| (&file.path[..], file.raw)), &scope.all)?);
        Ok(self.scopes.entry(key).or_insert(Rc::new(scope)).clone())
    }
}

impl Scope {
    fn add(&mut self, stronger: Scope) {
        self.all.extend(stronger.all);
        self.parts.extend(stronger.parts);
    }
}

/// The variables of those files that exist, each of which may be raw.
fn read<'f>(files: impl Iterator<Item = (&'f str, bool)>, outer: &Variables) -> Result<Scope, String> {
    let mut scope = Scope::default();
    for (path, is_raw) in files.filter(|(path, _)| Path::new(path).is_file()) {
        let bytes =
            dotenv::bytes_of(path.as_ref()).map_err(|why| format!("`{path}` cannot be read: {why}"))?;
        let parts = Source::from_bytes(path, bytes)
            .and_then(|source| dotenv::read(&source, is_raw, outer, &mut scope.all, &mut BTreeSet::new()));
        scope.parts.extend(parts.map_err(|error| format!("`{path}` cannot be read:\n{error}"))?);
    }
    Ok(scope)
}

/// `PASSWORD (.env)`.
fn with_files(name: &str, from: &Sources) -> String {
    let files = from.env_files.iter().map(|file| &file.path).chain(from.dotenv.iter().flatten());
    match Vec::from_iter(files.map(String::as_str)).join(" or ") {
        files if files.is_empty() => name.to_owned(),
        files => format!("{name} ({files})"),
    }
}
