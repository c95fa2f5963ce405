//! What real programs have done inside: the code that they have reached, and how long they were willing to wait.

use serde::{Deserialize, Serialize};

use crate::sorted::{SortedMap, SortedSet};
use crate::time::Duration;

/// Watching this has no effect on the run.
#[derive(Clone, Debug, Default)]
pub struct Inside {
    /// By what is counted, such as `functions of etcd`, and how many there are.
    pub code: SortedMap<(String, u32), Indexes>,
    /// The time limits of waits.
    pub waits: SortedSet<Duration>,
}

impl Inside {
    pub fn merge(&mut self, other: &Inside) {
        for (name, indexes) in other.code.iter() {
            self.code.entry(name.clone()).or_default().add_all(indexes);
        }
        other.waits.iter().for_each(|&wait| _ = self.waits.insert(wait));
    }
}

/// A set of small numbers. As text, it is hexadecimal words of 64 bits.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(into = "String", try_from = "String")]
pub struct Indexes(Vec<u64>);

impl Indexes {
    /// Returns whether the number is new.
    pub fn insert(&mut self, index: usize) -> bool {
        let is_new = !self.contains(index);
        self.0.resize(self.0.len().max(index / 64 + 1), 0);
        self.0[index / 64] |= 1 << (index % 64);
        is_new
    }

    #[must_use]
    pub fn contains(&self, index: usize) -> bool {
        self.0.get(index / 64).is_some_and(|word| word >> (index % 64) & 1 == 1)
    }

    #[must_use]
    pub fn count(&self) -> u32 {
        self.0.iter().map(|word| word.count_ones()).sum()
    }

    pub fn add_all(&mut self, other: &Indexes) {
        self.0.resize(self.0.len().max(other.0.len()), 0);
        self.0.iter_mut().zip(&other.0).for_each(|(own, word)| *own |= word);
    }

    /// The numbers that both have.
    #[must_use]
    pub fn common(&self, other: &Indexes) -> Indexes {
        let mut words: Vec<u64> = self.0.iter().zip(&other.0).map(|(own, word)| own & word).collect();
        while words.pop_if(|word| *word == 0).is_some() {}
        Indexes(words)
    }
}

impl From<Indexes> for String {
    fn from(indexes: Indexes) -> String {
        Vec::from_iter(indexes.0.iter().map(|word| format!("{word:x}"))).join(" ")
    }
}

impl TryFrom<String> for Indexes {
    type Error = std::num::ParseIntError;

    fn try_from(text: String) -> Result<Indexes, Self::Error> {
        text.split_whitespace()
            .map(|word| u64::from_str_radix(word, 16))
            .collect::<Result<_, _>>()
            .map(Indexes)
    }
}
