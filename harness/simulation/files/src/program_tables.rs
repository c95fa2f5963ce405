//! The system `programs`, as far as files without it must know it.

use stormglass_plan::boot;
use stormglass_plan::scenario::Scenario;
use toml::{Table, Value};

#[cfg(feature = "scenarios")]
use crate::{composed::Composed, source::Source};

/// The name of the system in scenarios.
#[allow(unreachable_pub, reason = "the module `programs` exports it")]
pub const SYSTEM: &str = "programs";

/// The settings that a file has at its top level.
pub(crate) const TABLES: [&str; 5] = ["program", "client", "script", "stack", "change"];

/// Whether this is the name of the system whose settings are these tables.
pub(crate) fn is_named(system: &str) -> bool {
    system == SYSTEM
}

/// The number of consecutive seeds that share a boot.
#[must_use]
pub fn seeds_per_boot(scenario: &Scenario) -> u64 {
    if is_named(&scenario.system) { boot::GROUP } else { 1 }
}

/// Whether a scenario or its base runs real programs, which may be missing on this machine.
#[cfg(feature = "scenarios")]
#[must_use]
pub fn runs_real_programs(scenario: Source, read_base: &dyn Fn(&str) -> Result<Source, String>) -> bool {
    // Most files need not be parsed.
    [SYSTEM, "extends"].iter().any(|word| scenario.text.contains(word))
        && Composed::system(scenario, read_base).is_some_and(|name| is_named(&name))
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
