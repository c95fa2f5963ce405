//! Settings of systems: ranges for random values, and validation.
//!
//! `docs/reference/settings.md` has the rules.

use std::fmt;
use std::ops::RangeInclusive;

use crate::retry::Backoff;
use crate::time::Duration;

/// A setting that a storm draws at random for each seed.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct DrawnSetting {
    /// The name of the setting in `[params]`.
    pub name: &'static str,
    /// The possible values.
    pub range: SettingRange,
}

/// The possible values of a random setting.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum SettingRange {
    /// A duration. Short durations are as likely as long ones.
    Span(RangeInclusive<Duration>),
    /// A number. Small numbers are as likely as large ones.
    Count(RangeInclusive<u32>),
    /// On or off.
    Switch,
}

impl DrawnSetting {
    /// A duration from this range.
    #[must_use]
    pub const fn span(name: &'static str, range: RangeInclusive<Duration>) -> DrawnSetting {
        DrawnSetting { name, range: SettingRange::Span(range) }
    }

    /// A number from this range.
    #[must_use]
    pub const fn count(name: &'static str, range: RangeInclusive<u32>) -> DrawnSetting {
        DrawnSetting { name, range: SettingRange::Count(range) }
    }

    /// On or off.
    #[must_use]
    pub const fn switch(name: &'static str) -> DrawnSetting {
        DrawnSetting { name, range: SettingRange::Switch }
    }
}

impl fmt::Display for SettingRange {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            SettingRange::Span(range) => write!(f, "{} to {}", range.start(), range.end()),
            SettingRange::Count(range) => write!(f, "{} to {}", range.start(), range.end()),
            SettingRange::Switch => f.write_str("on or off"),
        }
    }
}

/// The error for settings that are invalid, alone or in combination. It has a line for each conflict.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SettingsError(String);

impl SettingsError {
    /// An error with this message. It should begin with the name of the setting in backquotes, and contain its value and the expected
    /// value. It is then shown at the first setting in backquotes that the file has.
    #[must_use]
    pub fn new(why: impl Into<String>) -> SettingsError {
        SettingsError(why.into())
    }
}

impl fmt::Display for SettingsError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.0)
    }
}

impl std::error::Error for SettingsError {}

/// Combines checks, so that the user sees all conflicts at once.
///
/// # Errors
/// If any check has failed. The error has a line for each conflict.
pub fn all_of(checks: &[Result<(), SettingsError>]) -> Result<(), SettingsError> {
    joined(checks.iter().filter_map(|check| check.as_ref().err()).map(SettingsError::to_string))
}

/// Checks one condition.
///
/// # Errors
/// If it does not hold. `why` is the message, as for [`SettingsError::new`].
pub fn require(holds: bool, why: impl fmt::Display) -> Result<(), SettingsError> {
    if holds { Ok(()) } else { Err(SettingsError(why.to_string())) }
}

/// The check of a part whose settings are in a table, such as `raft`.
///
/// # Errors
/// If the check has failed. Each name in backquotes becomes a path: `raft.pre-vote`.
pub fn in_table(table: &str, check: Result<(), SettingsError>) -> Result<(), SettingsError> {
    check.map_err(|SettingsError(text)| {
        let pieces = text.split('`').enumerate().map(|(index, piece)| match index % 2 {
            0 => piece.to_owned(),
            _ => format!("`{table}.{piece}`"),
        });
        SettingsError(pieces.collect())
    })
}

/// Checks that no duration is zero.
///
/// # Errors
/// The error names all that are zero.
pub fn nonzero_spans(spans: &[(&str, Duration)]) -> Result<(), SettingsError> {
    let zeros = spans.iter().filter(|(_, span)| span.is_zero());
    joined(zeros.map(|(name, span)| format!("`{name}` is {span}, and must be longer")))
}

/// Checks that no count is zero.
///
/// # Errors
/// The error names all that are zero.
pub fn nonzero_counts(counts: &[(&str, u32)]) -> Result<(), SettingsError> {
    let zeros = counts.iter().filter(|(_, count)| *count == 0);
    joined(zeros.map(|(name, _)| format!("`{name}` is 0, and must be at least 1")))
}

/// Checks that `retry` is a valid backoff.
///
/// # Errors
/// If it is not.
pub fn possible_retry(retry: Backoff) -> Result<(), SettingsError> {
    let table = if matches!(retry, Backoff::Exponential { .. }) { "retry.exponential" } else { "retry" };
    in_table(table, joined(retry.problem().into_iter()))
}

fn joined(conflicts: impl Iterator<Item = String>) -> Result<(), SettingsError> {
    conflicts.reduce(|all, next| all + "\n" + &next).map(SettingsError).map_or(Ok(()), Err)
}
