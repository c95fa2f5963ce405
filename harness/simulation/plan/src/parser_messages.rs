//! Translates the error messages of `serde` and `toml` into problems.
//!
//! Both libraries report one sentence. It is split into what was found, what was expected and what to do. Unknown sentences are kept as they are.

use crate::problem::{Part, Problem};

/// The problem at `path` that a parser reported as `message`.
#[must_use]
pub fn problem(path: &str, message: &str) -> Problem {
    let message = message.trim();
    if lists_conflicts(message) {
        return Problem::new(path, message);
    }
    unknown(path, message)
        .or_else(|| missing(path, message))
        .or_else(|| wrong_number_of_variants(path, message))
        .or_else(|| wrong_type(path, message))
        .unwrap_or_else(|| other(path, message))
}

/// One problem for each conflict, if this problem lists several conflicts of settings. Otherwise, the problem itself.
#[must_use]
pub fn conflicts(all: &Problem) -> Vec<Problem> {
    if !lists_conflicts(&all.message) {
        return vec![all.clone()];
    }
    let each = all.message.lines().map(|line| other(&all.path, line));
    each.map(|one| Problem { help: all.help.clone().or(one.help), ..one }).collect()
}

/// Whether this is a `SettingsError` with several conflicts. `serde` passes on only the text of an error.
fn lists_conflicts(message: &str) -> bool {
    message.contains('\n') && message.lines().all(|line| line.starts_with('`'))
}

/// The text between the first two backquotes.
fn quoted(text: &str) -> Option<&str> {
    let (_, rest) = text.split_once('`')?;
    rest.split_once('`').map(|(name, _)| name)
}

/// All texts between backquotes.
fn all_quoted(text: &str) -> Vec<&str> {
    text.split('`').skip(1).step_by(2).collect()
}

fn unknown(path: &str, message: &str) -> Option<Problem> {
    if let Some(rest) = message.strip_prefix("unexpected keys in table: ") {
        let (found, known) = rest.split_once(", available keys: ")?;
        let known: Vec<&str> = known.split(", ").collect();
        return Some(unknown_field(path, found, &known));
    }
    let (what, expected) = message.split_once(", ")?;
    let name = quoted(what)?;
    let known = all_quoted(expected);
    if what.starts_with("unknown field ") {
        Some(unknown_field(path, name, &known))
    } else if what.starts_with("unknown variant ") {
        let (kind, also) = kind_of_variants(&known);
        let mut problem = Problem::unknown(path, kind, name, &known);
        if let (Some(expected), Some(also)) = (&mut problem.expected, also) {
            expected.push_str(also);
        }
        Some(problem)
    } else {
        None
    }
}

/// Field names of older versions. Files may still contain them, but errors do not suggest them.
const OLD_NAMES: [&str; 1] = ["way"];

fn unknown_field(path: &str, found: &str, known: &[&str]) -> Problem {
    let known: Vec<&str> = known.iter().copied().filter(|name| !OLD_NAMES.contains(name)).collect();
    let mut problem = Problem::unknown(path, "field", found, &known);
    problem.part = Part::Key;
    problem
}

/// What these variants are called, and what else is valid in their place.
fn kind_of_variants(known: &[&str]) -> (&'static str, Option<&'static str>) {
    match known.first() {
        Some(&"partition") => ("fault", None),
        Some(&"all") => (
            "target",
            Some(", a node such as `n3`, a list of nodes, or `{ role = \"NAME\" }` for a role or a service"),
        ),
        Some(&"kv") => ("workload", None),
        Some(&"constant") => ("distribution", None),
        _ => ("value", None),
    }
}

fn missing(path: &str, message: &str) -> Option<Problem> {
    let field = quoted(message.strip_prefix("missing field ")?)?;
    Some(Problem::new(path, format!("`{field}` is missing")).expected(format!("`{field} = …`")))
}

/// `toml` reports this if a table contains no variant or several.
fn wrong_number_of_variants(path: &str, message: &str) -> Option<Problem> {
    let found = message.strip_prefix("wanted exactly 1 element, ")?;
    let found = found.strip_prefix("found ").unwrap_or(found);
    Some(Problem::new(path, "the table must have exactly one entry").found(found).expected("`name = { … }`"))
}

fn wrong_type(path: &str, message: &str) -> Option<Problem> {
    let kinds = [
        ("invalid type: ", "wrong type"),
        ("invalid value: ", "invalid value"),
        ("invalid length ", "wrong length"),
    ];
    let (rest, kind) = kinds.iter().find_map(|(start, kind)| Some((message.strip_prefix(start)?, kind)))?;
    let (found, expected) = rest.split_once(", expected ")?;
    let expected = match expected {
        "u32" => "a whole number from 0 to 4294967295",
        "u64" => "a whole number, at least 0",
        "i32" => "a whole number from -2147483648 to 2147483647",
        "struct variant" | "newtype variant" => "`name = { … }`",
        "unit variant" => "the name alone",
        other => other,
    };
    Some(match found {
        "unit variant" => Problem::new(path, "the settings are missing").expected(expected),
        "newtype variant" | "struct variant" => {
            Problem::new(path, "this name has no settings").expected(expected)
        }
        found => Problem::new(path, format!("{kind}: {found}")).found(found).expected(expected),
    })
}

/// Separates what was expected or what to do from the rest of the message.
fn other(path: &str, message: &str) -> Problem {
    if let Some((what, range)) = message.split_once(" is not between ") {
        return Problem::new(path, format!("{what} is out of range"))
            .expected(format!("a number between {range}"));
    }
    for separator in [", expected ", "; write "] {
        if let Some((what, expected)) = message.split_once(separator) {
            return Problem::new(path, what).expected(expected);
        }
    }
    match message.split_once("; ") {
        Some((what, help)) => Problem::new(path, what).help(help),
        None => Problem::new(path, message),
    }
}
