//! Lets a file with `extends` leave out the required keys that its base can have.

use serde_json::{Map, Value, json};

/// Makes the required keys of all tables that are merged apply only to files without `extends`.
pub(super) fn relax(mut root: Value) -> Value {
    let complete = root.clone();
    let mut merged = Vec::new();
    root["else"] = required_keys(&complete, &complete, &mut merged).into();
    root["if"] = json!({ "required": ["extends"], "additionalProperties": true });
    root["required"] = json!(["name", "about"]);
    root["dependencies"] = json!({ "without": ["extends"] });
    for name in merged {
        if let Some(definition) = root["definitions"][name].as_object_mut() {
            definition.remove("required");
        }
    }
    root
}

/// A schema that only demands the required keys of a table and of the tables in it. Adds the definitions of these to `merged`.
///
/// Lists are replaced as a whole, so their items stay as they are.
fn required_keys<'s>(root: &'s Value, schema: &'s Value, merged: &mut Vec<&'s str>) -> Map<String, Value> {
    let choices = ["allOf", "anyOf"].into_iter().filter_map(|key| schema[key].as_array()).flatten();
    let reference = std::iter::once(schema).chain(choices).find_map(|choice| choice["$ref"].as_str());
    if let Some(name) = reference.and_then(|path| path.rsplit('/').next()) {
        merged.push(name);
        return required_keys(root, &root["definitions"][name], merged);
    }
    let mut inner = |schema| Some(required_keys(root, schema, merged)).filter(|keys| !keys.is_empty());
    let named = schema["properties"].as_object().into_iter().flatten();
    let named: Map<_, _> =
        named.filter_map(|(key, value)| Some((key.clone(), inner(value)?.into()))).collect();
    let parts = [
        ("required", schema.get("required").cloned()),
        ("properties", (!named.is_empty()).then(|| named.into())),
        ("additionalProperties", schema.get("additionalProperties").and_then(inner).map(Value::from)),
    ];
    let mut keys: Map<_, _> =
        parts.into_iter().filter_map(|(key, value)| Some((key.to_owned(), value?))).collect();
    // Some checkers reject the keys that a schema does not name, unless it allows them.
    if !keys.is_empty() {
        keys.entry("additionalProperties").or_insert(true.into());
    }
    keys
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_file_without_a_base_needs_a_system() {
        let schema = relax(crate::schema::scenario());
        assert_eq!(schema["else"]["required"], json!(["name", "about", "system"]));
        assert_eq!(schema["definitions"]["TimedFault"]["required"], json!(["at", "inject"]));
    }
}
