//! Operations, and their workload `[workload.custom]`.

use std::fmt;

use serde::{Deserialize, Serialize};
use stormglass_core::id::ClientId;
use stormglass_plan::problem::Problem;
use stormglass_plan::workload::{Operations, Schedule, Workload};

/// An operation on one key.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case", deny_unknown_fields)]
pub struct RegisterOp {
    /// The key.
    pub key: u64,
    /// What to write; `None` for a read.
    #[serde(default)]
    pub write: Option<Content>,
}

/// What a write stores. Each number is the id of its operation, so a read shows which one it has seen.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Content {
    /// A value.
    Value(u64),
    /// The mark that a delete leaves.
    Tombstone(u64),
}

/// The result of an operation.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum RegisterRet {
    /// What a read found. `None` if the key was never written, or its tombstone was purged.
    Found(Option<Content>),
    /// A write or delete succeeded.
    Written,
}

impl Content {
    pub(crate) const fn is_tombstone(self) -> bool {
        matches!(self, Content::Tombstone(_))
    }

    pub(crate) const fn number(self) -> u64 {
        let (Content::Value(number) | Content::Tombstone(number)) = self;
        number
    }
}

impl fmt::Display for Content {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}{}", if self.is_tombstone() { "tombstone " } else { "" }, self.number())
    }
}

impl fmt::Display for RegisterOp {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} {}", self.kind(), self.key)?;
        self.write.map_or(Ok(()), |content| write!(f, " ← {content}"))
    }
}

impl fmt::Display for RegisterRet {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            RegisterRet::Found(Some(content)) => write!(f, "→ {content}"),
            RegisterRet::Found(None) => f.write_str("→ nothing"),
            RegisterRet::Written => Ok(()),
        }
    }
}

/// Half of the operations are reads, 30 % are writes, and 20 % are deletes.
#[derive(Deserialize)]
#[serde(default, deny_unknown_fields)]
struct Registers {
    /// Each seed draws a number of keys up to this one.
    keys: u32,
    /// Operations per second, for all clients together.
    rate: u32,
}

impl Default for Registers {
    fn default() -> Registers {
        Registers { keys: 20, rate: 60 }
    }
}

impl Operations for RegisterOp {
    const WORKLOAD: &'static str = "custom";

    fn draw(workload: &Workload, schedule: &mut Schedule<'_, RegisterOp>) -> Result<(), Problem> {
        let Registers { keys, rate } = workload.custom()?;
        for (name, count) in [("keys", keys), ("rate", rate)] {
            if !(1..=100_000).contains(&count) {
                return Err(Problem::new(format!("workload.custom.{name}"), format!("`{name}` is {count}"))
                    .expected("from 1 to 100000"));
            }
        }
        let keys = schedule.size("keys", (1..=keys).into());
        schedule.traffic(rate, |slot, draws| {
            let write = match draws.below(10) {
                0..5 => None,
                5..8 => Some(Content::Value(slot.id)),
                _ => Some(Content::Tombstone(slot.id)),
            };
            RegisterOp { key: if slot.hot { 0 } else { draws.below(keys) }, write }
        });
        let readers = (0..schedule.clients()).cycle().map(ClientId);
        let reads: Vec<_> = readers.zip((0..keys).map(|key| RegisterOp { key, write: None })).collect();
        schedule.last(reads.into_iter());
        Ok(())
    }

    fn kind(&self) -> &'static str {
        match self.write {
            None => "read",
            Some(Content::Value(_)) => "write",
            Some(Content::Tombstone(_)) => "delete",
        }
    }

    fn key(&self) -> Option<u64> {
        Some(self.key)
    }

    fn wrote(&self, reader: &RegisterOp, returned: &str) -> bool {
        self.write.is_some()
            && reader.key == self.key
            && returned == RegisterRet::Found(self.write).to_string()
    }
}
