//! What the file of a kept failure needs beyond its plan. Nothing here is promised to other programs.

use serde::Serialize;
use serde::de::DeserializeOwned;

use super::SavePlanError;
use crate::diagnostic::Diagnostics;
pub use crate::plan_document::OperationLine;
use crate::source::Source;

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
    super::line(text, name, value)
}

/// Adds a list with one line for each item, unless it is empty.
///
/// # Errors
/// As [`write_line`].
pub fn write_list(text: &mut String, name: &str, items: &[impl Serialize]) -> Result<(), SavePlanError> {
    if items.is_empty() { Ok(()) } else { super::list(text, name, items) }
}
