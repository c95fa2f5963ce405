//! When a tombstone can be purged. A fixed time is not enough: a replica, a hint or a message can be older, and bring the value back.
//!
//! Each version passes three marks, which travel with anti-entropy:
//!
//! 1. **Sealed.** After the grace period, a node accepts no more writes up to this version. It tells the others when it has no such hints.
//! 2. **Settled.** All nodes have sealed it, and this node has then merged their cells. Any cell up to this version that still arrives
//!    is a late copy, and the node ignores it.
//! 3. **Purged.** All nodes have settled it. No replica has or accepts what its tombstones have deleted.
//!
//! So tombstones stay while any node is down. The idea is that of Wuu and Bernstein, *Efficient solutions to the replicated log and
//! dictionary problems* (PODC 1984): forget only what all nodes are known to have.

use serde::{Deserialize, Serialize};
use stormglass_core::id::NodeId;
use stormglass_core::sorted::SortedMap;

/// The marks of one node.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Marks {
    /// The greatest version that it knows.
    pub(crate) clock: u64,
    pub(crate) sealed: u64,
    pub(crate) settled: u64,
}

/// The marks that the other nodes had when their cells were last merged.
#[derive(Clone, Debug)]
pub(crate) struct Horizon(SortedMap<NodeId, Marks>);

impl Horizon {
    pub(crate) fn new(peers: impl Iterator<Item = NodeId>) -> Horizon {
        Horizon(peers.map(|peer| (peer, Marks::default())).collect())
    }

    pub(crate) fn peers(&self) -> impl Iterator<Item = NodeId> {
        self.0.keys().copied()
    }

    pub(crate) fn merged(&mut self, peer: NodeId, marks: Marks) {
        self.0.insert(peer, marks);
    }

    /// The marks to which a node can advance.
    pub(crate) fn advance(&self, own: Marks) -> Marks {
        let clock = self.0.values().fold(own.clock, |clock, peer| clock.max(peer.clock));
        let sealed_by_all = self.0.values().fold(own.sealed, |sealed, peer| sealed.min(peer.sealed));
        Marks { clock, sealed: own.sealed, settled: own.settled.max(sealed_by_all) }
    }

    pub(crate) fn settled_by_all(&self, own: Marks) -> u64 {
        self.0.values().fold(own.settled, |settled, peer| settled.min(peer.settled))
    }
}
