//! The axis of a chart. Positions are percentages of its length.

use stormglass_core::figure::Unit;

use crate::figures::with_unit;

/// An axis has about this many steps.
const STEPS: f64 = 4.0;
/// The round steps of a clock, in seconds.
const CLOCK: [u32; 12] = [30, 60, 120, 300, 600, 900, 1_800, 3_600, 7_200, 21_600, 43_200, 86_400];
/// The ticks of a logarithmic axis of time from a minute, in seconds.
const MAGNITUDES: [u32; 7] = [60, 600, 3_600, 21_600, 86_400, 864_000, 8_640_000];
/// Values that differ by this factor get a logarithmic axis.
const WIDE: f64 = 20.0;

/// An axis from its first tick to its last one.
pub(super) struct Axis {
    ticks: Vec<f64>,
    unit: Unit,
    pub(super) is_logarithmic: bool,
}

impl Axis {
    /// An axis with round ticks that includes zero. Shares near 100 % would all look equal there, so their axis begins later.
    pub(super) fn around(values: &[f64], unit: Unit) -> Axis {
        let (min, max) = extremes(values);
        match unit {
            Unit::Share if min > 0.6 && min < 1.0 => Axis::linear(min, max.max(1.0), unit),
            _ if min == 0.0 && max == 0.0 => Axis::linear(0.0, 1.0, unit),
            _ => Axis::linear(min.min(0.0), max, unit),
        }
    }

    /// An axis that spreads the values: it need not include zero, and is logarithmic if they span several magnitudes.
    pub(super) fn spreading(values: &[f64], unit: Unit) -> Axis {
        let (min, max) = extremes(values);
        let mut ticks: Vec<f64> = (-9..20).map(|power| 10f64.powi(power)).collect();
        if unit == Unit::Seconds {
            ticks.retain(|&tick| tick < 60.0);
            ticks.extend(MAGNITUDES.map(f64::from));
        }
        let ends =
            ticks.iter().rposition(|&tick| tick <= min).zip(ticks.iter().position(|&tick| tick >= max));
        match ends.filter(|_| max >= WIDE * min) {
            Some((first, last)) => Axis { ticks: ticks[first..=last].to_vec(), unit, is_logarithmic: true },
            None => Axis::linear(min, max, unit),
        }
    }

    pub(super) fn begins_at_zero(&self) -> bool {
        self.ticks[0] == 0.0
    }

    /// The position and the text of each tick.
    pub(super) fn ticks(&self) -> Vec<(f64, String)> {
        self.ticks.iter().map(|&tick| (self.position(tick), with_unit(tick, self.unit))).collect()
    }

    pub(super) fn position(&self, value: f64) -> f64 {
        let (first, last) = (self.ticks[0], self.ticks[self.ticks.len() - 1]);
        let [first, value, last] =
            [first, value.clamp(first, last), last].map(|it| if self.is_logarithmic { it.ln() } else { it });
        (value - first) / (last - first) * 100.0
    }

    fn linear(low: f64, high: f64, unit: Unit) -> Axis {
        // Smaller steps would be lost when the ticks are rounded.
        let smallest = if unit == Unit::Count { -2 } else { -5 };
        let mut steps =
            (smallest..30).flat_map(|power| [1.0, 2.0, 5.0].map(|digit| digit * 10f64.powi(power)));
        let fits = |step: &f64| step * STEPS >= high - low;
        let mut step = steps.find(fits).unwrap_or(high - low);
        if unit == Unit::Seconds && step > 20.0 {
            step = CLOCK.map(f64::from).into_iter().find(fits).unwrap_or(step);
        }
        // Rounding errors must not add a step.
        let first = (low / step + 1e-6).floor() as i64;
        let last = ((high / step - 1e-6).ceil() as i64).max(first.saturating_add(1));
        Axis { ticks: (first..=last).map(|tick| tick as f64 * step).collect(), unit, is_logarithmic: false }
    }
}

fn extremes(values: &[f64]) -> (f64, f64) {
    let values = values.iter().copied().filter(|value| value.is_finite());
    (values.clone().reduce(f64::min).unwrap_or(0.0), values.fold(0.0, f64::max))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn texts(axis: &Axis) -> String {
        axis.ticks().into_iter().map(|(_, text)| text).collect::<Vec<_>>().join(", ")
    }

    #[test]
    fn an_axis_has_round_ticks_around_all_values() {
        for (values, unit, expected) in [
            ([0.012, 0.055], Unit::Seconds, "0s, 20ms, 40ms, 60ms"),
            ([65.0, 10_752.0], Unit::Seconds, "0s, 1h, 2h, 3h"),
            ([0.9975, 0.9999], Unit::Share, "99.7 %, 99.8 %, 99.9 %, 100 %"),
            ([1.0, 1.0], Unit::Share, "0 %, 50 %, 100 %"),
            ([0.0, 0.0], Unit::Count, "0, 0.5, 1"),
            ([-3.0, 9.0], Unit::Count, "-5, 0, 5, 10"),
        ] {
            assert_eq!(texts(&Axis::around(&values, unit)), expected);
        }
    }

    #[test]
    fn only_positive_values_of_several_magnitudes_get_a_logarithmic_axis() {
        assert_eq!(texts(&Axis::spreading(&[5.0, 300.0], Unit::Seconds)), "1s, 10s, 60s, 10min");
        assert_eq!(texts(&Axis::spreading(&[0.0, 300.0], Unit::Count)), "0, 100, 200, 300");
        assert_eq!(Axis::spreading(&[1.0, 100.0], Unit::Count).position(10.0).round(), 50.0);
    }
}
