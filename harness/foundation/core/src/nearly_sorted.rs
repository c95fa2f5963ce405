//! Sorts lists that are nearly in order, such as the completions of requests in the order in which they were due.

/// Sorts by insertion while that takes few moves, and then by the standard library.
pub fn sort_nearly_sorted<T: Copy + Ord>(items: &mut [T]) {
    let mut moves = 0;
    for next in 1..items.len() {
        let (item, mut place) = (items[next], next);
        while place > 0 && items[place - 1] > item {
            items[place] = items[place - 1];
            place -= 1;
        }
        items[place] = item;
        moves += next - place;
        if moves > 8 * items.len() {
            return items.sort_unstable();
        }
    }
}

#[cfg(test)]
mod tests {
    use crate::random::mix;

    #[test]
    fn any_disorder_is_sorted() {
        for disorder in [1, 3, 30, 3_000] {
            let mut items: Vec<u64> = (0..500).map(|index| index + mix(index, 1) % disorder).collect();
            let mut expected = items.clone();
            expected.sort_unstable();
            super::sort_nearly_sorted(&mut items);
            assert_eq!(items, expected);
        }
    }
}
