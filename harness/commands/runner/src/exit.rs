//! How the command exits: one code for each result, and the error type for invalid input.

use std::fmt;
use std::process::ExitCode;

use stormglass_files::Diagnostics;

/// The result of a command, from best to worst.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum ExitStatus {
    /// Everything was as expected.
    Ok,
    /// Nothing was violated, but a check could not decide or the command was stopped.
    Undecided,
    /// A check was violated, or a planted bug was not found.
    Violated,
    /// The output was closed before everything was printed, as `head` does.
    OutputClosed,
}

/// The exit code for invalid input.
pub const INVALID_INPUT: u8 = 2;

impl From<ExitStatus> for ExitCode {
    fn from(status: ExitStatus) -> ExitCode {
        ExitCode::from(status.code())
    }
}

impl ExitStatus {
    #[doc(hidden)]
    #[must_use]
    pub const fn code(self) -> u8 {
        match self {
            ExitStatus::Ok => 0,
            ExitStatus::Violated => 1,
            ExitStatus::Undecided => 3,
            // Shells report this code for a program that wrote to a closed pipe.
            ExitStatus::OutputClosed => 141,
        }
    }
}

/// The input is invalid. The text says why, and what to do.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct UsageError(String);

impl UsageError {
    /// An error without a position in a file.
    pub fn new(text: impl Into<String>) -> UsageError {
        UsageError(text.into())
    }

    /// The error for a command or an option that this build leaves out.
    #[doc(hidden)]
    pub fn needs_feature(what: &str, feature: &str) -> UsageError {
        UsageError(format!("{what} is not in this build; use `cargo run --features stormglass/{feature}`"))
    }
}

impl From<Diagnostics> for UsageError {
    fn from(diagnostics: Diagnostics) -> UsageError {
        UsageError(diagnostics.to_string())
    }
}

impl fmt::Display for UsageError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.0)
    }
}

impl std::error::Error for UsageError {}
