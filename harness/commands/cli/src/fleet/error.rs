//! The error of this crate: a sentence for the user.

use std::fmt;
use std::path::Path;
use stormglass_runner::exit::UsageError;

/// Why something cannot be done, and what to do.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct FleetError(String);

impl FleetError {
    pub(crate) fn new(text: impl Into<String>) -> FleetError {
        FleetError(text.into())
    }

    /// A file or folder that cannot be read or written.
    pub(crate) fn file(path: &Path, action: &str, error: impl fmt::Display) -> FleetError {
        FleetError(format!("`{}` cannot be {action}: {error}", path.display()))
    }
}

impl fmt::Display for FleetError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.0)
    }
}

impl std::error::Error for FleetError {}

impl From<FleetError> for UsageError {
    fn from(error: FleetError) -> UsageError {
        UsageError::new(error.to_string())
    }
}
