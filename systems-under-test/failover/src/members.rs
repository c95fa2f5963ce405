//! The members of a group and their roles, assigned in order of node id.

use stormglass_core::cluster::Cluster;
use stormglass_core::id::NodeId;
use stormglass_kit::Group;

/// The nodes that replicate the directory and observe the replicas.
pub(crate) const CONTROLLERS: Group = Group::first(3);

/// The members of a group.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Members {
    pub(crate) controllers: Vec<NodeId>,
    pub(crate) replicas: Vec<NodeId>,
    /// The copies of the resource.
    pub(crate) copies: Vec<NodeId>,
}

impl Members {
    /// The fourth and the sixth node are replicas, so that five nodes can serve and six can fail over.
    pub(crate) fn of(cluster: &Cluster) -> Members {
        let controllers = CONTROLLERS.nodes(cluster).to_vec();
        let (mut replicas, mut copies) = (Vec::new(), Vec::new());
        for (place, &node) in cluster.nodes()[controllers.len()..].iter().enumerate() {
            match place {
                0 | 2 => replicas.push(node),
                _ => copies.push(node),
            }
        }
        Members { controllers, replicas, copies }
    }
}

/// How many of these nodes form a majority.
pub(crate) const fn majority(nodes: &[NodeId]) -> usize {
    nodes.len() / 2 + 1
}
