//! Ranges of seeds, as people write them.

use std::num::IntErrorKind;
use std::ops::Range;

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
