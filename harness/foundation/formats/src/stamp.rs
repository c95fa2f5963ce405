//! The times of events as files have them: numbers in some unit, or dates.

use chrono::{DateTime, NaiveDateTime};
use stormglass_core::time::{Duration, Time, parse_nanos};

use crate::node::{Data, Node};
use crate::parse_error::ParseError;

/// The parts into which a unit is divided, so that decimals keep their order.
const PARTS: i128 = 1_000_000_000;

/// The time of one event.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Stamp {
    /// In [`PARTS`] of a nanosecond, or of the unit that the file does not name.
    parts: i128,
    source: Source,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Source {
    Number,
    NumberWithUnit,
    Date,
}

impl Stamp {
    /// The time in a field. `unit` is the number of nanoseconds that the name of the field stands for, as in `time_ms`.
    pub(crate) fn of(node: &Node, unit: Option<u64>) -> Result<Stamp, ParseError> {
        let number = match &node.data {
            Data::Integer(number) => number.checked_mul(PARTS),
            Data::Other(text) | Data::Text(text) => decimal(text),
            _ => None,
        };
        let stamp = match (number, unit) {
            (Some(parts), None) => Some(Stamp { parts, source: Source::Number }),
            (Some(parts), Some(unit)) => {
                parts.checked_mul(unit.into()).map(|parts| Stamp { parts, source: Source::NumberWithUnit })
            }
            (None, _) => node.word().and_then(|text| date(text).or_else(|| span(text))),
        };
        let fits = |stamp: &Stamp| (i64::MIN.into()..=u64::MAX.into()).contains(&(stamp.parts / PARTS));
        stamp
            .filter(fits)
            .ok_or_else(|| node.expected("a time: a number, or a date such as \"2026-03-02T09:15:04.120Z\""))
    }

    /// The first date in a line of a log.
    pub(crate) fn in_line(line: &str) -> Option<Stamp> {
        let is_date = |bytes: &[u8]| {
            bytes[0].is_ascii_digit() && bytes[4] == b'-' && bytes[7] == b'-' && bytes[13] == b':'
        };
        let rest = &line[line.as_bytes().windows(19).position(is_date)?..];
        let decimals = rest.get(19..)?.find(|c: char| !c.is_ascii_digit() && c != ',' && c != '.');
        date(decimals.map_or(rest, |decimals| &rest[..19 + decimals]))
    }

    /// The whole number that the file has, or the nanoseconds if the file names its unit.
    pub(crate) fn whole(self) -> Option<u64> {
        u64::try_from(self.parts / PARTS).ok()
    }
}

fn decimal(text: &str) -> Option<i128> {
    let (whole, decimals) = text.split_once('.').unwrap_or((text, ""));
    whole.parse::<i128>().ok()?;
    format!("{whole}{decimals:0<9.9}").parse().ok()
}

fn date(text: &str) -> Option<Stamp> {
    let text = text.replace(',', ".").replacen('T', " ", 1);
    let utc = DateTime::parse_from_str(&text, "%Y-%m-%d %H:%M:%S%.f%#z")
        .map(|date| date.to_utc())
        .or_else(|_| NaiveDateTime::parse_from_str(&text, "%Y-%m-%d %H:%M:%S%.f").map(|date| date.and_utc()));
    Some(Stamp { parts: i128::from(utc.ok()?.timestamp_nanos_opt()?) * PARTS, source: Source::Date })
}

fn span(text: &str) -> Option<Stamp> {
    let parts = i128::try_from(parse_nanos(text).ok()?).ok()?.checked_mul(PARTS)?;
    Some(Stamp { parts, source: Source::NumberWithUnit })
}

/// What is known about the times of a history.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Times {
    /// No event has a time.
    Absent,
    /// Some invocations or `ok` completions have no time.
    Incomplete,
    /// They are whole numbers without a unit, and were read as nanoseconds.
    AssumedNanoseconds,
    /// They have decimals but no unit. Only their order can be trusted.
    UnknownUnit,
    /// The file or the caller names their unit.
    KnownUnit,
}

/// Converts the stamps of one file into times of a history.
pub(crate) struct Clock {
    /// The nanoseconds of a number without a unit, if the caller knows them.
    unit: Option<Duration>,
    earliest: Option<i128>,
    latest: i128,
    has_dates: bool,
    has_bare_numbers: bool,
    has_bare_decimals: bool,
}

impl Clock {
    pub(crate) const fn new(unit: Option<Duration>) -> Clock {
        Clock {
            unit,
            earliest: None,
            latest: 0,
            has_dates: false,
            has_bare_numbers: false,
            has_bare_decimals: false,
        }
    }

    /// Records a stamp, and returns a number by which it can be compared with the others.
    pub(crate) fn add(&mut self, stamp: Stamp) -> i128 {
        let is_bare = stamp.source == Source::Number;
        let unit = self.unit.filter(|_| is_bare).map_or(1, Duration::as_nanos);
        let parts = stamp.parts.saturating_mul(unit.into());
        self.has_dates |= stamp.source == Source::Date;
        self.has_bare_numbers |= is_bare;
        self.has_bare_decimals |= is_bare && self.unit.is_none() && parts % PARTS != 0;
        self.earliest = Some(self.earliest.map_or(parts, |earliest| earliest.min(parts)));
        self.latest = self.latest.max(parts);
        parts
    }

    /// What is known about the times, if every event that needs one has one.
    pub(crate) const fn times(&self) -> Times {
        match self.earliest {
            None => Times::Absent,
            Some(_) if self.has_bare_decimals => Times::UnknownUnit,
            Some(_) if self.has_bare_numbers && self.unit.is_none() => Times::AssumedNanoseconds,
            Some(_) => Times::KnownUnit,
        }
    }

    /// Why the unit of the caller does not fit the file, if it does not.
    pub(crate) fn misfit(&self) -> Option<String> {
        let unit = self.unit?;
        if !self.has_bare_numbers {
            return Some(format!("the unit {unit}, but no time that is a number without a unit"));
        }
        let is_too_late = self.latest / PARTS > u64::MAX.into();
        is_too_late.then(|| format!("times of more than 584 years in units of {unit}"))
    }

    /// The time of a number from [`Clock::add`]. Dates and negative times count from the earliest one.
    pub(crate) fn time(&self, parts: i128) -> Time {
        let origin = self.earliest.filter(|&earliest| self.has_dates || earliest < 0).unwrap_or_default();
        Time::ZERO + self.duration(parts.saturating_sub(origin))
    }

    /// The duration of a difference of two numbers from [`Clock::add`]. Decimals are seconds, or the largest unit that fits.
    pub(crate) fn duration(&self, parts: i128) -> Duration {
        let fits = |divisor: &i128| self.has_bare_decimals && self.latest / divisor <= u64::MAX.into();
        let divisor = [1, 1_000, 1_000_000].into_iter().find(fits).unwrap_or(PARTS);
        Duration::from_nanos(u64::try_from(parts.max(0) / divisor).unwrap_or(u64::MAX))
    }
}
