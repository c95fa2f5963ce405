//! The error with which a closure can return.

use std::fmt::{self, Debug, Display};
use std::panic::Location;

/// What a closure returns.
pub type Result<T = ()> = std::result::Result<T, Error>;

/// Any error, with the line of the `?` that has passed it on.
#[derive(Clone)]
pub struct Error {
    pub(super) text: String,
    pub(super) place: String,
}

impl<E: Debug + Display> From<E> for Error {
    /// Most errors show their cause only with `Debug`.
    #[track_caller]
    fn from(error: E) -> Error {
        let text = format!("{error:?}");
        // The backtrace of anyhow depends on the variables of the computer.
        let text = text.split("\n\nStack backtrace:").next().unwrap_or_default();
        Error { text: Vec::from_iter(text.split_whitespace()).join(" "), place: place(Location::caller()) }
    }
}

impl Debug for Error {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} at {}", self.text, self.place)
    }
}

/// `FILE:LINE`.
pub(super) fn place(location: &Location<'_>) -> String {
    stormglass_core::verdict::describe_location(location).trim_start_matches("at ").to_owned()
}
