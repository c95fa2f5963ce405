//! Which nodes store a key (Dynamo, §4.3).

use stormglass_core::cluster::Cluster;
use stormglass_core::id::NodeId;

use crate::Settings;

/// The nodes in a circle. Each key starts at one of them, and the first N from there are its replicas.
#[derive(Clone, Debug)]
pub(crate) struct Ring {
    /// All nodes twice, so that each way around the circle is a slice.
    nodes: Vec<NodeId>,
    replicas: usize,
}

impl Ring {
    pub(crate) fn new(settings: &Settings, cluster: &Cluster) -> Ring {
        Ring { nodes: cluster.nodes().repeat(2), replicas: settings.replicas as usize }
    }

    /// All nodes, in the order in which a key prefers them.
    pub(crate) fn preference_list(&self, key: u64) -> &[NodeId] {
        let count = self.nodes.len() / 2;
        &self.nodes[(key % count as u64) as usize..][..count]
    }

    #[inline]
    pub(crate) fn replicas(&self, key: u64) -> &[NodeId] {
        &self.preference_list(key)[..self.replicas]
    }

    pub(crate) fn is_replica(&self, node: NodeId, key: u64) -> bool {
        self.replicas(key).contains(&node)
    }
}
