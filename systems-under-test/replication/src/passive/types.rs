//! The basic types of passive replication: durability levels and acknowledgements.

use std::fmt;

use serde::{Deserialize, Serialize};
use stormglass_core::op::kv::KvRet;

/// A log sequence number: the position of an entry in the log. The first entry has 1; 0 means "before the first entry".
pub use stormglass_kit::Index as Lsn;
pub use stormglass_kit::{Command, Sequence};

pub use crate::common::{Entry, Epoch, Position};

/// The durability that an acknowledgement guarantees. Everything that the operation has seen is at least as durable.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Level {
    /// On the primary's disk. A promotion can lose it if the primary does not take part.
    Primary,
    /// On the disks of the primary and this number of backups. No promotion loses it.
    Backups(u8),
    /// On the disks of all replicas in the in-sync set. No promotion loses it.
    InSync,
}

/// The result of an operation, and its durability.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Acknowledged<A = KvRet> {
    /// The result.
    pub ret: A,
    /// The durability level.
    pub level: Level,
}

impl fmt::Display for Level {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Level::Primary => f.write_str("on the primary"),
            Level::Backups(1) => f.write_str("on the primary and a backup"),
            Level::Backups(count) => write!(f, "on the primary and {count} backups"),
            Level::InSync => f.write_str("on all in sync"),
        }
    }
}

impl<A: fmt::Display> fmt::Display for Acknowledged<A> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.ret.to_string().as_str() {
            "" => write!(f, "[{}]", self.level),
            ret => write!(f, "{ret} [{}]", self.level),
        }
    }
}
