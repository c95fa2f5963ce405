//! Delta debugging: reduces a failing list until no single element can be removed.
//!
//! Based on ddmin (Zeller and Hildebrandt, Simplifying and Isolating Failure-Inducing Input, IEEE TSE 28(2), 2002,
//! section 3): it removes smaller and smaller parts of the list. After a successful removal it continues with the next
//! part instead of starting again. Only the smallest size is repeated, until a whole round removes nothing.

/// Minimizes a list of `count` elements. `first` receives lists of indices to keep, in order of preference, and returns
/// the position of the first list that still fails.
///
/// Returns the remaining indices in ascending order. They are the last list that `first` accepted.
pub(crate) fn minimize(
    count: usize,
    mut first: impl FnMut(&mut dyn Iterator<Item = Vec<usize>>) -> Option<usize>,
) -> Vec<usize> {
    let mut kept: Vec<usize> = (0..count).collect();
    if kept.is_empty() || first(&mut std::iter::once(Vec::new())).is_some() {
        return Vec::new();
    }
    let mut grain = count.div_ceil(2).max(1);
    loop {
        let before = kept.len();
        let mut from = 0;
        while from < kept.len() {
            let without = |start: usize| {
                let end = (start + grain).min(kept.len());
                [&kept[..start], &kept[end..]].concat()
            };
            let starts: Vec<usize> = (from..kept.len()).step_by(grain).collect();
            // The whole list has been removed before, without success.
            let mut candidates =
                starts.iter().filter(|_| grain < before || from > 0).map(|&start| without(start));
            match first(&mut candidates) {
                Some(index) => {
                    let start = starts[index];
                    kept.drain(start..(start + grain).min(kept.len()));
                    from = start;
                }
                None => break,
            }
        }
        match grain {
            1 if kept.len() == before => return kept,
            1 => {}
            _ => grain = grain.div_ceil(2).min(kept.len().max(1)),
        }
        if kept.is_empty() {
            return kept;
        }
    }
}

#[cfg(test)]
mod tests {
    use std::cell::Cell;
    use std::collections::BTreeSet;

    use proptest::prelude::*;

    use super::*;

    /// Minimizes with a predicate over the kept indices, and counts its calls.
    fn minimized(count: usize, fails: impl Fn(&[usize]) -> bool) -> (Vec<usize>, usize) {
        let calls = Cell::new(0);
        let kept = minimize(count, |candidates| {
            for (index, kept) in candidates.enumerate() {
                calls.set(calls.get() + 1);
                if fails(&kept) {
                    return Some(index);
                }
            }
            None
        });
        (kept, calls.get())
    }

    /// Two needed elements of four hundred are found in far fewer than four hundred runs.
    #[test]
    fn two_needles_in_a_haystack_are_found_quickly() {
        let (kept, calls) = minimized(412, |kept| [17, 390].iter().all(|needle| kept.contains(needle)));
        assert_eq!(kept, [17, 390]);
        assert!(calls < 60, "{calls}");
    }

    /// If no element is needed, one run is sufficient.
    #[test]
    fn a_failure_that_needs_nothing_keeps_nothing() {
        assert_eq!(minimized(1000, |_| true), (Vec::new(), 1));
        assert_eq!(minimized(0, |_| true), (Vec::new(), 0));
    }

    proptest! {
        /// If the predicate is monotone, exactly the needed elements are left.
        #[test]
        fn exactly_the_needed_elements_are_left(needed in prop::collection::btree_set(0_usize..80, 0..8), more in 0_usize..40) {
            let count = 80 + more;
            let (kept, _) = minimized(count, |kept| needed.iter().all(|one| kept.contains(one)));
            prop_assert_eq!(kept.into_iter().collect::<BTreeSet<_>>(), needed);
        }

        /// For any predicate, the result fails, is not larger, and no single element can be removed.
        #[test]
        fn the_result_fails_and_is_one_minimal(salt in any::<u64>(), count in 1_usize..40, hard in 1_u64..6) {
            let all = count;
            let fails = |kept: &[usize]| {
                let hash = kept.iter().fold(salt, |hash, &one| stormglass_core::random::mix(hash, one as u64));
                kept.len() == all || hash.is_multiple_of(hard + 1)
            };
            let (kept, _) = minimized(count, fails);
            prop_assert!(fails(&kept));
            prop_assert!(kept.len() <= count);
            for index in 0..kept.len() {
                let mut less = kept.clone();
                less.remove(index);
                prop_assert!(!fails(&less), "{:?} can do without {}", kept, kept[index]);
            }
        }
    }
}
