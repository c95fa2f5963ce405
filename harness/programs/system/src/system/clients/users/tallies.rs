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
    /// How often it has risen by more than the writes. A clock or a count of requests keeps doing so.
    jumps: usize,
}

impl Tallies {
    pub(super) fn observe(&mut self, body: &[u8], writes: Writes) {
        if self.answers > 0 && self.counters.is_empty() {
            return;
        }
        let fields = Fields::of(body);
        let counts = SortedMap::from_iter(fields.counts());
        if self.answers == 0 {
            let counter = |first| Counter { first, last: first, low: None, before: writes, jumps: 0 };
            self.counters =
                counts.iter().map(|(&pointer, &count)| (pointer.clone(), counter(count))).collect();
        }
        let (is_learning, previous) = (self.answers == 1, self.writes);
        self.counters.retain(|pointer, counter| {
            let count = counts.get(&pointer).copied().unwrap_or(counter.last);
            let last = std::mem::replace(&mut counter.last, count);
            counter.jumps += usize::from(self.answers > 0 && count > last + (writes.sent - previous.sent));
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
            (follows || !is_learning) && !falls_again && !stays_down && counter.jumps <= 1
        });
        (self.answers, self.writes) = (self.answers + 1, writes);
    }

    /// Whether one of them has left the writes. Only further requests show whether it is a total at all.
    pub(super) fn strays(&self) -> bool {
        self.counters.values().any(|it| self.is_behind(it) || self.is_ahead(it))
    }

    fn is_behind(&self, counter: &Counter) -> bool {
        counter.low.is_some()
            && counter.last < counter.first + (self.writes.acknowledged - counter.before.acknowledged)
    }

    const fn is_ahead(&self, counter: &Counter) -> bool {
        counter.last > counter.first + (self.writes.sent - counter.before.sent) + 1
    }

    /// What is wrong with one of them, as the end of a sentence.
    pub(super) fn doubt(&self) -> Option<String> {
        self.counters.iter().find_map(|(pointer, it)| {
            let has_risen = it.low.is_some_and(|(low, _)| it.last >= low + SAMPLES as u64);

            let what = match () {
                () if self.is_behind(it) && has_risen => "has fallen and has not caught up",
                () if self.is_ahead(it) => "has jumped beyond them",
                () => return None,
            };
            let name = if pointer.is_empty() {
                "the number or the length of the list".to_owned()
            } else {
                name(pointer)
            };
            Some(format!("{name} has followed the writes, and {what}"))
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
        let (window, backlog, uptime) =
            ([1, 2, 3, 1, 4, 5, 4], [1, 2, 3, 0, 0, 0, 0], [50, 51, 52, 0, 1, 5, 9]);
        assert!(![stale, capped, other, window, backlog, uptime].iter().any(|it| is_doubt(it)));
    }
}
