//! The regions of a store, and which of them is primary.

use std::fmt;

use serde::{Deserialize, Serialize};
use stormglass_core::id::NodeId;
use stormglass_kit::Word;

/// The index of a region in [`Regions`].
pub type Region = usize;

/// The nodes that run the store in each region.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Regions(Vec<Vec<NodeId>>);

impl Regions {
    /// Regions with these nodes, each in ascending order of id.
    ///
    /// # Panics
    /// If a region has no nodes.
    #[must_use]
    pub fn new(nodes: Vec<Vec<NodeId>>) -> Regions {
        assert!(!nodes.iter().any(Vec::is_empty), "a region has no nodes: {nodes:?}");
        Regions(nodes)
    }

    /// The number of regions.
    #[must_use]
    pub const fn count(&self) -> usize {
        self.0.len()
    }

    /// The nodes of a region.
    #[must_use]
    pub fn nodes(&self, region: Region) -> &[NodeId] {
        &self.0[region]
    }

    /// The region of a node; `None` if it does not run the store.
    #[must_use]
    pub fn of(&self, node: NodeId) -> Option<Region> {
        self.0.iter().position(|nodes| nodes.contains(&node))
    }

    /// How many regions must have a record, so that no failover loses it.
    #[must_use]
    pub const fn majority(&self) -> usize {
        self.count() / 2 + 1
    }

    /// How many regions a failover must fence, including the new primary. They overlap with every majority.
    #[must_use]
    pub const fn fencing_quorum(&self) -> usize {
        self.count() + 1 - self.majority()
    }

    /// All regions except one.
    pub fn others(&self, region: Region) -> impl Iterator<Item = Region> + use<> {
        (0..self.count()).filter(move |&other| other != region)
    }
}

stormglass_kit::numbers! {
    /// The number of an appointment. A region that has entered an epoch accepts no records from earlier ones.
    pub struct Epoch;
}

/// The decision of a controller that a region is primary.
#[derive(Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct Appointment {
    /// A greater epoch replaces a smaller one.
    pub epoch: Epoch,
    /// The region that accepts operations.
    pub primary: Region,
    /// Which regions the primary waits for.
    pub takeover: Takeover,
}

impl Appointment {
    /// The appointment with which all regions start.
    pub const FIRST: Appointment = Appointment { epoch: Epoch(1), primary: 0, takeover: Takeover::Failover };
}

impl Default for Appointment {
    fn default() -> Appointment {
        Appointment::FIRST
    }
}

impl fmt::Debug for Appointment {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "epoch {} ({} to region {})", self.epoch, self.takeover, self.primary)
    }
}

/// How a region becomes primary.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum Takeover {
    /// It fences a [quorum](Regions::fencing_quorum), and continues the latest stream of these regions.
    Failover,
    /// Like a failover, but it also waits for the old primary. So nothing is lost.
    Switchover {
        /// The old primary.
        from: Region,
    },
    /// It waits for a quorum only for `link-timeout`, and serves without a majority. Loss has no bound. Without `force-failover` this is an
    /// ordinary failover.
    Forced,
}

impl fmt::Display for Takeover {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Takeover::Failover => f.write_str("failover"),
            Takeover::Switchover { from } => write!(f, "switchover from region {from}"),
            Takeover::Forced => f.write_str("forced failover"),
        }
    }
}

impl Word for Takeover {
    fn to_word(self) -> u64 {
        match self {
            Takeover::Failover => 0,
            Takeover::Forced => 1,
            Takeover::Switchover { from } => 2 + from as u64,
        }
    }

    fn from_word(word: u64) -> Option<Takeover> {
        Some(match word {
            0 => Takeover::Failover,
            1 => Takeover::Forced,
            _ => Takeover::Switchover { from: usize::try_from(word - 2).ok()? },
        })
    }
}
