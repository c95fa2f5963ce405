//! Numbers with their units, as people read them.

use stormglass_core::figure::Unit;

/// From this many seconds, durations are written in minutes and hours.
pub const MINUTES_FROM: f64 = 120.0;

/// A rounded number with its unit: `12.5ms`, `2h 59min 12s`, `99.95 %`.
#[must_use]
pub fn with_unit(value: f64, unit: Unit) -> String {
    let (number, symbol) = match unit {
        Unit::Seconds if value != 0.0 && value.abs() < 1.0 => (format!("{:.2}", value * 1e3), "ms"),
        Unit::Seconds if value.is_finite() && value.abs() >= MINUTES_FROM => return hours_and_minutes(value),
        Unit::Seconds => (format!("{value:.3}"), "s"),
        Unit::Share => (format!("{:.*}", decimals(value), value * 100.0), " %"),
        Unit::Count => (format!("{value:.2}"), ""),
    };
    let number = number.trim_end_matches('0').trim_end_matches('.');
    format!("{}{symbol}", if number == "-0" { "0" } else { number })
}

/// An availability as its number of nines, rounded down: 99.95 % has `3.3 nines`. `None` below 90 % and for 100 %.
#[must_use]
pub fn nines(availability: f64) -> Option<String> {
    let tenths = (-10.0 * (1.0 - availability).log10() + 1e-6).floor();
    let plural = if tenths > 10.0 { "s" } else { "" };
    (10.0..120.0).contains(&tenths).then(|| format!("{} nine{plural}", tenths / 10.0))
}

/// The decimals of a percentage. Near 0 % and 100 % it needs more, or it would look like them.
fn decimals(share: f64) -> usize {
    let distance = share.abs().min((1.0 - share).abs());
    3 + [1e-4, 1e-5, 1e-6, 1e-7].into_iter().filter(|&limit| distance < limit).count()
}

fn hours_and_minutes(seconds: f64) -> String {
    let whole = seconds.abs().round() as u64;
    let parts =
        [(whole / 86_400, "d"), (whole / 3_600 % 24, "h"), (whole / 60 % 60, "min"), (whole % 60, "s")];
    let parts = parts.iter().skip_while(|(count, _)| *count == 0).take(3).filter(|(count, _)| *count > 0);
    let words: Vec<String> = parts.map(|(count, unit)| format!("{count}{unit}")).collect();
    format!("{}{}", if seconds < 0.0 { "-" } else { "" }, words.join(" "))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn long_times_have_hours_and_minutes() {
        let texts =
            [65.5, 179.7, -3_605.0, 10_752.211, 90_061.0].map(|value| with_unit(value, Unit::Seconds));
        assert_eq!(texts, ["65.5s", "3min", "-1h 5s", "2h 59min 12s", "1d 1h 1min"]);
    }

    #[test]
    fn an_availability_is_not_rounded_up_to_the_next_nine() {
        assert_eq!(with_unit(0.999_999_52, Unit::Share), "99.999952 %");
        let texts = [0.5, 0.9, 0.995, 0.999_899, 0.9999, 1.0].map(|share| nines(share).unwrap_or_default());
        assert_eq!(texts, ["", "1 nine", "2.3 nines", "3.9 nines", "4 nines", ""]);
    }
}
