//! What only the crates of Stormglass share. Nothing here is promised to other programs.
//!
//! These facts follow from a file alone. They serve code that runs without a registry of systems, or before a scenario is loaded.

pub mod variables;

use serde::Serialize;
use serde::de::DeserializeOwned;
use stormglass_plan::boot;
use stormglass_plan::scenario::Scenario;

use crate::composed::Composed;
use crate::diagnostic::Diagnostics;
pub use crate::plan_document::OperationLine;
use crate::plan_file::{self, SavePlanError};
use crate::program_tables;
use crate::source::Source;

/// The number of consecutive seeds that share a boot.
#[must_use]
pub fn seeds_per_boot(scenario: &Scenario) -> u64 {
    if program_tables::is_named(&scenario.system) { boot::GROUP } else { 1 }
}

/// Whether a scenario or its base runs real programs, which may be missing on this machine.
#[must_use]
pub fn runs_real_programs(scenario: Source, read_base: &dyn Fn(&str) -> Result<Source, String>) -> bool {
    // Most files need not be parsed.
    [program_tables::SYSTEM, "extends"].iter().any(|word| scenario.text.contains(word))
        && Composed::system(scenario, read_base).is_some_and(|name| program_tables::is_named(&name))
}

/// Reads a file that has more than a plan.
///
/// # Errors
/// The first value that cannot be read.
pub fn parse<T: DeserializeOwned>(source: &Source) -> Result<T, Diagnostics> {
    source.parse()
}

/// Adds a key with its value on one line, as in a plan.
///
/// # Errors
/// If TOML cannot represent the value.
pub fn write_line(text: &mut String, name: &str, value: &impl Serialize) -> Result<(), SavePlanError> {
    plan_file::line(text, name, value)
}

/// Adds a list with one line for each item, unless it is empty.
///
/// # Errors
/// As [`write_line`].
pub fn write_list(text: &mut String, name: &str, items: &[impl Serialize]) -> Result<(), SavePlanError> {
    if items.is_empty() { Ok(()) } else { plan_file::list(text, name, items) }
}
