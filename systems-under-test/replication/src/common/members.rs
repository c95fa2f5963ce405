//! The members of the cluster: the node with the lowest id is the arbiter, all others are replicas.
//!
//! A set of replicas is stored in one integer, with one bit per replica, in order of id.

use std::fmt;

use serde::{Deserialize, Serialize};
use stormglass_core::id::NodeId;

/// The members of the cluster, from the view of one node.
#[derive(Clone, Debug)]
pub(crate) struct Members {
    /// This node.
    pub(crate) me: NodeId,
    /// The node that stores the configuration. Chain replication calls it the master.
    pub(crate) arbiter: NodeId,
    /// The replicas, in ascending order of id.
    pub(crate) replicas: Vec<NodeId>,
}

/// A set of replicas.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Default, Serialize, Deserialize)]
#[serde(transparent)]
pub struct ReplicaSet(pub u64);

impl Members {
    pub(crate) fn new(me: NodeId, group: &[NodeId]) -> Members {
        let (&arbiter, replicas) = group.split_first().expect("a cluster contains its own node");
        assert!(replicas.len() <= 64, "a cluster can have at most 64 replicas, but has {}", replicas.len());
        Members { me, arbiter, replicas: replicas.to_vec() }
    }

    /// A replica's position in the list of replicas.
    pub(crate) fn rank(&self, id: NodeId) -> Option<usize> {
        self.replicas.binary_search(&id).ok()
    }

    /// All replicas.
    pub(crate) fn all(&self) -> ReplicaSet {
        (0..self.replicas.len()).fold(ReplicaSet::default(), ReplicaSet::with)
    }

    /// The set with only this replica; empty if the node is no replica.
    pub(crate) fn only(&self, id: NodeId) -> ReplicaSet {
        self.rank(id).map_or(ReplicaSet::default(), |rank| ReplicaSet::default().with(rank))
    }
}

impl ReplicaSet {
    /// The set with this replica.
    #[must_use]
    pub const fn with(self, rank: usize) -> ReplicaSet {
        ReplicaSet(self.0 | 1 << rank)
    }

    /// The replicas of both sets.
    #[must_use]
    pub const fn or(self, other: ReplicaSet) -> ReplicaSet {
        ReplicaSet(self.0 | other.0)
    }

    /// The replicas of this set that are not in the other.
    #[must_use]
    pub const fn without(self, other: ReplicaSet) -> ReplicaSet {
        ReplicaSet(self.0 & !other.0)
    }

    /// Whether the set contains the replica.
    #[must_use]
    pub const fn has(self, rank: usize) -> bool {
        self.0 >> rank & 1 == 1
    }

    /// The number of replicas in the set.
    #[must_use]
    pub const fn count(self) -> usize {
        self.0.count_ones() as usize
    }
}

impl fmt::Debug for ReplicaSet {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_set().entries((0..64).filter(|&rank| self.has(rank))).finish()
    }
}
