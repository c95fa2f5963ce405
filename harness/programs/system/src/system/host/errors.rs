//! The errors of a host, with the settings that avoid them.

use std::io;

use stormglass_linux::Failure;

use crate::system::settings::launch::Launch;

/// The error for a file of the scenario.
pub(crate) fn not_written((path, error): (String, io::Error)) -> String {
    format!("`{path}` cannot be written: {error}")
}

pub(crate) fn with_cure(failure: &Failure, launch: &Launch) -> String {
    match failure.limit {
        Some(limit) => beyond(limit, &failure.message, launch),
        None => failure.to_string(),
    }
}

pub(super) fn beyond(limit: &str, message: &str, launch: &Launch) -> String {
    with_advice(message, &format!("raise `limits.{limit}` in [{}]", launch.table))
}

/// The advice follows the first line of the message about a limit. The other lines are a stack.
pub(crate) fn with_advice(message: &str, advice: &str) -> String {
    let (what, stack) = message.split_at(message.find('\n').unwrap_or(message.len()));
    format!("{what}; to allow more, {advice}{stack}")
}
