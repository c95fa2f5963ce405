//! The JSON Schema of scenario files, generated from the types that parse them.
//!
//! Editors use it to complete and check files. It describes the syntax only: contradictions are found when the file is read. Only
//! [`text_with_params`] includes the settings of systems.

mod inheritance;
mod params;

use schemars::generate::SchemaSettings;
use schemars::transform::{Transform, transform_subschemas};
use schemars::{JsonSchema, Schema};
use serde_json::Value;

use crate::document::Document;

pub(crate) use params::of_settings;
pub use params::text_with_params;

/// The name of the schema file. It is in the folder that contains the scenarios.
pub const FILE: &str = "scenario.schema.json";

/// The schema of a complete scenario file.
#[must_use]
pub fn scenario() -> Value {
    let mut value = of::<Document>();
    value["title"] = "A Stormglass scenario".into();
    value
}

/// The schema of scenario files as text, with a newline at the end. In it, a file with `extends` may leave required keys to its base.
#[must_use]
pub fn text() -> String {
    format!("{:#}\n", inheritance::relax(scenario()))
}

/// The first line of a scenario file, by which editors find the schema. `depth` is the number of folders between the two files.
#[must_use]
pub fn line(depth: usize) -> String {
    let up = if depth == 0 { "./".to_owned() } else { "../".repeat(depth) };
    format!("#:schema {up}{FILE}")
}

/// The schema of a type, in Draft 7, which TOML tools support best.
fn of<T: JsonSchema>() -> Value {
    let mut schema = SchemaSettings::draft07().into_generator().into_root_schema_for::<T>();
    Simplify.transform(&mut schema);
    schema.to_value()
}

/// Removes what TOML cannot express, and the line breaks of doc comments.
struct Simplify;

impl Transform for Simplify {
    fn transform(&mut self, schema: &mut Schema) {
        if let Some(object) = schema.as_object_mut() {
            // Tools do not know the formats of Rust's integers, and some warn about them. Bounds replace them.
            if let Some(format) = object.remove("format") {
                if format == "uint32" {
                    object.insert("maximum".to_owned(), u32::MAX.into());
                } else if format == "int32" {
                    object.insert("minimum".to_owned(), i32::MIN.into());
                    object.insert("maximum".to_owned(), i32::MAX.into());
                }
            }
            // TOML has no null. An optional setting has the type of its value, and no default.
            if object.get("default").is_some_and(Value::is_null) {
                object.remove("default");
            }
            without_null(object);
            if let Some(Value::String(text)) = object.get_mut("description") {
                *text = without_links(&text.replace('\n', " "));
            }
        }
        transform_subschemas(self, schema);
    }
}

/// Removes null from a choice of types.
fn without_null(object: &mut serde_json::Map<String, Value>) {
    if let Some(Value::Array(types)) = object.get_mut("type") {
        types.retain(|kind| kind != "null");
        if let [only] = &types[..] {
            let only = only.clone();
            object.insert("type".to_owned(), only);
        }
    }
    let Some(Value::Array(choices)) = object.get_mut("anyOf") else { return };
    let null = |choice: &Value| choice.get("type").is_some_and(|kind| kind == "null");
    if choices.iter().any(null) {
        choices.retain(|choice| !null(choice));
        if let [only] = &choices[..] {
            let only = only.clone();
            object.remove("anyOf");
            // In Draft 7, everything next to a reference is ignored. A list with one reference avoids this.
            object.insert("allOf".to_owned(), Value::Array(vec![only]));
        }
    }
}

/// Removes the brackets of links in doc comments, as in [`Target`].
fn without_links(text: &str) -> String {
    text.replace("[`", "`").replace("`]", "`")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_table_rejects_unknown_keys() {
        fn visit(value: &Value, path: &str, open: &mut Vec<String>) {
            if value.get("properties").is_some_and(Value::is_object)
                && value.get("type").is_some_and(|kind| kind == "object")
                && value.get("additionalProperties") != Some(&Value::Bool(false))
            {
                open.push(path.to_owned());
            }
            match value {
                Value::Object(map) => {
                    map.iter().for_each(|(key, inner)| visit(inner, &format!("{path}/{key}"), open));
                }
                Value::Array(list) => {
                    list.iter()
                        .enumerate()
                        .for_each(|(at, inner)| visit(inner, &format!("{path}/{at}"), open));
                }
                _ => {}
            }
        }
        let mut open = Vec::new();
        visit(&scenario(), "", &mut open);
        assert_eq!(open, Vec::<String>::new());
    }

    #[test]
    fn the_first_line_of_a_scenario_has_the_relative_path_of_the_schema() {
        assert_eq!(line(0), "#:schema ./scenario.schema.json");
        assert_eq!(line(1), "#:schema ../scenario.schema.json");
        assert_eq!(line(2), "#:schema ../../scenario.schema.json");
    }
}
