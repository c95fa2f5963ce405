//! The durations of Compose.

/// A duration such as `1m30s`, in microseconds.
pub(crate) fn microseconds(mut text: &str) -> Option<u64> {
    const UNITS: [(&str, f64); 9] = [
        ("ns", 1e-3),
        ("us", 1.0),
        ("µs", 1.0),
        ("ms", 1e3),
        ("s", 1e6),
        ("m", 6e7),
        ("h", 36e8),
        ("d", 864e8),
        ("w", 6048e8),
    ];
    let mut sum = (!text.is_empty()).then_some(0.0)?;
    while !text.is_empty() && text != "0" {
        let (number, rest) = text.split_at(text.find(|it: char| !it.is_ascii_digit() && it != '.')?);
        let (rest, unit) = UNITS.iter().find_map(|&(name, unit)| Some((rest.strip_prefix(name)?, unit)))?;
        (sum, text) = (sum + number.parse::<f64>().ok()? * unit, rest);
    }
    (sum < 1e15).then(|| sum.round() as u64)
}
