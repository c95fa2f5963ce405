//! The key `beside` in the `files` of programs.

use stormglass_plan::problem::Problem;
use toml::{Table, Value};

use super::{Reader, sibling};
use crate::programs;

const KEY: &str = "beside";

/// Makes the names in the scenario file at `path` relative to the folder in which that path begins, and returns them.
pub(super) fn rebase(scenario: &mut Table, path: &str) -> Vec<String> {
    let mut names = Vec::new();
    for (_, file) in files(scenario) {
        if let Some(Value::String(name)) = file.get_mut(KEY) {
            *name = sibling(path, name);
            names.push(name.clone());
        }
    }
    names
}

/// Replaces each name by the text of its file, and returns their number.
pub(super) fn insert(scenario: &mut Table, read: Reader<'_>) -> Result<usize, Problem> {
    // The settings of other systems can have any keys.
    if !scenario.get("system").and_then(Value::as_str).is_some_and(programs::is_named) {
        return Ok(0);
    }
    let mut count = 0;
    for (path, file) in files(scenario) {
        let Some(name) = file.remove(KEY) else { continue };
        let problem = |message: String| Problem::new(format!("{path}.{KEY}"), message);
        let Value::String(name) = name else {
            return Err(problem("this is not the name of a file".to_owned()).expected("a text"));
        };
        if let Some(other) = ["from", "text"].into_iter().find(|&other| file.contains_key(other)) {
            return Err(problem(format!("the file has both `{KEY}` and `{other}`"))
                .help("keep one of them; `without` removes a key of a base"));
        }
        let source = read(&name).map_err(|reason| {
            problem(format!("`{name}` cannot be read: {reason}"))
                .help("`beside` names a text file in the folder of the scenario")
        })?;
        file.insert("text".to_owned(), source.text.into());
        file.entry("placeholders").or_insert(false.into());
        count += 1;
    }
    Ok(count)
}

/// The tables in all `files` of programs and clients, each with its path.
fn files(scenario: &mut Table) -> Vec<(String, &mut Table)> {
    let mut found = Vec::new();
    for (key, table) in tables(scenario) {
        if key == "params" {
            found.extend(files(table).into_iter().map(|(path, file)| (format!("params.{path}"), file)));
        } else if ["program", "client", "script", "checker"].contains(&key) {
            add_files(table, key, &mut found);
        }
    }
    found
}

fn add_files<'t>(table: &'t mut Table, path: &str, found: &mut Vec<(String, &'t mut Table)>) {
    for (key, inner) in tables(table) {
        // A group may have the name `files`.
        if key == "files" && path != "program" {
            found.extend(tables(inner).map(|(name, file)| (format!("{path}.files.\"{name}\""), file)));
        } else {
            add_files(inner, &format!("{path}.\"{key}\""), found);
        }
    }
}

fn tables(table: &mut Table) -> impl Iterator<Item = (&str, &mut Table)> {
    table.iter_mut().filter_map(|(key, value)| Some((key.as_str(), value.as_table_mut()?)))
}
