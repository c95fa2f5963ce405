//! How the command exits: one code for each result, and the error type for invalid input.

use std::sync::OnceLock;

pub use stormglass_runner::exit::{ExitStatus, INVALID_INPUT, UsageError};

/// The status of a simulated command. The process exits with it, although [`ExitStatus`] has only a few.
pub(crate) static PASSED_ON: OnceLock<u8> = OnceLock::new();
