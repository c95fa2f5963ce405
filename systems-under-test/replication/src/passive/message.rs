//! The messages between replicas and the arbiter, between the primary and its backups, and between nodes and clients.

use serde::{Deserialize, Serialize};
use stormglass_core::id::NodeId;
use stormglass_kit::{Entries, StateMachine};

use super::types::{Acknowledged, Entry, Epoch, Lsn, Position, Sequence};
use crate::common::ReplicaSet;

/// The role that a replica reports to the arbiter.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum ReplicaRole {
    /// It stores the log of the primary.
    Backup,
    /// It serves clients.
    Primary,
}

/// The configuration of the cluster, from the arbiter's disk.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Configuration {
    /// The epoch.
    pub epoch: Epoch,
    /// How often the in-sync set has changed within the epoch.
    pub version: u64,
    /// The primary of the epoch; `None` while the arbiter looks for one.
    pub primary: Option<NodeId>,
    /// The replicas that have all acknowledged entries. In synchronous mode, the next primary is one of them.
    pub in_sync: ReplicaSet,
}

/// A message for the state machine `M`.
pub(super) type MessageOf<M> = Message<<M as StateMachine>::Command, <M as StateMachine>::Answer>;

/// A message. `C` and `A` are the commands and answers of the state machine.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Message<C, A> {
    /// Replica to arbiter: a heartbeat.
    Report {
        /// The replica's epoch.
        epoch: Epoch,
        /// The replica's role.
        role: ReplicaRole,
    },
    /// Arbiter to replicas: accept nothing from primaries of earlier epochs any more, and report the end of your log.
    Seal {
        /// The new epoch.
        epoch: Epoch,
    },
    /// The response to a seal. The epoch and the whole log are on the replica's disk.
    Sealed {
        /// The epoch.
        epoch: Epoch,
        /// The last entry of the replica's log.
        last: Position,
    },
    /// Arbiter to replicas: the current configuration.
    Configured(Configuration),
    /// Primary to arbiter: a request to change the in-sync set.
    Reconfigure {
        /// The primary's epoch.
        epoch: Epoch,
        /// The version that the request replaces.
        version: u64,
        /// The new set.
        in_sync: ReplicaSet,
    },
    /// Primary to backups: entries to store. Without entries it is a heartbeat.
    Append {
        /// The primary's epoch.
        epoch: Epoch,
        /// The entry before the first of `entries`.
        previous: Position,
        /// The entries to store.
        entries: Entries<Entry<C>>,
    },
    /// The response to a successful Append: up to `matched`, the backup's log *on disk* equals the primary's log.
    Appended {
        /// The epoch.
        epoch: Epoch,
        /// The last position that is equal and durable.
        matched: Lsn,
    },
    /// The response to an Append that failed, because the logs differ before the new entries.
    Mismatched {
        /// The epoch.
        epoch: Epoch,
        /// The `previous` position of the request.
        previous: Lsn,
        /// The last position at which the logs can be equal.
        until: Lsn,
    },
    /// The response to a primary of an earlier epoch.
    Outdated {
        /// The replica's epoch.
        epoch: Epoch,
    },
    /// The request of a client.
    Request {
        /// The client's number for the operation.
        sequence: Sequence,
        /// The operation.
        op: C,
    },
    /// The primary's reply.
    Reply {
        /// The number of the operation.
        sequence: Sequence,
        /// The result and its durability level.
        answer: Acknowledged<A>,
    },
    /// The reply of a node that is not the primary.
    NotPrimary {
        /// The number of the operation.
        sequence: Sequence,
        /// The primary, if the node knows it.
        primary: Option<NodeId>,
    },
    /// A notice of the state machine, with the durability of the command that caused it.
    Notice(Acknowledged<A>),
}

/// The timers of nodes and clients.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Timer {
    /// A replica sends its report, a primary sends heartbeats, and the arbiter checks the primary.
    Heartbeat,
    /// The arbiter's timeout for answers to a seal.
    SealTimeout,
    /// A retry after a disk error.
    Disk,
    /// A client's timeout for one node.
    Attempt,
    /// A client's timeout for the whole operation.
    Deadline,
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_message_fits_a_cache_line() {
        let size = size_of::<MessageOf<stormglass_state_machines::KeyValueStore>>();
        assert!(size <= 64, "a message takes {size} bytes");
    }
}
