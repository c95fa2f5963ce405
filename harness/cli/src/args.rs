//! Arguments that several commands share.

use std::ffi::OsStr;
use std::num::{IntErrorKind, NonZero, ParseIntError};
use std::ops::Range;
use std::str::FromStr;
use std::thread;

use clap::builder::TypedValueParser;
use clap::{Arg, Args, Command};
use stormglass_files::Override;

/// The run that a command is about: one seed of a scenario, or a saved plan.
#[derive(Debug, Args)]
pub(crate) struct RunId {
    /// The name of a scenario, or the path of a scenario file or saved plan
    pub(crate) scenario: String,
    /// The seed. Required for a scenario; a saved plan contains its seed
    #[arg(long, value_name = "SEED", allow_negative_numbers = true, value_parser = number::<u64>())]
    pub(crate) seed: Option<u64>,
    /// Change a value of the scenario, as `compare --vary` does: cluster.nodes=5
    #[arg(long, value_name = "KEY=VALUE")]
    pub(crate) set: Vec<Override>,
}

/// How many seeds run in parallel.
#[derive(Clone, Copy, Debug, Default, Args)]
pub(crate) struct Jobs {
    /// How many seeds run in parallel [default: the number of cores]
    #[arg(long, short, value_name = "N", value_parser = Grouped(clap::value_parser!(u16).range(1..=1024)))]
    jobs: Option<u16>,
}

impl Jobs {
    pub(crate) fn get(self) -> usize {
        self.jobs.map_or_else(cores, usize::from)
    }
}

/// A parser of numbers that also accepts underscores between digits: `1_000`.
#[derive(Clone)]
pub(crate) struct Grouped<P>(pub(crate) P);

impl<P: TypedValueParser> TypedValueParser for Grouped<P> {
    type Value = P::Value;

    fn parse_ref(
        &self,
        command: &Command,
        arg: Option<&Arg>,
        value: &OsStr,
    ) -> Result<P::Value, clap::Error> {
        let is_number = |text: &&str| {
            let digits = |group: &str| !group.is_empty() && group.bytes().all(|byte| byte.is_ascii_digit());
            text.trim_start_matches('-').split('_').all(digits)
        };
        let digits = value.to_str().filter(is_number).map(|text| text.replace('_', ""));
        self.0.parse_ref(command, arg, digits.as_deref().map_or(value, OsStr::new))
    }
}

/// Parses any whole number of a type, such as `1_000`.
pub(crate) fn number<N>() -> impl TypedValueParser<Value = N>
where
    N: FromStr<Err = ParseIntError> + Clone + Send + Sync + 'static,
{
    Grouped(str::parse::<N>)
}

/// The number of cores.
pub(crate) fn cores() -> usize {
    thread::available_parallelism().map_or(1, NonZero::get)
}

/// The largest seed that a range can contain.
const LAST_SEED: u64 = u64::MAX - 1;

/// Parses the seeds of a sweep: `200`, `100..300` or `100..=299`.
///
/// # Errors
/// If the text has another form, or the range is empty.
pub fn seeds(text: &str) -> Result<Range<u64>, String> {
    let number = |text: &str| {
        let digits = text.trim().replace('_', "");
        digits.parse::<u64>().map_err(|error| match error.kind() {
            IntErrorKind::PosOverflow => format!("`{text}` is too large: the largest seed is {LAST_SEED}"),
            _ => format!("`{text}` is not a number; write 200, or 100..300"),
        })
    };
    let range = match text.split_once("..") {
        Some((from, to)) => {
            let end = match to.strip_prefix('=') {
                Some(last) => {
                    let end = number(last)?.checked_add(1);
                    end.ok_or_else(|| format!("the largest seed is {LAST_SEED}"))?
                }
                None => number(to)?,
            };
            number(from)?..end
        }
        None => 0..number(text)?,
    };
    if range.is_empty() {
        return Err(format!("`{text}` contains no seed"));
    }
    Ok(range)
}

#[cfg(test)]
mod tests {
    use super::*;

    /// A single number is a count, which starts at seed 0.
    #[test]
    fn seeds_are_a_count_or_a_range() {
        assert_eq!(seeds("200"), Ok(0..200));
        assert_eq!(seeds("1_000..1_200"), Ok(1000..1200));
        assert_eq!(seeds("7..=7"), Ok(7..8));
        assert_eq!(seeds("18446744073709551614..18446744073709551615"), Ok(u64::MAX - 1..u64::MAX));
        for (text, reason) in [
            ("many", "not a number"),
            ("-1", "not a number"),
            ("5..", "not a number"),
            ("7..7", "contains no seed"),
            ("0", "contains no seed"),
            ("18446744073709551616", "too large"),
            ("0..=18446744073709551615", "the largest seed is 18446744073709551614"),
        ] {
            let error = seeds(text).unwrap_err();
            assert!(error.contains(reason), "{text}: {error}");
        }
    }
}
