//! Events that nodes emit, for monitors and timelines.

use serde::Serialize;
use stormglass_consensus::raft;
use stormglass_core::id::NodeId;
use stormglass_core::time::Duration;
use stormglass_kit::Index;
use stormglass_state_machines::DirectoryCommand;

use crate::message::{Boot, Epoch, Version};

/// An event of a node.
#[derive(Clone, Debug, PartialEq, Serialize)]
pub enum Event {
    /// An event of the replicated directory.
    Directory(raft::Event),
    /// A controller has executed a committed command of the directory.
    Executed {
        /// The place of the command in the log.
        index: Index,
        /// The command.
        command: DirectoryCommand,
    },
    /// An observer suspects a replica, because it has received nothing from it for the detection time.
    Suspected {
        /// The replica.
        replica: NodeId,
        /// How long the replica was silent, by the observer's clock.
        silence: Duration,
    },
    /// An observer has received a heartbeat from a suspected replica.
    Trusted {
        /// The replica.
        replica: NodeId,
    },
    /// A controller announces an appointment. A new leader announces the current one again.
    Appointed {
        /// The epoch.
        epoch: Epoch,
        /// The replica.
        primary: NodeId,
        /// The version of the directory that the controller knows.
        directory: u64,
    },
    /// The controller considers the primary dead, and chooses a replacement.
    FailingOver {
        /// The old primary.
        from: NodeId,
        /// The new primary.
        to: NodeId,
    },
    /// A replica was appointed, and starts to mount the resource.
    TakingOver {
        /// The epoch.
        epoch: Epoch,
    },
    /// A copy of the resource belongs to a replica, and this is on its disk.
    Mounted {
        /// The epoch.
        epoch: Epoch,
        /// The incarnation of the replica.
        boot: Boot,
    },
    /// A copy of the resource accepts a store.
    Accepted {
        /// The epoch.
        epoch: Epoch,
        /// The replica that sent it.
        from: NodeId,
    },
    /// A replica serves as the primary.
    Serving {
        /// The epoch.
        epoch: Epoch,
        /// The version of the content that it starts with.
        from: Version,
    },
    /// A primary answers the requests of this store.
    Acknowledged(Version),
}
