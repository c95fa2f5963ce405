//! The schema of `[params]`, which depends on `system`.

use schemars::generate::SchemaSettings;
use schemars::json_schema;
use schemars::transform::Transform;
use serde_json::{Value, json};
use stormglass_plan::configure::SettingsSchema;

use super::{Simplify, inheritance, scenario};

const DEFINITIONS: &str = "#/definitions/";

/// As [`text`](super::text), with the `[params]` of each of these systems.
#[must_use]
pub fn text_with_params(systems: &[(&str, SettingsSchema)]) -> String {
    let mut root = inheritance::relax(scenario());
    let cases: Vec<Value> = systems.iter().map(|&(name, schema)| case(name, schema, &mut root)).collect();
    if !cases.is_empty() {
        root["allOf"] = cases.into();
    }
    format!("{root:#}\n")
}

/// The schema of one system's settings, with its own definitions.
pub(crate) fn of_settings(settings: SettingsSchema) -> Value {
    let mut generator = SchemaSettings::draft07().into_generator();
    let table = settings.generate(&mut generator);
    let mut schema = json_schema!({ "allOf": [table], "definitions": generator.take_definitions(true) });
    Simplify.transform(&mut schema);
    schema.to_value()
}

/// The rule for the files of one system. Adds its definitions to `root`.
fn case(system: &str, settings: SettingsSchema, root: &mut Value) -> Value {
    let mut own = of_settings(settings);
    // Systems share simple types such as `Duration`. All others get the name of the system, because many are called `Settings`.
    let shared: Vec<String> = (own["definitions"].as_object().into_iter().flatten())
        .filter(|&(name, it)| root["definitions"][name] == *it && !it.to_string().contains(DEFINITIONS))
        .map(|(name, _)| name.clone())
        .collect();
    let prefix = system.replace(|char: char| !char.is_ascii_alphanumeric() && char != '-', "_");
    let renamed = |name: &str| shared.iter().all(|it| it != name).then(|| format!("{prefix}.{name}"));
    adapt(&mut own, &renamed);
    for (name, definition) in own["definitions"].as_object_mut().into_iter().flatten() {
        let Some(name) = renamed(name) else { continue };
        // A base or a mode can have the keys that a file lacks.
        if let Some(keywords) = definition.as_object_mut() {
            keywords.remove("required");
        }
        root["definitions"][name] = definition.take();
    }
    json!({
        "if": { "properties": { "system": { "const": system } }, "required": ["system"], "additionalProperties": true },
        "then": { "properties": { "params": own["allOf"][0] }, "additionalProperties": true },
    })
}

/// Renames references, and removes the nulls in default tables, which TOML cannot express.
fn adapt(value: &mut Value, renamed: &dyn Fn(&str) -> Option<String>) {
    match value {
        Value::String(text) => {
            if let Some(name) = text.strip_prefix(DEFINITIONS).and_then(renamed) {
                *text = format!("{DEFINITIONS}{name}");
            }
        }
        Value::Array(items) => items.iter_mut().for_each(|item| adapt(item, renamed)),
        Value::Object(entries) => {
            entries.retain(|_, entry| !entry.is_null());
            entries.values_mut().for_each(|entry| adapt(entry, renamed));
        }
        _ => {}
    }
}
