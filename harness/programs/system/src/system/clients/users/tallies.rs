//! Follows the numbers in the answers to one request that count what users have written, such as a total or the length of a list.

use stormglass_core::sorted::SortedMap;

use super::comparing::{Fields, SAMPLES, name};

#[derive(Clone, Default)]
pub(super) struct Tallies {
    answers: usize,
    writes: Writes,
    counters: SortedMap<String, Counter>,
}

/// How many writes users have sent, and how many of them were acknowledged.
#[derive(Clone, Copy, Default)]
pub(super) struct Writes {
    pub(super) sent: u64,
    pub(super) acknowledged: u64,
}

#[derive(Clone, Copy)]
struct Counter {
    first: u64,
    last: u64,
    /// Its value after its last fall, and how many writes were acknowledged by then.
    low: Option<(u64, u64)>,
    /// The writes before its first answer.
    before: Writes,
    has_jumped: bool,
}

impl Tallies {
    pub(super) fn observe(&mut self, body: &[u8], writes: Writes) {
        if self.answers > 0 && self.counters.is_empty() {
            return;
        }
        let fields = Fields::of(body);
        let counts = SortedMap::from_iter(fields.counts());
        if self.answers == 0 {
            let counter =
                |first| Counter { first, last: first, low: None, before: writes, has_jumped: false };
            self.counters =
                counts.iter().map(|(&pointer, &count)| (pointer.clone(), counter(count))).collect();
        }
        let (is_learning, previous) = ((1..SAMPLES).contains(&self.answers), self.writes);
        self.counters.retain(|pointer, counter| {
            let count = counts.get(&pointer).copied().unwrap_or(counter.last);
            let last = std::mem::replace(&mut counter.last, count);
            counter.has_jumped |= count >= last + (writes.sent - previous.sent) + SAMPLES as u64;
            // A window or a backlog falls while all writes succeed, or stays down.
            let is_undisturbed = writes.sent - previous.sent == writes.acknowledged - previous.acknowledged;
            let falls_again = count < last && counter.low.is_some() && is_undisturbed;
            if count < last {
                counter.low = Some((count, writes.acknowledged));
            }
            let stays_down = counter
                .low
                .is_some_and(|(low, then)| count == low && writes.acknowledged >= then + SAMPLES as u64);
            let follows = count > last && count - last == writes.acknowledged - previous.acknowledged;
            (follows || !is_learning) && !falls_again && !stays_down
        });
        (self.answers, self.writes) = (self.answers + 1, writes);
    }

    /// Whether one of them has fallen, and has not caught up. Only further requests show whether it is a total at all.
    pub(super) fn lags(&self) -> bool {
        self.counters.values().any(|it| self.is_behind(it))
    }

    fn is_behind(&self, counter: &Counter) -> bool {
        counter.low.is_some()
            && counter.last < counter.first + (self.writes.acknowledged - counter.before.acknowledged)
    }

    /// What is wrong with one of them, as the end of a sentence.
    pub(super) fn doubt(&self) -> Option<String> {
        self.counters.iter().find_map(|(pointer, it)| {
            let has_risen = it.low.is_some_and(|(low, _)| it.last >= low + SAMPLES as u64);
            let is_ahead = it.last >= it.first + (self.writes.sent - it.before.sent) + SAMPLES as u64;
            let what = match () {
                () if self.is_behind(it) && has_risen => "has fallen and has not caught up",
                () if it.has_jumped && is_ahead && self.answers > SAMPLES => "has jumped beyond them",
                () => return None,
            };
            Some(format!("{} has followed the writes, and {what}", name(pointer)))
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_total_that_leaves_the_writes_is_a_doubt() {
        let is_doubt = |counts: &[u64]| {
            let mut tallies = Tallies::default();
            for (count, sent) in counts.iter().zip(1..) {
                tallies.observe(count.to_string().as_bytes(), Writes { sent, acknowledged: sent });
            }
            tallies.doubt().is_some()
        };
        assert!(is_doubt(&[5, 6, 7, 0, 1, 2, 3]) && is_doubt(&[5, 6, 7, 15, 16]));
        let (stale, capped, other) = ([5, 6, 7, 6, 9, 10, 11], [5, 6, 7, 7, 7, 7, 7], [3, 6, 9, 0, 3, 6, 9]);
        let (window, backlog) = ([1, 2, 3, 1, 4, 5, 4], [1, 2, 3, 0, 0, 0, 0]);
        assert!(![stale, capped, other, window, backlog].iter().any(|it| is_doubt(it)));
    }
}
