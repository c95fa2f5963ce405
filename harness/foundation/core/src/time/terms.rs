//! Parses spans of time as people type them: `150ms`, `5m`, `1h30m`, `1_000ms`, `2 hours`.

const SECOND: u128 = 1_000_000_000;
const DAY: u128 = 86_400 * SECOND;

/// The nanoseconds of each unit, and its names. The schema of scenario files has the same names.
const UNITS: [(u128, &[&str]); 9] = [
    (1, &["ns"]),
    (1_000, &["us", "µs", "μs"]),
    (1_000_000, &["ms"]),
    (SECOND, &["s", "sec", "secs", "second", "seconds"]),
    (60 * SECOND, &["m", "min", "mins", "minute", "minutes"]),
    (3_600 * SECOND, &["h", "hr", "hrs", "hour", "hours"]),
    (DAY, &["d", "day", "days"]),
    (7 * DAY, &["w", "week", "weeks"]),
    (365 * DAY, &["y", "year", "years"]),
];

/// The nanoseconds of a text such as `1h30m`: decimal numbers with their units, the largest unit first. It is the syntax of
/// [`Duration`](super::Duration), for types that hold longer spans.
///
/// # Errors
/// The reason why the text is not a span of time, such as "it has no unit".
pub fn parse_nanos(text: &str) -> Result<u128, String> {
    let mut rest = text.trim();
    let (mut total, mut previous) = (0_u128, None);
    loop {
        let (number, after) = split_while(rest, |c| c.is_ascii_digit() || c == '.' || c == '_');
        let (name, after) = split_while(after, |c| !c.is_ascii_digit() && !c.is_whitespace());
        if !number.trim_start_matches('.').starts_with(|c: char| c.is_ascii_digit()) {
            return Err(match previous {
                None => "it does not begin with a number".to_owned(),
                Some(_) => format!("`{rest}` follows its unit"),
            });
        }
        let unit = match UNITS.iter().find(|(_, names)| names.contains(&name)) {
            Some(&(unit, _)) => unit,
            None if name.is_empty() && previous.is_some() => return Err(format!("`{number}` has no unit")),
            None if name.is_empty() => return Err("it has no unit".to_owned()),
            None if name == "," => return Err("it has a comma, but decimals follow a point".to_owned()),
            None => return Err(format!("there is no unit `{name}`")),
        };
        if previous.is_some_and(|previous| previous <= unit) {
            return Err("its units must get smaller, as in 1h30m".to_owned());
        }
        total = total.checked_add(term(number, unit)?).ok_or(TOO_LARGE)?;
        (previous, rest) = (Some(unit), after);
        if rest.is_empty() {
            return Ok(total);
        }
    }
}

const TOO_LARGE: &str = "the number is too large";

/// The longest beginning whose characters all match, and the rest without leading spaces.
fn split_while(text: &str, matches: impl Fn(char) -> bool) -> (&str, &str) {
    let (first, rest) = text.split_at(text.find(|c| !matches(c)).unwrap_or(text.len()));
    (first, rest.trim_start())
}

/// The nanoseconds of a decimal number of this unit, rounded down.
fn term(number: &str, unit: u128) -> Result<u128, &'static str> {
    let number = number.replace('_', "");
    let (whole, decimals) = number.split_once('.').unwrap_or((&number, ""));
    if decimals.contains('.') {
        return Err("it has two decimal points");
    }
    let whole: u128 = if whole.is_empty() { 0 } else { whole.parse().map_err(|_| TOO_LARGE)? };
    let part = decimals.bytes().rev().fold(0, |part, digit| (part + u128::from(digit - b'0') * unit) / 10);
    whole.checked_mul(unit).and_then(|whole| whole.checked_add(part)).ok_or(TOO_LARGE)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn spans_are_read_as_people_type_them() {
        for (text, millis) in [
            ("5m", 300_000),
            ("5min", 300_000),
            ("1h30m", 5_400_000),
            (" 1h 30m ", 5_400_000),
            ("1m30.5s", 90_500),
            ("1d2h3m4s5ms", 93_784_005),
            ("1_000ms", 1_000),
            ("2 hours", 7_200_000),
            ("2000µs", 2),
            (".5s", 500),
            ("1w", 604_800_000),
        ] {
            assert_eq!(parse_nanos(text), Ok(millis * 1_000_000), "{text}");
        }
    }

    #[test]
    fn ambiguous_spans_are_rejected_with_the_cause() {
        for (text, why) in [
            ("1h30", "`30` has no unit"),
            ("30s1m", "must get smaller"),
            ("5m5min", "must get smaller"),
            ("5M", "no unit `M`"),
            ("1,5s", "comma"),
            ("5s ago", "`ago` follows its unit"),
            (".s", "does not begin with a number"),
            ("_1s", "does not begin with a number"),
        ] {
            let error = parse_nanos(text).unwrap_err();
            assert!(error.contains(why), "{text}: {error}");
        }
    }
}
