//! A name that a system accepts although it changes no run.

use stormglass_plan::scenario::Expect;
use toml::{Table, Value};

use super::{NameKind, Names};

/// Another setting, and whether its value gives the name an effect.
type Condition = (String, fn(Option<&Value>) -> bool);

#[derive(Clone, Debug)]
pub(super) struct NoEffect {
    kind: NameKind,
    name: String,
    /// Continues the sentence "it has no effect".
    reason: String,
    unless: Option<Condition>,
}

impl NoEffect {
    pub(super) fn new(kind: NameKind, name: &str, reason: String, unless: Option<Condition>) -> NoEffect {
        NoEffect { kind, name: name.to_owned(), reason, unless }
    }

    /// Whether this is the setting with this path, and no other setting gives it an effect.
    pub(super) fn is_setting(&self, path: &str) -> bool {
        matches!(self.kind, NameKind::Setting) && self.name == path && self.unless.is_none()
    }

    /// The warning, if a file uses the name without effect.
    pub(super) fn warning(&self, names: &Names<'_>) -> Option<String> {
        let NoEffect { kind, name, reason, unless } = self;
        let (noun, is_used) = match kind {
            NameKind::Check => {
                let is_expected =
                    matches!(&names.expect, Some(Expect::ViolatedBy(checks)) if checks.contains(name));
                ("check", is_expected || names.checks.as_ref().is_some_and(|checks| checks.contains(name)))
            }
            NameKind::Bug => ("bug", names.bug.as_ref() == Some(name)),
            NameKind::Setting => ("setting", get(names.params, name).is_some()),
            NameKind::Point => ("point", names.points.iter().any(|point| *point == name)),
        };
        let has_effect =
            unless.as_ref().is_some_and(|(other, has_effect)| has_effect(get(names.params, other)));
        (is_used && !has_effect).then(|| format!("the {noun} `{name}` has no effect{reason}"))
    }
}

/// The value at a dotted path.
fn get<'t>(table: &'t Table, path: &str) -> Option<&'t Value> {
    match path.split_once('.') {
        Some((key, rest)) => get(table.get(key)?.as_table()?, rest),
        None => table.get(path),
    }
}
