//! The values of one `--vary`: a list, whose items can be ranges such as `5s..5m` or `3..9:2`.
//!
//! `docs/reference/comparing.md` has the rules.

use stormglass_core::figure::Unit;
use stormglass_core::time::Duration;
use stormglass_files::Override;

use crate::exit::UsageError;

/// The most values of one range.
const MAX_VALUES: u128 = 100;
/// A range without a step has at most about this many steps.
const STEPS: u128 = 6;
/// If the ends of a range differ by this factor, its values grow as 1, 2, 5, 10 do.
const WIDE: u128 = 20;
/// The round durations from half a minute, in seconds.
const CLOCK: [u128; 12] = [30, 60, 120, 300, 600, 1_800, 3_600, 7_200, 21_600, 43_200, 86_400, 604_800];
const BILLION: u128 = 1_000_000_000;

/// The items of the list, with each range replaced by its values.
pub(super) fn of(varied: &Override) -> Result<Vec<Override>, UsageError> {
    let mut all = Vec::new();
    for item in varied.alternatives() {
        // Other values can contain two dots too, such as paths.
        let Some((first, rest)) =
            item.value.split_once("..").and_then(|(first, rest)| Some((Number::read(first)?, rest)))
        else {
            all.push(item);
            continue;
        };
        let values = range(first, rest).map_err(|why| {
            UsageError::new(format!(
                "`--vary {item}`: {why}; write a range such as 5s..5m, or one with a step such as 3..9:2"
            ))
        })?;
        all.extend(values.into_iter().map(|value| Override { key: item.key.clone(), value }));
    }
    Ok(all)
}

/// A value as a position on an axis; `None` if it is no number.
pub(super) fn numeric(value: &Override) -> Option<(f64, Unit)> {
    let Number { billionths, form } = Number::read(&value.value)?;
    let number = billionths as f64 / 1e9;
    Some(match form {
        Form::Whole | Form::Decimal => (number, Unit::Count),
        Form::Percent => (number / 100.0, Unit::Share),
        Form::Time => (number, Unit::Seconds),
    })
}

/// A number that is not negative. Steps add up exactly.
#[derive(Clone, Copy)]
struct Number {
    billionths: u128,
    form: Form,
}

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Form {
    Whole,
    Decimal,
    Percent,
    Time,
}

impl Number {
    fn read(text: &str) -> Option<Number> {
        let text = text.trim();
        if let Ok(time) = text.parse::<Duration>() {
            return Some(Number { billionths: time.as_nanos().into(), form: Form::Time });
        }
        let (digits, form) = match text.strip_suffix('%') {
            Some(digits) => (digits.trim(), Form::Percent),
            None => (text, if text.contains('.') { Form::Decimal } else { Form::Whole }),
        };
        digits.replace('_', "").parse::<f64>().ok().filter(|&number| number < 1e18)?;
        Some(Number { billionths: stormglass_core::time::parse_nanos(&format!("{digits}s")).ok()?, form })
    }

    fn text(self) -> String {
        let (whole, rest) = (self.billionths / BILLION, self.billionths % BILLION);
        let number = self.billionths as f64 / 1e9;
        match self.form {
            Form::Whole => whole.to_string(),
            Form::Decimal if rest == 0 => format!("{whole}.0"),
            Form::Decimal => number.to_string(),
            Form::Percent => format!("{number}%"),
            Form::Time if rest > 0 || whole == 0 || whole % 60 > 0 => {
                Duration::from_nanos(self.billionths as u64).to_string()
            }
            Form::Time if whole % 3_600 > 0 => format!("{}min", whole / 60),
            Form::Time => format!("{}h", whole / 3_600),
        }
    }
}

/// The values of a range, with both ends. `rest` follows its two dots.
fn range(first: Number, rest: &str) -> Result<Vec<String>, String> {
    let mut form = first.form;
    let mut read = |text: &str| {
        let number = Number::read(text).ok_or(format!("`{text}` is not a number or a duration"))?;
        if number.form.max(Form::Decimal) != form.max(Form::Decimal) {
            return Err("only some of its numbers have a unit, or their units do not fit".to_owned());
        }
        form = form.max(number.form);
        Ok(number.billionths)
    };
    let (last, step) = rest.split_once(':').map_or((rest, None), |(last, step)| (last, Some(step)));
    let (first, last, step) = (first.billionths, read(last)?, step.map(read).transpose()?);
    let mut between = match step {
        _ if last <= first => return Err("its end must be greater than its beginning".to_owned()),
        Some(0) => return Err("its step is zero".to_owned()),
        Some(step) if (last - first).div_ceil(step) >= MAX_VALUES => {
            return Err(format!("it has more than {MAX_VALUES} values"));
        }
        Some(step) => (1..MAX_VALUES).map(|count| first + count * step).collect(),
        None => round_values(first, last, form),
    };
    between.retain(|&value| first < value && value < last);
    let all = [first].into_iter().chain(between).chain([last]);
    Ok(all.map(|billionths| Number { billionths, form }.text()).collect())
}

/// Round numbers in ascending order, which cover the range.
fn round_values(first: u128, last: u128, form: Form) -> Vec<u128> {
    let smallest = if form == Form::Whole { 9 } else { 0 };
    let mut round: Vec<u128> =
        (smallest..28).flat_map(|power| [1, 2, 5].map(|digit| digit * 10_u128.pow(power))).collect();
    if form == Form::Time {
        round.retain(|&value| value <= 10 * BILLION);
        round.extend(CLOCK.map(|seconds| seconds * BILLION));
    }
    if first > 0 && last >= WIDE * first {
        return round;
    }
    let step = round.into_iter().find(|step| step * STEPS >= last - first).unwrap_or((last - first) / STEPS);
    (first / step..=last / step).map(|count| count * step).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_range_has_its_ends_and_round_values_between_them() {
        for (value, expected) in [
            ("5s..300s", "5s 10s 30s 1min 2min 5min"),
            ("155ms..300ms", "155ms 200ms 250ms 300ms"),
            ("30m..2h:30m", "30min 1h 90min 2h"),
            ("1,3..5", "1 3 4 5"),
            ("3..8:2", "3 5 7 8"),
            ("0..0.3:0.1", "0.0 0.1 0.2 0.3"),
            ("0%..1.5%", "0% 0.5% 1% 1.5%"),
            ("../a.yml,'1..2'", "../a.yml '1..2'"),
        ] {
            let values = of(&Override { key: "k".to_owned(), value: value.to_owned() }).unwrap();
            assert_eq!(values.into_iter().map(|one| one.value).collect::<Vec<_>>().join(" "), expected);
        }
    }
}
