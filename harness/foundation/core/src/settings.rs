//! Settings of systems: ranges for random values, and validation.
//!
//! # Describing settings
//!
//! Without further code, `stormglass list settings` shows the names and defaults of your settings. To add their doc comments:
//!
//! 1. Run `cargo add schemars@1`. Stormglass already depends on this crate, so no further crate is compiled.
//! 2. Derive `JsonSchema` for the type as which `[params]` is read, and for your types inside it. In a crate from `init`, this is the system itself.
//! 3. Name the type where you register the system: `linearizable_kv::<Shop>().described_by::<Settings>()`.
//!
//! To report conflicts together, combine the checks with `all_of`, and begin each message with the name of a setting in backquotes.
//! `setup!` calls the method `check`. Without that macro, call it through `#[serde(try_from)]`.
//!
//! ```
//! use serde::{Deserialize, Serialize};
//! use stormglass_core::settings::{SettingsError, all_of, nonzero_counts, require};
//! use stormglass_core::time::Duration;
//!
//! #[derive(Serialize, Deserialize)]
//! #[serde(deny_unknown_fields, rename_all = "kebab-case")]
//! struct Settings {
//!     /// How many nodes store each order.
//!     copies: u32,
//!     /// How often the primary renews its lease.
//!     heartbeat: Duration,
//!     /// How long the primary serves without a renewal.
//!     lease: Duration,
//! }
//!
//! impl Settings {
//!     fn check(&self) -> Result<(), SettingsError> {
//!         all_of(&[
//!             nonzero_counts(&[("copies", self.copies)]),
//!             require(self.lease > self.heartbeat, "`lease` must be longer than `heartbeat`"),
//!         ])
//!     }
//! }
//!
//! let wrong = Settings { copies: 0, heartbeat: Duration::from_secs(2), lease: Duration::from_secs(1) };
//! assert_eq!(wrong.check().unwrap_err().to_string().lines().count(), 2);
//! ```
//!
//! For a part with a table of its own, `in_table("raft", self.raft.check())` adds the table to the names in its errors.
//!
//! # Conflicts
//!
//! Conflicts between settings are reported together. Each is shown at the first of its settings that the scenario or one of its bases has.
//! An unknown key or an unreadable value is reported first, and alone. The systems `regions` and `programs` report one error at a time, and
//! `raft-on-volume` reports the conflicts of the volume before those of Raft.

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
