//! A scenario as TOML text inside another format: `#[serde(with = "stormglass_files::scenario_text")]`.
//!
//! A scenario has about a hundred types, and each format that reads them directly compiles them all again.

use serde::{Deserialize, Deserializer, Serializer, de, ser};
use stormglass_plan::scenario::Scenario;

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
    toml::from_str(text)
}

/// Writes a scenario as one string.
///
/// # Errors
/// As [`write()`].
pub fn serialize<S: Serializer>(scenario: &Scenario, serializer: S) -> Result<S::Ok, S::Error> {
    serializer.serialize_str(&write(scenario).map_err(ser::Error::custom)?)
}

/// Reads a scenario from one string.
///
/// # Errors
/// If the string is not a scenario.
pub fn deserialize<'de, D: Deserializer<'de>>(deserializer: D) -> Result<Scenario, D::Error> {
    read(&String::deserialize(deserializer)?).map_err(de::Error::custom)
}
