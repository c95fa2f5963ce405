//! Generates numbers.

use serde_json::Value as Json;

use super::failure::{Attempt, Failure};
use super::schema::Schema;

/// Up to this size, a float represents each whole number.
const LARGEST_EXACT: f64 = (1_u64 << 53) as f64;

/// The allowed number that is nearest to 1. The items of an array with unique items differ by their `index`.
pub(super) fn generate(schema: &Schema<'_>, index: usize) -> Attempt<Json> {
    let is_whole = schema.kind() == Some("integer");
    let (mut low, mut high) = (f64::NEG_INFINITY, f64::INFINITY);
    for part in &schema.parts {
        let is_set = |flag: Option<bool>| flag == Some(true);
        low = part
            .minimum
            .map_or(low, |it| low.max(if is_set(part.exclusive_minimum) { it.next_up() } else { it }));
        high = part
            .maximum
            .map_or(high, |it| high.min(if is_set(part.exclusive_maximum) { it.next_down() } else { it }));
    }
    let factor = schema.parts.iter().find_map(|part| part.multiple_of).filter(|it| *it > 0.0);
    let step = factor.filter(|it| !is_whole || it.fract() == 0.0).unwrap_or(1.0);
    let (first, last) = ((low / step).ceil(), (high / step).floor());
    let number = if first <= last {
        let start = (1.0 / step).ceil().clamp(first, last);
        let offset = index as f64;
        step * if start + offset <= last { start + offset } else { (last - offset).max(first) }
    } else {
        let rounded = (low.midpoint(high) * 100.0).round() / 100.0;
        if (low..=high).contains(&rounded) { rounded } else { low.midpoint(high) }
    };
    match number {
        _ if !(low..=high).contains(&number) || !number.is_finite() || (is_whole && first > last) => {
            Err(Failure::Unsuitable("no number is within its bounds"))
        }
        _ if number.fract() == 0.0 && number.abs() <= LARGEST_EXACT => Ok((number as i64).into()),
        _ => Ok(number.into()),
    }
}
