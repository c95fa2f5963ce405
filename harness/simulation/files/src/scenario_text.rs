//! A scenario as TOML text inside another format: `#[serde(with = "stormglass_files::scenario_text")]`.
//!
//! A scenario has about a hundred types, and each format that reads them directly compiles them all again.

use serde::{Deserialize, Deserializer, Serializer, de, ser};
use stormglass_plan::scenario::Scenario;

use crate::document::Document;
use crate::{program_tables, variables};

/// The text of a file with this scenario.
///
/// # Errors
/// If TOML cannot express one of its values.
#[inline(never)]
pub fn write(scenario: &Scenario) -> Result<String, toml::ser::Error> {
    toml::to_string(scenario)
}

#[inline(never)]
fn read(text: &str) -> Result<Scenario, toml::de::Error> {
    let mut scenario =
        toml::from_str::<Document>(text)?.into_scenario().map_err(<toml::de::Error as de::Error>::custom)?;
    if program_tables::is_named(&scenario.system) {
        variables::resolve(&mut scenario.params).map_err(<toml::de::Error as de::Error>::custom)?;
        if let Some(difference) = variables::differences(&scenario.params).first() {
            return Err(de::Error::custom(format!("{difference}; set it as it was when this was saved")));
        }
    }
    Ok(scenario)
}

/// Writes a scenario as one string, without the values of its variables.
///
/// # Errors
/// As [`write()`].
pub fn serialize<S: Serializer>(scenario: &Scenario, serializer: S) -> Result<S::Ok, S::Error> {
    serializer.serialize_str(&write(&variables::concealed(scenario)).map_err(ser::Error::custom)?)
}

/// Reads a scenario from one string.
///
/// # Errors
/// If the string is not a scenario, or its variables are missing or have other values.
pub fn deserialize<'de, D: Deserializer<'de>>(deserializer: D) -> Result<Scenario, D::Error> {
    read(&String::deserialize(deserializer)?).map_err(de::Error::custom)
}
