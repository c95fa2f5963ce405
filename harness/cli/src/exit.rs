//! How the command exits: one code for each result, and the error type for invalid input.

use std::sync::OnceLock;

pub use stormglass_console::exit::{ExitStatus, INVALID_INPUT, UsageError};

/// The former name of [`ExitStatus`].
#[deprecated(note = "use `ExitStatus`")]
pub type Ending = ExitStatus;

/// The former name of [`UsageError`].
#[deprecated(note = "use `UsageError`")]
pub type Mistake = UsageError;

/// The former name of [`INVALID_INPUT`].
#[deprecated(note = "use `INVALID_INPUT`")]
pub const MISTAKE: u8 = INVALID_INPUT;

/// The status of a simulated command. The process exits with it, although [`ExitStatus`] has only a few.
pub(crate) static PASSED_ON: OnceLock<u8> = OnceLock::new();
