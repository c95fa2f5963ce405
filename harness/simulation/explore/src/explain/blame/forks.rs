//! Runs as many forks as a reliable conclusion needs.
//!
//! This module does not run forks itself: a callback returns how many of them pass.

use std::sync::atomic::AtomicBool;

use super::bound;
use crate::explain::shrink::Effort;

/// If the result is not conclusive, up to this many times as many forks run.
const MAX_FACTOR: u64 = 16;

/// How many forks to run, and how much work they may take.
#[derive(Clone, Copy)]
pub struct Forks<'f> {
    /// The smallest number of forks. Up to sixteen times as many run if the result is not conclusive.
    pub min: u64,
    /// How much work all forks together may take.
    pub effort: Effort,
    /// How many run at once. This changes nothing but the time it takes.
    pub jobs: usize,
    /// Set from outside to stop. What is known by then is returned.
    pub stop: &'f AtomicBool,
}

/// Counts the passing forks. The arguments are the salt before the first one, the last salt, and the count at which to
/// stop. Returns `None` if the effort is spent.
pub(crate) type Passes<'p> = &'p dyn Fn(u64, u64, u64) -> Option<u64>;

impl Forks<'_> {
    /// Returns how many forks fail, and how many ran; `None` if the effort is spent.
    pub(crate) fn count(&self, passes: Passes<'_>) -> Option<(u64, u64)> {
        Some((self.min - passes(0, self.min, u64::MAX)?, self.min))
    }

    /// Like `count`, but runs more forks until the result is conclusive.
    pub(crate) fn count_until_conclusive(&self, passes: Passes<'_>) -> Option<(u64, u64)> {
        let (mut runs, mut passed) = (self.min, passes(0, self.min, u64::MAX)?);
        while !is_conclusive(runs, passed) && runs < self.min * MAX_FACTOR {
            passed += passes(runs, runs * 4, u64::MAX)?;
            runs *= 4;
        }
        Some((runs - passed, runs))
    }

    /// Whether it is certain that forks fail; `None` if the effort is spent. Stops as soon as enough forks have passed.
    pub(crate) fn certain(&self, passes: Passes<'_>) -> Option<bool> {
        let (mut runs, mut passed) = (0, 0);
        loop {
            let next = if runs == 0 { self.min } else { runs * 4 };
            passed += passes(runs, next, bound::uncertain(next).saturating_sub(passed))?;
            runs = next;
            if is_conclusive(runs, passed) || runs >= self.min * MAX_FACTOR {
                return Some(bound::certain(runs).is_some_and(|most| passed <= most));
            }
        }
    }
}

/// Whether this result is conclusive: `passed` of `runs` forks pass.
fn is_conclusive(runs: u64, passed: u64) -> bool {
    passed >= bound::uncertain(runs) || bound::certain(runs).is_some_and(|most| passed <= most)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn forks(stop: &AtomicBool) -> Forks<'_> {
        Forks { min: 64, effort: Effort::DEFAULT, jobs: 1, stop }
    }

    /// If one of 64 forks passes, the result is not conclusive, so 256 or 1,024 run.
    #[test]
    fn more_forks_run_if_few_are_not_conclusive() {
        let stop = AtomicBool::new(false);
        let forks = forks(&stop);
        for (every, runs, certain) in
            [(u64::MAX, 64, true), (64, 256, true), (25, 1024, false), (8, 64, false)]
        {
            let passes =
                |from: u64, to: u64, max_passes: u64| Some((to / every - from / every).min(max_passes));
            let (fails, counted) = forks.count_until_conclusive(&passes).expect("the effort is not spent");
            assert_eq!(
                (counted, bound::certain(runs).is_some_and(|most| runs - fails <= most)),
                (runs, certain)
            );
            assert_eq!(forks.certain(&passes), Some(certain), "{every}");
        }
        assert_eq!(forks.count(&|_, to, _| Some(to / 4)), Some((48, 64)));
    }

    /// Forks that were not run are not counted.
    #[test]
    fn nothing_is_counted_once_the_effort_is_spent() {
        let stop = AtomicBool::new(false);
        let forks = forks(&stop);
        assert_eq!((forks.count(&|_, _, _| None), forks.certain(&|_, _, _| None)), (None, None));
    }
}
