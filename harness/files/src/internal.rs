//! What only the crates of Stormglass share. Nothing here is promised to other programs.
//!
//! These facts follow from a file alone. They serve code that runs without a registry of systems, or before a scenario is loaded.

pub mod compose_files;
pub mod variables;

use stormglass_plan::boot;
use stormglass_plan::scenario::Scenario;
use toml::{Table, Value};

use crate::program_tables;
#[cfg(feature = "scenarios")]
use crate::{composed::Composed, source::Source};

/// The number of consecutive seeds that share a boot.
#[must_use]
pub fn seeds_per_boot(scenario: &Scenario) -> u64 {
    if program_tables::is_named(&scenario.system) { boot::GROUP } else { 1 }
}

/// Whether a scenario or its base runs real programs, which may be missing on this machine.
#[cfg(feature = "scenarios")]
#[must_use]
pub fn runs_real_programs(scenario: Source, read_base: &dyn Fn(&str) -> Result<Source, String>) -> bool {
    // Most files need not be parsed.
    [program_tables::SYSTEM, "extends"].iter().any(|word| scenario.text.contains(word))
        && Composed::system(scenario, read_base).is_some_and(|name| program_tables::is_named(&name))
}

/// The packages of all groups, and of the client, the script and the checker.
#[must_use]
pub fn packages_in(params: &Table) -> Vec<String> {
    ["program", "client", "script", "checker"]
        .into_iter()
        .filter_map(|key| params.get(key)?.as_table())
        .flat_map(lists_in)
        .collect()
}

/// The items of all lists `packages` in a table, at any depth.
fn lists_in(table: &Table) -> Vec<String> {
    let items = |(key, value): (&String, &Value)| match value {
        Value::Array(list) if key == "packages" => {
            list.iter().map(|item| item.as_str().map_or_else(|| item.to_string(), str::to_owned)).collect()
        }
        Value::Table(inner) => lists_in(inner),
        _ => Vec::new(),
    };
    table.iter().flat_map(items).collect()
}
