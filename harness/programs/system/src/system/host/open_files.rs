//! How many files and connections a node keeps open, over time.

use stormglass_core::time::{Duration, Time};

const PERIOD: Duration = Duration::from_secs(5);
/// Pools and caches fill up sooner, or grow by less.
const LEAST_PERIODS: usize = 6;
const LEAST_GROWTH: usize = 16;

/// The smallest number in each period in which the node has made a step.
#[derive(Clone, Default)]
pub(crate) struct OpenFiles(Vec<(Time, usize)>);

impl OpenFiles {
    pub(crate) fn note(&mut self, now: Time, count: usize) {
        match self.0.last_mut() {
            Some((began, least)) if now.since(*began) < PERIOD => *least = count.min(*least),
            _ => self.0.push((now, count)),
        }
    }

    /// The first and the last number, if it has risen in each period. The last period is not complete, and does not count.
    pub(crate) fn leak(&self) -> Option<(usize, usize)> {
        let (_, whole) = self.0.split_last()?;
        let (first, last) = (whole.first()?.1, whole.last()?.1);
        let rises = whole.is_sorted_by(|before, after| before.1 < after.1);
        (rises && whole.len() >= LEAST_PERIODS && last - first >= LEAST_GROWTH).then_some((first, last))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_number_that_keeps_rising_is_a_leak() {
        let leak = |count: fn(usize) -> usize| {
            let mut files = OpenFiles::default();
            (0..42).for_each(|second| {
                files.note(Time::ZERO + Duration::from_secs(second as u64), count(second));
            });
            files.leak()
        };
        assert_eq!(leak(|second| 4 + second), Some((4, 39)));
        assert_eq!(leak(|second| 4 + second.min(25) * 4), None);
        assert_eq!(leak(|second| 4 + second % 20 * 4), None);
        assert_eq!(leak(|second| 4 + second / 5), None);
    }
}
