//! How many of a number of forks must fail to conclude something about all forks. These are exact one-sided binomial
//! bounds at a confidence of 95 % (Clopper and Pearson, The Use of Confidence or Fiducial Limits, Biometrika 26, 1934).
//!
//! Uses only sums and products, so that results are equal on all platforms.

/// The accepted probability of a wrong conclusion.
const ERROR: f64 = 0.05;
/// A failure is certain if less than this share of runs pass.
const PASSES: f64 = 0.05;

/// The largest number of `runs` forks that may pass to conclude that more than 95 of 100 fail; `None` if `runs` is too
/// small.
pub(crate) fn certain(runs: u64) -> Option<u64> {
    // If the true share were larger, so few passing runs would be very unlikely.
    most_below(runs, PASSES)
}

/// The smallest number of `runs` forks that must pass to conclude that fewer than 95 of 100 fail.
pub(crate) fn uncertain(runs: u64) -> u64 {
    let (mut below, mut passes) = (0.0, 0);
    for chance in binomial(runs, PASSES) {
        if 1.0 - below <= ERROR {
            break;
        }
        below += chance;
        passes += 1;
    }
    passes
}

/// The largest number of `runs` forks that may fail to conclude that fewer than half fail.
pub(crate) fn open(runs: u64) -> Option<u64> {
    most_below(runs, 0.5)
}

/// The largest count among `runs` that proves that the true share is less than `share`.
fn most_below(runs: u64, share: f64) -> Option<u64> {
    let mut sum = 0.0;
    let within = binomial(runs, share).take_while(|chance| {
        sum += chance;
        sum <= ERROR
    });
    (within.count() as u64).checked_sub(1)
}

/// The probabilities of 0, 1, 2, … successes among `runs` trials, each of which succeeds with probability `share`.
fn binomial(runs: u64, share: f64) -> impl Iterator<Item = f64> {
    let none = (0..runs).fold(1.0, |product, _| product * (1.0 - share));
    (0..=runs).scan(none, move |chance, count| {
        let this = *chance;
        *chance *= (runs - count) as f64 / (count + 1) as f64 * (share / (1.0 - share));
        Some(this)
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The bounds agree with published tables.
    #[test]
    fn bounds_are_exact() {
        // If all runs fail, at least 59 are needed: 0.95⁵⁹ = 0.0485.
        assert_eq!((certain(58), certain(59), certain(64), certain(93)), (None, Some(0), Some(0), Some(1)));
        assert_eq!((uncertain(64), uncertain(256)), (7, 20));
        // As in the sign test: 24 of 64 at a one-sided level of 5 %.
        assert_eq!((open(4), open(5), open(64)), (None, Some(0), Some(24)));
        assert!(certain(1024).is_some_and(|most| (38..=40).contains(&most)));
    }

    /// No count proves both.
    #[test]
    fn certain_and_uncertain_exclude_each_other() {
        for runs in [59, 64, 100, 256, 1024] {
            assert!(certain(runs).is_some_and(|most| most < uncertain(runs)), "{runs}");
        }
    }
}
