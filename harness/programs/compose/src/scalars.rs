//! The text that Compose makes of a value in `environment`. It reads numbers, truth values and dates, and writes them again as Go does.

use crate::node::{Node, Result, Value};

pub(crate) fn as_variable(node: &Node) -> Result<String> {
    let Value::Plain(text) = &node.value else { return node.text().map(str::to_owned) };
    Ok(match &text[..] {
        "True" | "TRUE" | "False" | "FALSE" => text.to_ascii_lowercase(),
        _ => date(text).or_else(|| number(text)).unwrap_or_else(|| text.clone()),
    })
}

fn number(text: &str) -> Option<String> {
    if !text.starts_with(|first: char| first.is_ascii_digit() || "+-.".contains(first))
        || text.starts_with("._")
    {
        return None;
    }
    let digits = text.replace('_', "").to_ascii_lowercase();
    let unsigned = digits.strip_prefix(['-', '+']).unwrap_or(&digits);
    let (rest, radix) = [("0x", 16), ("0o", 8), ("0b", 2), ("0", 8), ("", 10)]
        .into_iter()
        .find_map(|(prefix, radix)| Some((unsigned.strip_prefix(prefix)?, radix)))?;
    let whole = u64::from_str_radix(rest, radix).ok().filter(|_| !rest.starts_with('+'));
    match (whole, digits.starts_with('-')) {
        (Some(whole), false) => return Some(whole.to_string()),
        (Some(whole), true) if whole <= 1 << 63 => return Some(format!("{}", -i128::from(whole))),
        _ => {}
    }
    let number = digits.parse::<f64>().ok().filter(|it| it.is_finite())?;
    let scientific = format!("{number:e}");
    let (digits, power) = scientific.split_once('e')?;
    Some(match power.parse::<i32>().ok()? {
        -4..6 => number.to_string(),
        power => format!("{digits}e{power:+03}"),
    })
}

/// A day, a day with a time after a space, or a day with a time and a zone after `T`.
fn date(text: &str) -> Option<String> {
    let (day, rest) = text.split_at(text.find(['T', 't', ' ']).unwrap_or(text.len()));
    let (time, zone) = match rest.split_at_checked(1) {
        None => ("0:0:0", "Z"),
        Some((" ", time)) => (time.trim_start_matches(' '), "Z"),
        Some((_, rest)) => rest.split_at(rest.find(['Z', '+', '-'])?),
    };
    let (time, fraction) = time.split_once('.').unwrap_or((time, "0"));
    let (day, time) = (padded(day, '-')?, padded(time, ':')?);
    // TOML has the same form, with all digits.
    let parsed = format!("{day}T{time}.{fraction}{zone}").parse::<toml::value::Datetime>().ok()?;
    let fraction = format!(".{:09}", parsed.time?.nanosecond?);
    let zone = match zone {
        "Z" | "+00:00" | "-00:00" => "+0000 UTC".to_owned(),
        _ => format!("{0} {0}", zone.replace(':', "")),
    };
    Some(format!("{day} {time}{} {zone}", fraction.trim_end_matches('0').trim_end_matches('.')))
}

/// Three numbers with at least two digits each.
fn padded(text: &str, separator: char) -> Option<String> {
    let is_number = |part: &str| !part.is_empty() && part.bytes().all(|it| it.is_ascii_digit());
    match Vec::from_iter(text.splitn(3, separator))[..] {
        [a, b, c] if [a, b, c].into_iter().all(is_number) => {
            Some(format!("{a:0>2}{separator}{b:0>2}{separator}{c:0>2}"))
        }
        _ => None,
    }
}
