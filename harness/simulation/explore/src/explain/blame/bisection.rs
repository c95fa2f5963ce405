//! Finds the first moment from which on a failure is certain, by bisection. Assumes that it stays certain from then on.

/// The result of the bisection.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Bisection {
    /// It is certain from this index on.
    At(usize),
    /// It is never certain.
    Never,
    /// The effort was spent. It is not certain before the first index. If it ever becomes certain, then at the second
    /// index or earlier.
    Between(usize, usize),
}

/// Returns the first of `count` indices from which on it is certain. `certain` returns `None` if the effort is spent.
pub(crate) fn first_certain(count: usize, mut certain: impl FnMut(usize) -> Option<bool>) -> Bisection {
    let (mut low, mut high) = (0, count);
    // Test the last index first: if it is not certain there, it never is.
    let mut index = match count.checked_sub(1) {
        Some(last) => last,
        None => return Bisection::Never,
    };
    loop {
        match certain(index) {
            None => return Bisection::Between(low, high.min(count - 1)),
            Some(true) => high = index,
            Some(false) => low = index + 1,
        }
        match (low == high, high == count) {
            (true, true) => return Bisection::Never,
            (true, false) => return Bisection::At(high),
            (false, _) => index = low + (high - low) / 2,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Every first index is found in a few steps.
    #[test]
    fn the_first_certain_index_is_found() {
        for first in [0, 1, 37, 98, 99, 100] {
            let mut calls = 0;
            let found = first_certain(100, |index| {
                calls += 1;
                Some(index >= first)
            });
            assert_eq!(found, if first == 100 { Bisection::Never } else { Bisection::At(first) });
            assert!(calls <= 8, "{first}: {calls}");
        }
        assert_eq!(first_certain(0, |_| Some(true)), Bisection::Never);
    }

    /// Once the effort is spent, the search returns what it knows.
    #[test]
    fn a_search_that_ends_early_returns_a_range() {
        for (allowed, found) in [(0, (0, 99)), (1, (0, 99)), (2, (50, 99)), (3, (50, 74))] {
            let mut calls = 0;
            let search = first_certain(100, |index| {
                calls += 1;
                (calls <= allowed).then_some(index >= 60)
            });
            assert_eq!(search, Bisection::Between(found.0, found.1), "{allowed}");
        }
    }
}
