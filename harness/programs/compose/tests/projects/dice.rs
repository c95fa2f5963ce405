//! Seeded choices.

use std::ops::Range;

use stormglass_core::random::mix;

pub(crate) struct Dice(u64, u64);

impl Dice {
    pub(crate) const fn new(seed: u64) -> Dice {
        Dice(seed, 0)
    }

    pub(crate) const fn below(&mut self, bound: usize) -> usize {
        self.1 += 1;
        (mix(self.0, self.1) % bound as u64) as usize
    }

    pub(crate) const fn one_in(&mut self, cases: usize) -> bool {
        self.below(cases) == 0
    }

    pub(crate) const fn pick<T: Copy>(&mut self, items: &[T]) -> T {
        items[self.below(items.len())]
    }

    /// A number of results in this range.
    pub(crate) fn some<T>(&mut self, counts: Range<usize>, mut one: impl FnMut(&mut Dice) -> T) -> Vec<T> {
        (0..counts.start + self.below(counts.len())).map(|_| one(self)).collect()
    }

    /// A text of a number of these pieces.
    pub(crate) fn text(&mut self, counts: Range<usize>, pieces: &[&str]) -> String {
        self.some(counts, |dice| dice.pick(pieces)).concat()
    }
}

/// The range in this variable, such as `100..200`, or else the usual one.
pub(crate) fn seeds(variable: &str, usual: Range<u64>) -> Range<u64> {
    let Ok(text) = std::env::var(variable) else { return usual };
    let (start, end) = text.split_once("..").unwrap_or(("0", &text));
    start.parse().unwrap()..end.parse().unwrap()
}
