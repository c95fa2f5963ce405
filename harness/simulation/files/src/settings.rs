//! Lists the settings of a system, from its defaults and the schema of its `[params]`.

use serde::Serialize;
use serde_json::Value;
use stormglass_core::numbered::sort_by;
use stormglass_plan::configure::SettingsSchema;

use crate::parameters::{reference, resolved, text_of, unit};
use crate::schema;

/// A key below `[params]`.
#[derive(Clone, Debug, PartialEq, Serialize)]
#[non_exhaustive]
pub struct Setting {
    /// Its path, such as `raft.pre-vote`.
    pub name: String,
    /// Its type, such as `Duration`, `number`, `choice` or `table`.
    #[serde(rename = "type")]
    pub unit: String,
    /// Its value if a file leaves it out; `None` if it is then unset, or required.
    pub default: Option<toml::Value>,
    /// What it means; empty if the system does not say.
    pub description: String,
    /// Its values, if it is a choice.
    pub values: Vec<Choice>,
    /// The settings inside it: the keys of a table, or the parameters of its values.
    #[serde(skip)]
    pub inner: Vec<Setting>,
}

/// One of the values of a setting.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[non_exhaustive]
pub struct Choice {
    /// The value as files write it: `"none"`, or `{ fixed = Duration }`.
    pub toml: String,
    /// What it means; empty if the system does not say.
    pub description: String,
}

impl Setting {
    /// Whether it is a table whose default is that of the settings inside it.
    #[must_use]
    pub fn is_group(&self) -> bool {
        self.default.is_some() && self.values.is_empty() && !self.inner.is_empty()
    }

    /// This setting, and then all inside it.
    #[must_use]
    pub fn flattened(&self) -> Vec<&Setting> {
        std::iter::once(self).chain(self.inner.iter().flat_map(Setting::flattened)).collect()
    }
}

/// The settings of a system, ordered by name. Without a schema, these are the keys of `defaults`, and have no descriptions.
#[must_use]
pub fn of_system(defaults: &toml::Table, schema: Option<SettingsSchema>) -> Vec<Setting> {
    let root = schema.map(schema::of_settings).unwrap_or_default();
    Walk { root: &root, open: Vec::new() }.table("", &root["allOf"][0], Some(defaults))
}

struct Walk<'s> {
    root: &'s Value,
    /// The types of the enclosing settings. A type that contains itself is not entered again.
    open: Vec<Option<&'s str>>,
}

impl<'s> Walk<'s> {
    /// `defaults` is `None` for a table that is absent by default. Its keys then have the defaults of its type.
    fn table(&mut self, prefix: &str, schema: &'s Value, defaults: Option<&toml::Table>) -> Vec<Setting> {
        let properties = &resolved(self.root, schema)["properties"];
        let mut keys: Vec<&String> =
            properties.as_object().into_iter().flat_map(serde_json::Map::keys).collect();
        keys.extend(
            defaults.into_iter().flat_map(toml::Table::keys).filter(|key| properties.get(key).is_none()),
        );
        sort_by(&mut keys, Ord::cmp);
        let setting = |key: &String| {
            let of_type = || toml::Value::try_from(properties[key].get("default")?).ok();
            let default = defaults.and_then(|table| table.get(key).cloned()).or_else(of_type);
            self.setting(format!("{prefix}{key}"), &properties[key], default)
        };
        keys.into_iter().map(setting).collect()
    }

    fn setting(&mut self, name: String, schema: &'s Value, default: Option<toml::Value>) -> Setting {
        let definition = resolved(self.root, schema);
        let values = self.values(definition);
        let unit = match &default {
            Some(value) if schema.is_null() => value.type_str().to_owned(),
            _ if !values.is_empty() => "choice".to_owned(),
            _ => self.unit(schema),
        };
        let (mut inner, own_type) = (Vec::new(), reference(schema));
        if own_type.is_none() || !self.open.contains(&own_type) {
            self.open.push(own_type);
            if definition["properties"].is_object() {
                inner =
                    self.table(&format!("{name}."), schema, default.as_ref().and_then(toml::Value::as_table));
            }
            for (variant, content) in items(&definition["oneOf"]).filter_map(with_content) {
                inner.extend(self.table(&format!("{name}.{variant}."), content, None));
            }
            self.open.pop();
        }
        Setting { name, unit, default, description: text_of(schema), values, inner }
    }

    fn unit(&self, schema: &Value) -> String {
        match resolved(self.root, schema)["properties"].is_object() {
            true => "table".to_owned(),
            false => unit(self.root, schema),
        }
    }

    /// The variants of an enum. Those without a doc comment are together under the keyword `enum`.
    fn values(&self, definition: &Value) -> Vec<Choice> {
        let plain = items(&definition["enum"]);
        let mut values: Vec<Choice> =
            plain.map(|name| Choice { toml: name.to_string(), description: String::new() }).collect();
        for variant in items(&definition["oneOf"]) {
            let table =
                with_content(variant).map(|(name, content)| format!("{{ {name} = {} }}", self.unit(content)));
            match table.or_else(|| variant.get("const").map(Value::to_string)) {
                Some(toml) => values.push(Choice { toml, description: text_of(variant) }),
                None => values.extend(self.values(variant)),
            }
        }
        values
    }
}

fn items(list: &Value) -> impl Iterator<Item = &Value> {
    list.as_array().into_iter().flatten()
}

/// The name and the content of a variant that is written as `{ name = … }`.
fn with_content(variant: &Value) -> Option<(&String, &Value)> {
    let only = variant["properties"].as_object().filter(|keys| keys.len() == 1)?.iter().next();
    only.filter(|(_, content)| content.get("const").is_none())
}

#[cfg(test)]
mod tests {
    use schemars::JsonSchema;

    use super::*;

    #[derive(JsonSchema)]
    #[expect(dead_code, reason = "only its schema is used")]
    struct Cache {
        /// The next
        /// level.
        next: Option<Box<Cache>>,
        policy: Policy,
    }

    #[derive(JsonSchema)]
    #[expect(dead_code, reason = "only its schema is used")]
    enum Policy {
        Oldest,
        /// The least used.
        Rarest,
    }

    #[test]
    fn a_type_may_contain_itself_and_lack_comments() {
        let settings = of_system(&toml::Table::new(), Some(SettingsSchema::of::<Cache>()));
        let names: Vec<_> = settings.iter().flat_map(Setting::flattened).map(|it| &it.name).collect();
        assert_eq!(names, ["next", "next.next", "next.policy", "policy"]);
        assert_eq!(settings[0].description, "The next level.");
        let values: Vec<_> = settings[1].values.iter().map(|it| [&it.toml, &it.description]).collect();
        assert_eq!(values, [["\"Oldest\"", ""], ["\"Rarest\"", "The least used."]]);
    }

    #[test]
    fn a_default_is_listed_also_if_no_schema_has_it() {
        for schema in [None, Some(SettingsSchema::of::<Cache>())] {
            let first = of_system(&"limit = 3".parse().unwrap(), schema).remove(0);
            assert_eq!(
                (&first.name[..], first.default, &first.description[..]),
                ("limit", Some(3.into()), "")
            );
        }
    }
}
