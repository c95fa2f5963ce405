//! The keys `extends` and `without`.

use schemars::JsonSchema;
use serde::Deserialize;
use stormglass_plan::problem::{Part, Problem, nearest};
use toml::{Table, Value};

use super::{Reader, sibling};
use crate::compose_files;
use crate::diagnostic::Diagnostics;
use crate::source::{Source, Step, steps};

/// The keys that a scenario does not take from its base.
const NOT_INHERITED: [&str; 5] = ["name", "about", "expect", "known", "promises"];

/// The value of `extends`.
#[derive(Deserialize, JsonSchema)]
#[serde(untagged)]
#[schemars(inline)]
pub(crate) enum Extends {
    /// A scenario or a Compose file.
    One(String),
    /// Compose files, of which later ones override earlier ones.
    Compose(Vec<String>),
}

/// A scenario file in a chain of bases.
pub(super) struct Layer {
    pub(super) source: Source,
    /// Its path from the folder of the first file, for which it is empty.
    pub(super) path: String,
    /// Its content, except `extends` and `without`.
    pub(super) table: Table,
    without: Vec<String>,
}

/// Reads a scenario, its base, the base of that, and so on.
pub(super) fn chain(own: Source, read: Reader<'_>) -> Result<Vec<Layer>, Diagnostics> {
    let mut chain: Vec<Layer> = Vec::new();
    let (mut source, mut path) = (own, String::new());
    loop {
        let mut table: Table = source.parse()?;
        let (extends, without) = take_keys(&mut table).map_err(|problem| source.diagnose(&problem))?;
        if let Some(Value::String(rules)) = table.get_mut("alerts").and_then(|alerts| alerts.get_mut("rules"))
        {
            *rules = sibling(&path, rules);
        }
        chain.push(Layer { source: source.clone(), path: path.clone(), table, without });
        let Some(name) = extends else { return Ok(chain) };
        path = match compose_files::split(&name) {
            Some(files) => {
                let files = Vec::from_iter(files.into_iter().map(|file| sibling(&path, file)));
                compose_files::joined(&files).map_err(|why| source.diagnose(&Problem::new("extends", why)))?
            }
            None => sibling(&path, &name),
        };
        let base = read(&path).map_err(|reason| {
            let problem = Problem::new("extends", format!("the base `{name}` cannot be read: {reason}"));
            source.diagnose(&problem.help("name a scenario file in the same folder, such as `storm.toml`"))
        })?;
        if let Some(first) = chain.iter().position(|layer| layer.source.file == base.file) {
            let files: Vec<&str> = chain[first..].iter().map(|layer| &layer.source.file[..]).collect();
            let problem = Problem::new("extends", "a scenario cannot extend itself").help(format!(
                "{} extends {}",
                files.join(" extends "),
                base.file
            ));
            return Err(source.diagnose(&problem).into());
        }
        source = base;
    }
}

/// Removes `extends` and `without` from a file, and returns their values.
fn take_keys(table: &mut Table) -> Result<(Option<String>, Vec<String>), Problem> {
    let extends = table.remove("extends").map(Value::try_into).transpose().map_err(|_| {
        Problem::new("extends", "this is not the name of a file").expected("a text such as \"storm.toml\"")
    })?;
    let extends = match extends {
        None => None,
        Some(Extends::One(name)) => Some(name),
        Some(Extends::Compose(files)) => Some(compose_files::joined(&files).map_err(|why| {
            Problem::new("extends", why).help("a list has Compose files; name a scenario file without a list")
        })?),
    };
    let without = table.remove("without").map(Value::try_into).transpose().map_err(|_| {
        Problem::new("without", "this is not a list of keys").expected("a list such as [\"nemesis\"]")
    })?;
    if extends.is_none() && without.is_some() {
        let problem = Problem::new("without", "`without` removes keys of a base, but there is none");
        return Err(Problem { part: Part::Key, ..problem.help("add `extends`, or remove it") });
    }
    Ok((extends, without.unwrap_or_default()))
}

/// The content of the first file, together with all that it inherits.
pub(super) fn merge(chain: &[Layer]) -> Result<Table, Diagnostics> {
    let mut merged = Table::new();
    for layer in chain.iter().rev() {
        for (index, key) in layer.without.iter().enumerate() {
            remove(&mut merged, &steps(key)).map_err(|help| {
                let message = format!("the base has no key `{key}`");
                layer.source.diagnose(&Problem::new(format!("without[{index}]"), message).help(help))
            })?;
        }
        merged.retain(|key, _| !NOT_INHERITED.contains(&key));
        replace(&mut merged, &layer.table);
    }
    Ok(merged)
}

/// Removes the key at a path. The error is a help for the user.
fn remove(table: &mut Table, path: &[Step<'_>]) -> Result<(), String> {
    let [Step::Key(key), rest @ ..] = path else {
        return Err("name a key, such as `nemesis`".to_owned());
    };
    match (table.get_mut(*key), rest) {
        (Some(_), []) => {
            table.remove(*key);
            Ok(())
        }
        (Some(Value::Table(inner)), _) => remove(inner, rest),
        (Some(_), _) => Err(format!("`{key}` is not a table, so it can only be removed as a whole")),
        (None, _) => {
            let keys: Vec<&str> = table.keys().map(String::as_str).collect();
            Err(match nearest(key, &keys) {
                Some(other) => format!("did you mean `{other}`?"),
                None if keys.is_empty() => "the table is empty".to_owned(),
                None => format!("the keys there are \"{}\"", keys.join("\", \"")),
            })
        }
    }
}

/// Merges tables key by key, and replaces all other values.
fn replace(base: &mut Table, own: &Table) {
    for (key, value) in own {
        match (base.get_mut(key), value) {
            (Some(Value::Table(base)), Value::Table(own)) => replace(base, own),
            _ => drop(base.insert(key.clone(), value.clone())),
        }
    }
}
