//! The date at which a run begins.

use std::str::FromStr;

use serde::{Deserialize, Deserializer, de};
use stormglass_core::time::Time;
use toml::value::{Datetime, Offset};

/// Linux counts nanoseconds in 64 bits, which leaves room for clocks that jump.
const YEARS: std::ops::RangeInclusive<u16> = 1_980..=2_100;

/// A day, or a moment in it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "scenarios", derive(schemars::JsonSchema))]
#[cfg_attr(feature = "scenarios", schemars(inline))]
pub struct Date(#[cfg_attr(feature = "scenarios", schemars(with = "String"))] Time);

impl Date {
    /// The time since 1970.
    #[must_use]
    pub const fn time(self) -> Time {
        self.0
    }
}

impl FromStr for Date {
    type Err = String;

    fn from_str(text: &str) -> Result<Date, String> {
        let Ok(Datetime { date: Some(date), time, offset }) = text.parse() else {
            return Err(format!("`{text}` is not a date such as 2026-03-01 or 2026-03-01T12:00:00Z"));
        };
        if !YEARS.contains(&date.year) {
            return Err(format!("the year must be from {} to {}", YEARS.start(), YEARS.end()));
        }
        // In a year that begins with March, the leap day is last.
        let (year, month) =
            (i64::from(date.year) - i64::from(date.month < 3), (i64::from(date.month) + 9) % 12);
        let days =
            365 * year + year / 4 - year / 100 + year / 400 + (153 * month + 2) / 5 + i64::from(date.day)
                - 719_469;
        let ahead = if let Some(Offset::Custom { minutes }) = offset { i64::from(minutes) } else { 0 };
        let (minutes, seconds) = time
            .map_or((0, 0), |it| (i64::from(it.hour) * 60 + i64::from(it.minute), it.second.unwrap_or(0)));
        let seconds = ((days * 24 * 60) + minutes - ahead) * 60 + i64::from(seconds);
        Ok(Date(Time::from_nanos(seconds as u64 * 1_000_000_000)))
    }
}

impl<'de> Deserialize<'de> for Date {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Date, D::Error> {
        match toml::Value::deserialize(deserializer)? {
            toml::Value::String(text) => text.parse(),
            other => other.to_string().parse(),
        }
        .map_err(de::Error::custom)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn dates_have_the_seconds_that_the_command_date_gives_them() {
        for (text, seconds) in [
            ("2020-09-13T12:26:40Z", 1_600_000_000),
            ("2024-02-29", 1_709_164_800),
            ("2100-03-01T00:00:00+01:00", 4_107_538_800),
            ("1980-01-01", 315_532_800),
        ] {
            assert_eq!(text.parse::<Date>().unwrap().time().as_nanos(), seconds * 1_000_000_000, "{text}");
        }
        for text in ["today", "2026-02-30", "12:00:00", "1969-01-01"] {
            assert!(text.parse::<Date>().is_err(), "{text}");
        }
    }
}
