//! Lists the settings of faults and workloads with name, unit, default and meaning.
//!
//! They come from the schema of scenario files, which is generated from the types that parse the files. So the lists are always up to date.

use serde_json::Value;

use stormglass_plan::kind::Kind;

use crate::schema;

/// The key of a number's unit in the schema.
const UNIT: &str = "x-unit";

/// A setting of a fault or workload.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Parameter {
    /// The name, as in files.
    pub name: String,
    /// The unit or type, such as `Duration` or `bytes`, or all valid values.
    pub unit: String,
    /// The default, as in files; `None` if there is no default value.
    pub default: Option<String>,
    /// Whether a file must contain it.
    pub required: bool,
    /// What the setting means.
    pub meaning: String,
}

/// A unit or type that several settings have.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Unit {
    /// The name, as in [`Parameter::unit`].
    pub name: String,
    /// What the unit means.
    pub meaning: String,
    /// Examples of values, as in files.
    pub examples: Vec<String>,
}

/// The parameters of a kind of fault, ordered by name.
#[must_use]
pub fn of_kind(kind: Kind) -> Vec<Parameter> {
    of_variant(&schema::scenario(), "Fault", kind.name())
}

/// The settings of a workload; none for `custom`, whose settings the system defines.
pub(crate) fn of_workload(name: &str) -> Vec<Parameter> {
    of_variant(&schema::scenario(), "Workload", name)
}

/// The units of all parameters of faults, ordered by name.
#[must_use]
pub fn units() -> Vec<Unit> {
    let root = schema::scenario();
    let named = |name: &str| {
        let definition = &root["definitions"][name];
        let examples = definition["examples"].as_array().into_iter().flatten().map(written).collect();
        Unit { name: name.to_owned(), meaning: text_of(definition), examples }
    };
    let mut names: Vec<String> =
        Kind::ALL.iter().flat_map(|&kind| of_kind(kind)).map(|parameter| parameter.unit).collect();
    names.sort();
    names.dedup();
    names.iter().filter(|name| root["definitions"].get(name).is_some()).map(|name| named(name)).collect()
}

/// The settings of one variant of an enum.
fn of_variant(root: &Value, definition: &str, variant: &str) -> Vec<Parameter> {
    let variants = root["definitions"][definition]["oneOf"].as_array();
    let table = variants
        .into_iter()
        .flatten()
        .find_map(|choice| choice["properties"].get(variant))
        .map(|table| resolved(root, table));
    let Some(table) = table else { return Vec::new() };
    let required =
        |name: &str| table["required"].as_array().is_some_and(|all| all.iter().any(|it| it == name));
    let Some(settings) = table["properties"].as_object() else { return Vec::new() };
    settings
        .iter()
        .map(|(name, setting)| Parameter {
            name: name.clone(),
            unit: unit(root, setting),
            default: setting.get("default").map(written),
            required: required(name),
            meaning: text_of(setting),
        })
        .collect()
}

/// The unit of a setting: all valid values, or the name of its type.
pub(crate) fn unit(root: &Value, setting: &Value) -> String {
    if let Some(name) = reference(setting) {
        let values: Option<Vec<&str>> = root["definitions"][name]["oneOf"]
            .as_array()
            .and_then(|choices| choices.iter().map(|choice| choice["const"].as_str()).collect());
        return values.map_or_else(|| name.to_owned(), |values| values.join(" | "));
    }
    if let Some(unit) = setting[UNIT].as_str() {
        return unit.to_owned();
    }
    match setting["type"].as_str() {
        Some("integer" | "number") => "number",
        Some("boolean") => "true | false",
        Some("array") => "list",
        Some("string") => "text",
        _ => "table",
    }
    .to_owned()
}

/// The name of the definition that this schema refers to, if it is a reference.
pub(crate) fn reference(schema: &Value) -> Option<&str> {
    let direct = schema.get("$ref").or_else(|| schema["allOf"].get(0).and_then(|only| only.get("$ref")));
    direct.and_then(Value::as_str).and_then(|path| path.rsplit('/').next())
}

pub(crate) fn resolved<'s>(root: &'s Value, schema: &'s Value) -> &'s Value {
    reference(schema).map_or(schema, |name| &root["definitions"][name])
}

pub(crate) fn text_of(schema: &Value) -> String {
    schema["description"].as_str().unwrap_or_default().to_owned()
}

/// A value of the schema, as in scenario files.
fn written(value: &Value) -> String {
    match value {
        Value::String(text) => toml::Value::from(text.as_str()).to_string(),
        Value::Array(values) => {
            format!("[{}]", values.iter().map(written).collect::<Vec<_>>().join(", "))
        }
        Value::Object(map) => {
            let pairs: Vec<String> =
                map.iter().map(|(key, value)| format!("{key} = {}", written(value))).collect();
            format!("{{ {} }}", pairs.join(", "))
        }
        other => other.to_string(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_parameter_of_every_fault_has_a_unit_and_a_meaning() {
        for &kind in Kind::ALL {
            for parameter in of_kind(kind) {
                assert!(!parameter.meaning.is_empty(), "{kind}: {}", parameter.name);
                assert!(
                    !["table", "list", "number"].contains(&&parameter.unit[..]),
                    "{kind}: {}",
                    parameter.name
                );
            }
        }
    }

    #[test]
    fn the_listed_default_is_the_value_of_an_absent_parameter() {
        use stormglass_plan::fault::Fault;
        #[derive(serde::Deserialize)]
        struct File {
            inject: Fault,
        }
        let read = |text: &str| toml::from_str::<File>(text).unwrap().inject;
        let short = read(r#"inject = { crash = { target = "one" } }"#);
        let unsynced = of_kind(Kind::Crash)
            .into_iter()
            .find_map(|parameter| parameter.default.filter(|_| parameter.name == "unsynced"))
            .unwrap();
        let long = read(&format!(r#"inject = {{ crash = {{ target = "one", unsynced = {unsynced} }} }}"#));
        assert_eq!(short, long);
    }
}
