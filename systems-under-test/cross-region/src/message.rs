//! The messages and timers of the store.

use std::fmt;

use serde::{Deserialize, Serialize};
use stormglass_consensus::raft;
use stormglass_core::id::{ClientId, NodeId};
use stormglass_core::op::kv::KvRet;
use stormglass_core::time::Duration;
use stormglass_kit::Sequence;

use crate::transfer::Base;
use crate::{Appointment, Lineage, Record, RecordId, Region, RegionCommand, Request};

/// A message to or from a node of the store. Answers go to the sender.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub enum StoreMessage {
    /// A message inside a region.
    Raft(raft::Message<RegionCommand, u64>),
    /// An operation, from its client or from a node that relays it.
    Request(Request),
    /// The answer to a request.
    Reply {
        /// The client.
        client: ClientId,
        /// The client's number of the operation.
        sequence: Sequence,
        /// The result. After a refusal the operation may still take effect.
        result: Result<KvRet, Refusal>,
    },
    /// The order of a controller. It can be repeated, and has no effect in active–active mode.
    Appoint(Appointment),
    /// Asks for the status. Only leaders answer.
    Query,
    /// The answer to a query.
    Status(Status),
    /// Records for another region. Without records it only asks for the cursor.
    Ship(Box<Shipment>),
    /// The epoch of a region, and which records it has committed.
    Cursor(Appointment, Lineage),
    /// A region with this lineage asks for the records that it lacks: a new primary, or one that has lost its disks.
    Fetch(Appointment, Lineage),
}

/// Why a node does not answer a request.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Refusal {
    /// Another node leads this region.
    NotLeader(Option<NodeId>),
    /// Another region is primary.
    NotPrimary(Region),
    /// The region is taking over, or is too far ahead of the others.
    Unavailable,
}

/// What the leader of a region tells a controller.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Status {
    /// The region.
    pub region: Region,
    /// The latest appointment that it knows.
    pub appointment: Appointment,
    /// Whether it accepts operations.
    pub serving: bool,
    /// The number of its records.
    pub position: u64,
    /// How long this leader has had the oldest record that no majority of regions has confirmed. Zero in a standby region.
    pub lag: Duration,
}

/// Consecutive records of a stream.
#[derive(Clone, Serialize, Deserialize)]
pub struct Shipment {
    pub(crate) appointment: Appointment,
    /// The record before the first one.
    pub(crate) after: RecordId,
    pub(crate) records: Vec<Record>,
    /// What the records up to `after` have done, if they are trimmed and the receiver may lack them.
    pub(crate) base: Option<Base>,
}

impl fmt::Debug for Shipment {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} after {:?}, sent in epoch {}", self.records.len(), self.after, self.appointment.epoch)
    }
}

/// The timers of the store.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum StoreTimer {
    /// A timer of Raft.
    Raft(raft::Timer),
    /// A leader repeats what other regions have not confirmed.
    Ship,
}
