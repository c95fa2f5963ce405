//! Looks up the variables of references, and compares them with what they were.

use std::borrow::Cow;
use std::cell::RefCell;
use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;
use std::rc::Rc;

use stormglass_core::random::mix;
use stormglass_plan::internal::secrets;
use toml::Value;

use super::dotenv::{self, Definitions, Outer};
use super::expansion::{Expansion, Variables};
use super::finder::Finder;
use super::reference::{EMPTY, Form, Reference, SECRET, Sources, UNSET};
use super::secrecy::{self, UNMISTAKABLE};
use super::{Budget, MOST_BYTES};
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
    own: Definitions,
    /// It has the variables that `own` lacks.
    outer: Option<Rc<Scope>>,
    /// The table `env` of a service, for the variables that both lack.
    service: Variables,
}

pub(super) struct Values {
    environment: Rc<Scope>,
    scopes: BTreeMap<(Sources, Vec<String>), Rc<Scope>>,
    budget: Budget,
    pub(super) missing: BTreeSet<String>,
    pub(super) differences: BTreeSet<String>,
    /// The secret variables that were used, by their values.
    pub(super) secrets: BTreeMap<String, Reference>,
}

impl Values {
    pub(super) fn new(environment: Variables) -> Values {
        let own = Definitions { values: environment, ..Definitions::default() };
        Values {
            environment: Rc::new(Scope { own, ..Scope::default() }),
            scopes: BTreeMap::new(),
            // A project within its limit must fit, although a value counts here in its file, in its setting, and for its checksum.
            budget: Budget::of(4 * MOST_BYTES),
            missing: BTreeSet::new(),
            differences: BTreeSet::new(),
            secrets: BTreeMap::new(),
        }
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
            Some(EMPTY) => Some(""),
            // A CI system gives a job an empty text for a secret that it may not see.
            was => scope.get(name).filter(|it| was != Some(SECRET) || !it.is_empty()),
        };
        let lookup = |name: &str| {
            used.borrow_mut().insert(name.to_owned());
            value_of(name).map(|it| match reference.form {
                Form::EscapedValues => Cow::from(escaped(it)),
                _ => Cow::from(it),
            })
        };
        let (template, mut unset) = (&reference.interpolate, BTreeSet::new());
        // The name of a variable in a file can have characters that `${…}` does not allow.
        let only = template.strip_prefix("${").and_then(|it| it.strip_suffix('}'));
        let only = only.filter(|&name| scope.get(name).is_some() || before.contains_key(name));
        let text = match only {
            Some(name) => lookup(name).map(Cow::into_owned).ok_or_else(|| format!("`{name}` is not set")),
            None => Expansion { lookup: &lookup, unset: &mut unset, budget: &self.budget }.text(template, 0),
        };
        let label = secrecy::label(path, parent);
        let uses = only.map_or_else(|| secrecy::uses(template, label), |name| [(name, vec![label])].into());
        let mut used = used.take();
        used.extend(Vec::from_iter(used.iter().filter_map(|name| scope.parts(name)).flatten().cloned()));
        for name in used.into_iter().filter(|name| name != PROJECT) {
            let (was, value) = (before.get(&name).map(String::as_str), value_of(&name));
            self.budget.spend(name.len() + value.map_or(0, str::len))?;
            let words_before = uses.get(&name[..]).map_or(&[][..], Vec::as_slice);
            let now = match value {
                None => UNSET.to_owned(),
                Some("") => EMPTY.to_owned(),
                Some(value) if secrecy::has_credentials(value) => SECRET.to_owned(),
                Some(value) if was == Some(SECRET) || secrecy::is_secret(&name, value, words_before) => {
                    self.note_secret(&name, value, &reference.from);
                    SECRET.to_owned()
                }
                Some(value) => {
                    format!("{:02x}", value.bytes().fold(0, |hash, byte| mix(hash, byte.into())) >> 56)
                }
            };
            let is_needed = text.is_err() || unset.contains(&name) || words_before.is_empty();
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
            secrecy::register_credentials(value.unwrap_or_default());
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
        let scope = self.scope(from, None)?;
        let all = std::iter::successors(Some(&scope), |it| it.outer.as_ref()).flat_map(|it| &it.own.values);
        let named = BTreeMap::from_iter(all.filter(|(name, value)| secrecy::is_named_secret(name, value)));
        let finder = Finder::new(named.into_iter().map(|(name, value)| (&value[..], (name, value))));
        for (name, value) in BTreeSet::from_iter(finder.find(text).into_iter().map(|(_, found)| *found)) {
            self.note_secret(name, value, &Sources { project: None, ..from.clone() });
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
        let scope = if !from.env_files.is_empty() {
            let outer = self.scope(&Sources { env_files: Vec::new(), ..from.clone() }, None)?;
            let others = service.and_then(|(_, env)| env.as_table()).into_iter().flatten();
            let service: Variables =
                others.filter_map(|(name, value)| Some((name.clone(), value.as_str()?.to_owned()))).collect();
            let files = from.env_files.iter().map(|file| (&file.path[..], file.raw));
            let own = self.read(files, &|name| outer.get(name).or(service.get(name).map(String::as_str)))?;
            Scope { own, outer: Some(outer), service }
        } else if let Some((files, earlier)) = from.dotenv.split_last() {
            let outer = self.scope(&Sources { dotenv: earlier.to_vec(), ..from.clone() }, None)?;
            let mut own = self.read(files.iter().map(|path| (&path[..], false)), &|name| outer.get(name))?;
            own.values.retain(|name, _| outer.get(name).is_none());
            own.values.extend(from.project.clone().map(|name| (PROJECT.to_owned(), name)));
            Scope { own, outer: Some(outer), ..Scope::default() }
        } else {
            return Ok(self.environment.clone());
        };
        Ok(self.scopes.entry(key).or_insert(Rc::new(scope)).clone())
    }

    /// The variables of those files that exist, each of which may be raw.
    fn read<'f>(
        &self,
        files: impl Iterator<Item = (&'f str, bool)>,
        outer: Outer<'_, '_>,
    ) -> Result<Definitions, String> {
        let mut own = Definitions::default();
        for (path, is_raw) in files.filter(|(path, _)| Path::new(path).is_file()) {
            let bytes =
                dotenv::bytes_of(path.as_ref()).map_err(|why| format!("`{path}` cannot be read: {why}"))?;
            own.read(&dotenv::decoded(path, &bytes), is_raw, outer, &self.budget)
                .map_err(|error| format!("`{path}` cannot be read:\n{error}"))?;
        }
        Ok(own)
    }
}

impl Scope {
    fn get(&self, name: &str) -> Option<&str> {
        let own = self.own.values.get(name).map(String::as_str);
        own.or_else(|| self.outer.as_ref()?.get(name)).or_else(|| self.service.get(name).map(String::as_str))
    }

    /// For a variable of a file, the others from which it is made.
    fn parts(&self, name: &str) -> Option<&BTreeSet<String>> {
        let own = self.own.parts.get(name).filter(|_| self.own.values.contains_key(name));
        own.or_else(|| self.outer.as_ref()?.parts(name))
    }
}

/// `PASSWORD (.env)`.
fn with_files(name: &str, from: &Sources) -> String {
    let files = from.env_files.iter().map(|file| &file.path).chain(from.dotenv.iter().flatten());
    match Vec::from_iter(files.map(String::as_str)).join(" or ") {
        files if files.is_empty() => name.to_owned(),
        files => format!("{name} ({files})"),
    }
}
