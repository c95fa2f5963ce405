//! Ranges of seeds: which are finished, and what is missing between them.

use std::cmp::Reverse;
use std::ops::Range;

/// The ranges in order, each seed in one of them. Ranges come from halving, so two of them are either disjoint, or one contains the
/// other: then the larger one counts.
pub(crate) fn disjoint(mut ranges: Vec<Range<u64>>) -> Vec<Range<u64>> {
    ranges.sort_unstable_by_key(|range| (range.start, Reverse(range.end)));
    let mut end = 0;
    ranges.retain(|range| {
        let counts = range.start >= end;
        if counts {
            end = range.end;
        }
        counts
    });
    ranges
}

/// The parts of `whole` that are in none of these [`disjoint`] ranges.
pub(crate) fn gaps(whole: &Range<u64>, finished: &[Range<u64>]) -> Vec<Range<u64>> {
    let first = finished.partition_point(|range| range.end <= whole.start);
    let inside = finished[first..].iter().take_while(|range| range.start < whole.end);
    let mut gaps = Vec::new();
    let mut start = whole.start;
    for range in inside {
        gaps.push(start..range.start);
        start = range.end;
    }
    gaps.push(start..whole.end);
    gaps.retain(|gap| !gap.is_empty());
    gaps
}

/// Both halves of a range; `None` if it is a single seed.
pub(crate) fn halves(range: &Range<u64>) -> Option<[Range<u64>; 2]> {
    let middle = range.start + (range.end - range.start) / 2;
    (middle > range.start).then_some([range.start..middle, middle..range.end])
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Results of halves, of the whole, and of both count every seed once.
    #[test]
    fn every_seed_counts_once() {
        assert_eq!(disjoint(vec![5..10, 0..5, 0..10, 10..20, 12..15]), [0..10, 10..20]);
        assert_eq!(disjoint(vec![5..10, 0..5]), [0..5, 5..10]);
    }

    #[test]
    fn gaps_are_what_no_range_contains() {
        let finished = [0..10, 12..15, 20..30];
        assert_eq!(gaps(&(0..40), &finished), [10..12, 15..20, 30..40]);
        assert_eq!(gaps(&(10..20), &finished), [10..12, 15..20]);
        assert_eq!(gaps(&(12..15), &finished), []);
        assert_eq!(gaps(&(15..20), &finished), [15..20]);
        assert_eq!(gaps(&(u64::MAX - 3..u64::MAX), &[]), [u64::MAX - 3..u64::MAX]);
    }

    /// Halving ends at single seeds, whichever half is taken.
    #[test]
    fn halving_ends_at_one_seed() {
        for side in [0, 1] {
            let mut range = 100..1100;
            while let Some(both) = halves(&range) {
                assert_eq!(
                    (both[0].start, both[0].end, both[1].end),
                    (range.start, both[1].start, range.end)
                );
                range = both[side].clone();
            }
            assert_eq!(range.end - range.start, 1);
        }
    }
}
