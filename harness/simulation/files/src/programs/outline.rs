//! The settings in short lines, for the page of a plan.

use toml::{Table, Value};

/// The same `params` with one entry for each setting. Texts of several lines and the list of inputs are only counted.
#[must_use]
pub fn outline(params: &Table) -> Table {
    let mut outline = Table::new();
    for (key, value) in params {
        match (&key[..], value) {
            ("inputs", Value::Table(files)) => {
                add(key.clone(), &format!("({} files)", files.len()).into(), &mut outline);
            }
            ("variables", _) => {}
            ("program" | "client" | "script" | "stack", _) => add(key.clone(), value, &mut outline),
            ("change", Value::Array(changes)) => {
                (0..)
                    .zip(changes)
                    .for_each(|(index, change)| add(format!("{key}[{index}]"), change, &mut outline));
            }
            _ => _ = outline.insert(key.clone(), value.clone()),
        }
    }
    outline
}

fn add(path: String, value: &Value, outline: &mut Table) {
    match value {
        Value::Table(table) => {
            table.iter().for_each(|(key, value)| add(format!("{path}.{key}"), value, outline));
        }
        _ => _ = outline.insert(path, shortened(value)),
    }
}

fn shortened(value: &Value) -> Value {
    match value {
        Value::String(text) if text.contains('\n') => format!("({} lines)", text.lines().count()).into(),
        Value::Array(items) => Value::Array(items.iter().map(shortened).collect()),
        _ => value.clone(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_setting_fits_on_one_line() {
        let params = "survives = 1\ninputs.a = ''\nprogram.db = { nodes = 3, command = ['sh', \"a\\nb\"] }";
        let short = "survives = 1\ninputs = '(1 files)'\n'program.db.nodes' = 3\n'program.db.command' = ['sh', '(2 lines)']";
        assert_eq!(outline(&params.parse().unwrap()), short.parse().unwrap());
    }
}
