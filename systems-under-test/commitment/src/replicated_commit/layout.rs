//! The groups of nodes, and the accounts of each shard.

use stormglass_core::cluster::Cluster;
use stormglass_core::id::NodeId;
use stormglass_kit::Group;

use super::types::Operation;
use crate::bank::ParticipantSet;

/// The nodes of the coordinator. Each also belongs to a shard.
pub(super) const COORDINATORS: Group = Group::first(3);

/// The nodes of each shard. Accounts are assigned to the shards round robin.
#[derive(Clone, Debug)]
pub(super) struct Layout(Vec<Vec<NodeId>>);

impl Layout {
    /// A cluster has at most as many shards as nodes.
    pub(super) fn new(shards: usize, cluster: &Cluster) -> Layout {
        let used = 0..shards.min(cluster.nodes().len());
        Layout(used.map(|shard| Group::shard(shard, shards).nodes(cluster).to_vec()).collect())
    }

    pub(super) fn nodes(&self, shard: usize) -> &[NodeId] {
        &self.0[shard]
    }

    pub(super) fn shard_of(&self, node: NodeId) -> usize {
        self.0.iter().position(|nodes| nodes.contains(&node)).expect("every node is in a shard")
    }

    pub(super) fn accounts_of(&self, shard: usize, accounts: u16) -> Vec<u64> {
        (shard as u64..u64::from(accounts)).step_by(self.0.len()).collect()
    }

    /// The shards that take part in an operation.
    pub(super) fn participants(&self, op: Operation) -> ParticipantSet {
        let (mut set, shards) = (ParticipantSet::default(), self.0.len());
        match op {
            Operation::Read => (0..shards).for_each(|shard| set.insert(shard)),
            Operation::Transfer { from, to, .. } => {
                set.insert(usize::from(from) % shards);
                set.insert(usize::from(to) % shards);
            }
        }
        set
    }
}
