//! The classes of the points of a run, which the kernel lists for the systematic search.

use stormglass_core::system::Role;
use stormglass_core::time::Time;

use crate::trigger::NodeEvent;

/// In each block of a script, this many points of a class get each fault.
pub const POINTS_IN_BLOCK: usize = 8;

/// Points that differ only in their time, their ids and their replica.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Class {
    /// Equal for equal classes, also in different runs.
    pub key: u64,
    pub kind: ClassKind,
    /// The kind of the operation or message, the role, the condition, or the class of the request. It may be empty.
    pub name: String,
    /// The role of the node; `None` for a client.
    pub role: Option<Role>,
    /// Whether the last write of the node was not durable.
    pub is_unsynced: bool,
    /// How many such points the run had.
    pub count: u64,
    /// The first, the second, the fourth, the eighth, and so on. In a block, they are the first [`POINTS_IN_BLOCK`].
    pub sightings: Vec<Sighting>,
    pub block: Option<Block>,
}

/// The block of a script that contains the points of a class.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Block {
    /// The number of earlier blocks.
    pub number: u64,
    pub end: Time,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ClassKind {
    /// A trigger can wait for it.
    Event(NodeEvent),
    /// A sync ends that would write nothing if it failed.
    FragileSync,
    /// A state machine has sent a message.
    Message,
    /// A state machine has emitted an event.
    Emitted,
}

/// One point.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Sighting {
    pub at: Time,
    /// The index of the host that has done it.
    pub host: usize,
    /// The index of the other end of a message, request or answer.
    pub peer: Option<usize>,
    /// When a node last had an event of the same kind at an earlier time, and how many it takes from then to this one.
    pub previous: Time,
    pub nth: u32,
    /// The id of an acknowledged operation, or the port of a request.
    pub number: u64,
}
