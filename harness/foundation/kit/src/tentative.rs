//! Replies that count only if enough replicas agree on them.

use serde::{Deserialize, Serialize};
use stormglass_core::id::{Address, NodeId};
use stormglass_core::sorted::SortedMap;

use crate::values::Sequence;
use crate::votes::Votes;

/// The reply of one replica that has executed an operation before its order was final.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct TentativeReply<R> {
    /// The number of the operation.
    pub sequence: Sequence,
    /// The result on this replica.
    pub ret: R,
    /// A digest of the result, by which clients compare results.
    pub digest: u64,
    /// The view or term in which the operation was ordered.
    pub view: u64,
    /// How many replicas must send the same result in the same view to make it stable.
    pub quorum: u32,
    /// The node for the next request.
    pub leader: NodeId,
}

/// The tentative replies to a client's current operation.
#[derive(Clone, Debug, Default)]
pub struct TentativeReplies {
    sequence: Sequence,
    /// The replicas that have replied, by view and digest.
    votes: SortedMap<(u64, u64), Votes>,
}

impl TentativeReplies {
    /// Adds a reply, and returns whether its result is stable now. Replies to other operations are forgotten.
    pub fn add<R>(&mut self, from: Address, reply: &TentativeReply<R>) -> bool {
        let Address::Node(replica) = from else { return false };
        if reply.sequence != self.sequence {
            self.sequence = reply.sequence;
            self.votes.clear();
        }
        self.votes.entry((reply.view, reply.digest)).or_default().add(replica, false) >= reply.quorum as usize
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_equal_replies_of_different_replicas_count_together() {
        let first = TentativeReply {
            sequence: Sequence(1),
            ret: 7,
            digest: 7,
            view: 3,
            quorum: 2,
            leader: NodeId(1),
        };
        let stable_after = |from, second| {
            let mut replies = TentativeReplies::default();
            assert!(!replies.add(NodeId(1).into(), &first));
            replies.add(NodeId(from).into(), &second)
        };
        assert!(stable_after(2, first));
        assert!(!stable_after(1, first));
        assert!(!stable_after(2, TentativeReply { ret: 8, digest: 8, ..first }));
        assert!(!stable_after(2, TentativeReply { view: 4, ..first }));
        assert!(!stable_after(2, TentativeReply { sequence: Sequence(2), ..first }));
    }
}
