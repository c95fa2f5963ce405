//! Messages and timers.

use std::fmt;

use serde::{Deserialize, Serialize};
use stormglass_consensus::raft::{self, Raft};
use stormglass_core::id::NodeId;
use stormglass_core::op::kv::{KvOp, KvRet};
use stormglass_core::time::Time;
use stormglass_kit::Part;
use stormglass_state_machines::Directory;

pub use stormglass_state_machines::Epoch;

/// The incarnation of a replica: its monotonic clock when it started.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Boot(pub u64);

/// What a replica reports about itself.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Status {
    /// Its incarnation.
    pub boot: Boot,
    /// The epoch in which it serves as the primary, if it does.
    pub serves: Option<Epoch>,
}

/// What an observer knows about a replica.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Opinion {
    /// The replica.
    pub replica: NodeId,
    /// Whether a heartbeat arrived within the detection time.
    pub alive: bool,
    /// Its last reported status; `None` before the first heartbeat.
    pub status: Option<Status>,
}

/// A key's new value.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Write {
    /// The key.
    pub key: u64,
    /// The value.
    pub value: u64,
}

/// Identifies a store, and the content of the resource after it. A later epoch counts more than a greater number.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Version {
    /// The epoch of the primary.
    pub epoch: Epoch,
    /// The number of the store in this epoch, from 1.
    pub number: u64,
}

impl fmt::Display for Version {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "store {} of epoch {}", self.number, self.epoch)
    }
}

/// A new version of the resource.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Store {
    /// The version.
    pub version: Version,
    /// The incarnation of the primary.
    pub boot: Boot,
    /// Whether the writes replace the content. Otherwise they change the previous version.
    pub replaces: bool,
    /// The writes.
    pub writes: Vec<Write>,
}

/// A message between nodes, or between a client and a node.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub enum Message {
    /// A message of the replicated directory.
    Directory(<Raft<Directory> as Part>::Message),
    /// A replica is alive (push).
    Heartbeat {
        /// The status of the replica.
        status: Status,
    },
    /// An observer asks a replica for a heartbeat (pull).
    Probe,
    /// The leading controller asks the observers for reports.
    Poll {
        /// The time on the controller's clock.
        at: Time,
    },
    /// An observer reports to the controller. The repeated poll time tells the controller how old the report can be.
    Report {
        /// The time in the poll.
        polled: Time,
        /// One opinion for each replica.
        opinions: Vec<Opinion>,
    },
    /// The controller makes a replica primary.
    Promote {
        /// The epoch of the new primary.
        epoch: Epoch,
    },
    /// A replica mounts the resource, to become its only writer.
    Mount {
        /// The epoch.
        epoch: Epoch,
        /// The incarnation of the replica.
        boot: Boot,
    },
    /// The reply to `Mount`: this copy of the resource belongs to the replica.
    Mounted {
        /// The epoch.
        epoch: Epoch,
        /// The incarnation of the replica.
        boot: Boot,
        /// The version of the content.
        version: Version,
        /// The value of every key that was ever written.
        content: Vec<Write>,
    },
    /// The reply to `Mount` or `Store`: rejected, because the resource belongs to a later epoch or to another
    /// incarnation.
    Fenced {
        /// The rejected epoch.
        epoch: Epoch,
    },
    /// A primary writes. Stores are applied in the order of their numbers. A store without writes only checks that the
    /// primary still owns the resource.
    Store(Store),
    /// The reply to `Store`: this version is on disk.
    Stored(Version),
    /// The reply to `Store`: the copy lacks the previous version, and needs the whole content.
    Behind {
        /// The epoch of the store.
        epoch: Epoch,
    },
    /// A client asks a controller for the primary.
    Where,
    /// The reply to `Where`.
    Route {
        /// The epoch.
        epoch: Epoch,
        /// The primary.
        primary: NodeId,
    },
    /// A client's request. Only the primary of this epoch may execute it.
    Request {
        /// The epoch.
        epoch: Epoch,
        /// The client's number of the request.
        number: u64,
        /// The operation.
        op: KvOp,
    },
    /// The reply to a request.
    Reply {
        /// The client's number of the request.
        number: u64,
        /// The result.
        ret: KvRet,
    },
    /// The reply to a request that was not executed and never will be.
    Refused {
        /// The client's number of the request.
        number: u64,
    },
}

/// The timers of nodes and clients.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Timer {
    /// A timer of the replicated directory.
    Directory(raft::Timer),
    /// The next round of heartbeats, probes, reports or decisions.
    Round,
    /// A client or a replica has received no reply, and sends its message again.
    Attempt,
    /// A client gives up on its operation.
    Deadline,
    /// Retry after a disk error.
    Disk,
}
