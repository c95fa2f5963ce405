//! Messages, timers and events.

use std::fmt;

use serde::{Deserialize, Serialize};

use crate::Content;
use crate::horizon::Marks;

/// A content with its version. The greater cell wins: the content decides between equal versions.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Cell {
    pub(crate) version: u64,
    pub(crate) content: Content,
}

impl fmt::Debug for Cell {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} in version {}", self.content, self.version)
    }
}

/// How a cell reaches a node. Only a write brings one that no node has stored before.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Source {
    Write,
    ReadRepair,
    HandOff,
    AntiEntropy,
}

/// A message. `id` is the client's number of an operation.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub enum Message {
    /// Asks for the cell of a key.
    Get { id: u64, key: u64 },
    /// The cell, and the greatest version that the node knows of any key.
    Got { id: u64, cell: Option<Cell>, clock: u64 },
    /// Stores a cell. A node that is no replica of the key keeps it as a hint.
    Put { key: u64, cell: Cell, by: Source },
    /// This cell, or one that replaces it, is on the disk of the node.
    Ack { key: u64, cell: Cell },
    /// A hash of the cells that the sender and the receiver both replicate.
    Digest { digest: u64, marks: Marks },
    /// All these cells, if the digests differ.
    Cells { cells: Vec<(u64, Cell)>, marks: Marks },
}

/// The timers of nodes and clients.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Timer {
    /// A node retries after a disk error.
    Disk,
    /// A node sends digests and hints.
    AntiEntropy,
    /// A node seals old versions.
    Seal,
    /// A client acts on the replicas that have not answered in this operation.
    Attempt(u64),
    /// A client gives up.
    Deadline,
}

/// An event of a node.
#[derive(Clone, Debug, Serialize)]
pub enum Event {
    /// The node has a new cell in memory.
    Stored { key: u64, cell: Cell, by: Source, replaced: Option<Cell> },
    /// The node has sent an acknowledgement.
    Acknowledged { key: u64, cell: Cell },
    /// The node has removed a tombstone, and this is durable.
    Purged { key: u64, cell: Cell },
    /// The journal is corrupt. The node stops for good.
    Unreadable,
}
