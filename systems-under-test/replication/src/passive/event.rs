//! Events that a node reports to monitors and timelines. Other nodes do not receive them.

use serde::Serialize;
use stormglass_core::id::NodeId;

use super::types::{Epoch, Level, Lsn, Position};
use crate::common::ReplicaSet;

/// Something that a node did.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "kebab-case")]
pub enum Event<C> {
    /// The node started with this state on its disk.
    Started {
        /// The epoch.
        epoch: Epoch,
        /// The last entry of its log. The arbiter has no log.
        last: Position,
    },
    /// The node started, but its disk is corrupt. It takes no further part.
    Unreadable,
    /// The arbiter started an epoch, and looks for a primary. The epoch is on its disk.
    Sealing {
        /// The epoch.
        epoch: Epoch,
    },
    /// The arbiter appointed a primary. The appointment is on its disk.
    Appointed {
        /// The epoch.
        epoch: Epoch,
        /// The primary.
        primary: NodeId,
        /// The replicas that had answered the seal. Entries that only other replicas have are lost.
        answered: ReplicaSet,
    },
    /// The replica answered the seal of an epoch. The epoch is on its disk.
    Sealed {
        /// The epoch.
        epoch: Epoch,
    },
    /// The replica became primary.
    BecamePrimary {
        /// The epoch.
        epoch: Epoch,
    },
    /// The replica stopped being primary.
    SteppedDown {
        /// The epoch in which it was primary.
        epoch: Epoch,
    },
    /// The replica appended entries to its log.
    Appended {
        /// The last entry.
        last: Position,
        /// A hash of the log. Equal logs have equal hashes.
        digest: u64,
        /// A hash of the resulting state.
        state: u64,
    },
    /// The replica removed the end of its log, which the primary does not have.
    Rewound {
        /// The last entry that it kept.
        kept: Position,
        /// The last entry before the removal.
        from: Position,
    },
    /// The primary acknowledged an operation to its client.
    Acknowledged {
        /// The epoch.
        epoch: Epoch,
        /// The operation's position in the log.
        lsn: Lsn,
        /// A hash of the log up to this position.
        digest: u64,
        /// The durability level.
        level: Level,
        /// The operation.
        op: C,
    },
}
