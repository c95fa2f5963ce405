//! The members of the chain, in their order.

use std::fmt;

use serde::{Deserialize, Serialize};
use stormglass_core::id::NodeId;

use crate::common::{Epoch, Members};

/// The chain of one epoch.
#[derive(Clone, Copy, Serialize, Deserialize)]
pub struct Configuration {
    pub(super) epoch: Epoch,
    pub(super) length: u8,
    /// The rank of each member among the replicas, in four bits. The head has the lowest bits.
    pub(super) ranks: u64,
}

impl Configuration {
    pub(super) fn new(epoch: Epoch, chain: &[NodeId], members: &Members) -> Configuration {
        let replicas = members.replicas.len();
        assert!(replicas <= 16, "a chain can have at most 16 replicas, but has {replicas}");
        let ranks =
            chain.iter().filter_map(|&id| members.rank(id)).rfold(0, |ranks, rank| ranks << 4 | rank as u64);
        Configuration { epoch, length: chain.len() as u8, ranks }
    }

    /// The members, from the head to the tail.
    pub(super) fn chain(self, members: &Members) -> Vec<NodeId> {
        self.each_rank().map(|rank| members.replicas[rank]).collect()
    }

    /// The members as a set, with a bit for each node of the group. The master has the lowest bit.
    pub(super) fn places(self) -> u64 {
        self.each_rank().fold(0, |set, rank| set | 2 << rank)
    }

    fn each_rank(self) -> impl Iterator<Item = usize> {
        (0..self.length).map(move |place| (self.ranks >> (4 * place) & 15) as usize)
    }
}

impl fmt::Debug for Configuration {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "epoch {} with ranks ", self.epoch)?;
        f.debug_list().entries(self.each_rank()).finish()
    }
}
