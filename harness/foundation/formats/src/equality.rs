//! Which values are equal: `5` and `5.0`, and maps and sets whose entries are in another order.

use std::cmp::Ordering;

use crate::node::{Data, Node};

/// The number that a word spells, in one form for all its spellings. No digit is lost, as it would be in a float.
pub(crate) fn number(word: &str) -> Option<Data> {
    if let Ok(number) = word.parse() {
        return Some(Data::Integer(number));
    }
    let (sign, digits, exponent) = decimal(word)?;
    let zeros = |count: i64| "0".repeat(count.unsigned_abs() as usize);
    let before_point = digits.len() as i64 + exponent;
    let text = match (exponent, before_point) {
        _ if digits.is_empty() => "0".to_owned(),
        (0..=40, _) => format!("{sign}{digits}{}", zeros(exponent)),
        (..0, 1..) => {
            format!("{sign}{}.{}", &digits[..before_point as usize], &digits[before_point as usize..])
        }
        (..0, -40..=0) => format!("{sign}0.{}{digits}", zeros(before_point)),
        _ => format!("{sign}{digits}e{exponent}"),
    };
    Some(text.parse().map_or(Data::Other(text), Data::Integer))
}

/// The sign, the digits without zeros around them, and the power of ten of a decimal number.
fn decimal(word: &str) -> Option<(&str, String, i64)> {
    let (sign, rest) = match word.strip_prefix('-') {
        Some(rest) => ("-", rest),
        None => ("", word.strip_prefix('+').unwrap_or(word)),
    };
    let (mantissa, exponent) = rest.split_once(['e', 'E']).unwrap_or((rest, "0"));
    let (whole, decimals) = mantissa.split_once('.').unwrap_or((mantissa, ""));
    let all = format!("{whole}{decimals}");
    if whole.is_empty() || !all.bytes().all(|byte| byte.is_ascii_digit()) {
        return None;
    }
    let digits = all.trim_end_matches('0');
    let exponent =
        i64::from(exponent.parse::<i32>().ok()?) - decimals.len() as i64 + (all.len() - digits.len()) as i64;
    Some((sign, digits.trim_start_matches('0').to_owned(), exponent))
}

/// A text that equal values share, and no others.
pub(crate) fn canonical(data: &Data) -> String {
    match data {
        Data::Sequence(elements) => {
            let elements: Vec<String> = elements.iter().map(|element| canonical(&element.data)).collect();
            format!("[{}]", elements.join(" "))
        }
        Data::Map(entries) => {
            let entry =
                |(key, value): &(Node, Node)| format!("{} {}", canonical(&key.data), canonical(&value.data));
            let mut entries: Vec<String> = entries.iter().map(entry).collect();
            entries.sort_unstable();
            format!("{{{}}}", entries.join(", "))
        }
        other => other.to_string(),
    }
}

/// A total order in which equal values are equal. Whole numbers come first.
pub(crate) fn order(one: &Data, other: &Data) -> Ordering {
    match (one, other) {
        (Data::Integer(one), Data::Integer(other)) => one.cmp(other),
        (Data::Integer(_), _) => Ordering::Less,
        (_, Data::Integer(_)) => Ordering::Greater,
        _ => canonical(one).cmp(&canonical(other)),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn all_spellings_of_a_number_are_equal() {
        for (form, spellings) in [
            ("5", &["5.0", "5e0", "0.5E1", "500e-2", "+5"][..]),
            ("0", &["-0.0", "0e99"]),
            ("-1.5", &["-1.50", "-15e-1"]),
            ("0.001", &["1e-3", "0.0010"]),
            ("9007199254740993", &["9007199254740993.0"]),
            ("1e300", &["10e299", "1.0E+300"]),
        ] {
            for spelling in spellings {
                assert_eq!(
                    number(spelling).map(|number| number.to_string()).as_deref(),
                    Some(form),
                    "{spelling}"
                );
            }
        }
        for word in ["", "-", "e5", "1e", "1.2.3", "3/4", "1e99999999999"] {
            assert_eq!(number(word), None, "{word}");
        }
    }
}
