//! The operations and their workload.

use std::collections::BTreeMap;
use std::fmt;
use std::num::{NonZeroU8, NonZeroU16};

use serde::{Deserialize, Serialize};
use stormglass::core::random::Draws;
use stormglass::plan::problem::Problem;
use stormglass::plan::workload::{Operations, Schedule, Workload};
use stormglass::prelude::*;

use crate::engine::Fallible;

pub(crate) type Contents = BTreeMap<u8, Value>;

/// A unique word, repeated.
#[derive(Clone, Copy, PartialEq, Hash, Serialize, Deserialize)]
pub(crate) struct Value {
    word: u32,
    times: usize,
}

impl Value {
    pub(crate) fn encode(self) -> Vec<u8> {
        self.word.to_le_bytes().repeat(self.times)
    }

    pub(crate) fn decode(bytes: &[u8]) -> Fallible<Value> {
        let value =
            bytes.first_chunk().map(|&word| Value { word: u32::from_le_bytes(word), times: bytes.len() / 4 });
        Ok(value
            .filter(|value| value.encode() == bytes)
            .ok_or("a value has bytes that were never written")?)
    }
}

impl fmt::Debug for Value {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "v{}×{}", self.word, self.times)
    }
}

#[derive(Clone, Copy, PartialEq, Hash, Serialize, Deserialize)]
pub(crate) struct Change {
    pub(crate) key: u8,
    /// `None` removes the key.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(crate) value: Option<Value>,
}

impl fmt::Debug for Change {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.value {
            Some(value) => write!(f, "{} ← {value:?}", self.key),
            None => write!(f, "remove {}", self.key),
        }
    }
}

/// The ways in which redb commits. An engine that lacks one uses the closest that it has.
#[derive(Clone, Copy, Debug, PartialEq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub(crate) enum Protocol {
    Default,
    TwoPhase,
    QuickRepair,
}

#[derive(Clone, Debug, PartialEq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub(crate) enum Operation {
    Commit {
        changes: Vec<Change>,
        protocol: Protocol,
    },
    Scan,
    Compact,
    /// Closes the engine cleanly, and opens it again.
    Reopen,
}

impl fmt::Display for Operation {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Operation::Commit { changes, protocol: Protocol::Default } => write!(f, "commit {changes:?}"),
            Operation::Commit { changes, protocol } => write!(f, "commit {changes:?} ({protocol:?})"),
            _ => f.write_str(self.kind()),
        }
    }
}

/// `[workload.custom]`.
#[derive(Deserialize)]
#[serde(rename_all = "kebab-case", deny_unknown_fields)]
struct Mix {
    /// Operations per second.
    rate: u32,
    keys: NonZeroU8,
    /// The longest value, in words of four bytes.
    max_words: NonZeroU16,
    /// Whether to compact, reopen, and use all protocols.
    #[serde(default)]
    everything: bool,
}

impl Mix {
    fn operation(&self, last_word: &mut u32, draws: &mut Draws) -> Operation {
        let protocol = match (draws.below(20), self.everything) {
            (0, _) => return Operation::Scan,
            (1, true) => return Operation::Compact,
            (2, true) => return Operation::Reopen,
            (3 | 4, true) => Protocol::TwoPhase,
            (5 | 6, true) => Protocol::QuickRepair,
            _ => Protocol::Default,
        };
        let changes = (0..draws.between(1, 3)).map(|_| {
            *last_word += 1;
            let value =
                Value { word: *last_word, times: draws.between(1, self.max_words.get().into()) as usize };
            Change {
                key: draws.below(self.keys.get().into()) as u8,
                value: (draws.below(4) > 0).then_some(value),
            }
        });
        Operation::Commit { changes: changes.collect(), protocol }
    }
}

impl Operations for Operation {
    const WORKLOAD: &'static str = "custom";

    fn draw(workload: &Workload, schedule: &mut Schedule<'_, Self>) -> Result<(), Problem> {
        let (mix, mut last_word): (Mix, _) = (workload.custom()?, 0);
        schedule.traffic(mix.rate, |_, draws| mix.operation(&mut last_word, draws));
        let last = match mix.everything {
            true => vec![Operation::Compact, Operation::Reopen, Operation::Scan],
            false => vec![Operation::Scan],
        };
        schedule.last(last.into_iter().map(|operation| (ClientId(0), operation)));
        Ok(())
    }

    fn kind(&self) -> &'static str {
        match self {
            Operation::Commit { .. } => "commit",
            Operation::Scan => "scan",
            Operation::Compact => "compact",
            Operation::Reopen => "reopen",
        }
    }
}
