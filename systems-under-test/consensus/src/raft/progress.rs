//! What a leader knows about each follower, and what a majority of the voters has reached.

use stormglass_core::id::NodeId;
use stormglass_kit::StateMachine;

use super::bugs::RaftBug;
use super::replica::Replica;
use super::replication::Leader;
use super::snapshot::Transfer;
use super::types::Index;

/// A leader's state for one follower.
#[derive(Clone, Debug)]
pub(super) struct Peer {
    pub(super) id: NodeId,
    /// Whether the follower counts in quorums. A learner does not.
    pub(super) voter: bool,
    /// `nextIndex`: the next entry to send. It advances when entries are sent, not when they are acknowledged.
    pub(super) next_index: Index,
    /// `matchIndex`: the index up to which the follower's durable log equals the leader's.
    pub(super) match_index: Index,
    /// The index before the entries in flight. Their number is limited by `max-entries-in-flight`.
    pub(super) window_start: Index,
    /// A smaller limit of the entries in flight, after the follower has refused some. It grows with each acknowledged entry.
    pub(super) window: u64,
    /// The snapshot that the follower receives, if it needs one.
    pub(super) transfer: Transfer,
    /// The latest round that the follower has responded to.
    pub(super) round: u64,
    /// Whether the follower has responded since the last quorum check.
    pub(super) active: bool,
}

impl Peer {
    /// "nextIndex initialized to leader last log index + 1, matchIndex to 0" (Figure 2).
    pub(super) fn new(id: NodeId, last: Index) -> Peer {
        Peer {
            id,
            voter: true,
            next_index: last.next(),
            match_index: Index::ZERO,
            window_start: last,
            window: u64::MAX,
            transfer: Transfer::default(),
            round: 0,
            active: true,
        }
    }
}

impl<M: StateMachine> Replica<M> {
    /// The index up to which a majority has the log on disk, but at least the commit index.
    #[inline]
    pub(super) fn quorum_matched(&self, leader: &Leader<M>) -> Index {
        let (own, mut reached) = (self.own_match_index(), self.commit_index);
        let all_count = !M::ADMINISTERED || self.has(RaftBug::LearnerAckCounts);
        // While a majority is further, advance to the last of these servers.
        loop {
            let (mut further, mut least) = if own > reached { (1usize, own) } else { (0, Index(u64::MAX)) };
            for peer in &leader.peers {
                if (all_count || peer.voter) && peer.match_index > reached {
                    (further, least) = (further + 1, least.min(peer.match_index));
                }
            }
            match further.checked_sub(self.majority()) {
                None => return reached,
                Some(0) => return least,
                Some(_) => reached = least,
            }
        }
    }

    /// Whether a majority has confirmed that this server leads, in `round` or a later one.
    #[inline]
    pub(super) fn is_confirmed(&self, leader: &Leader<M>, round: u64) -> bool {
        if self.has(RaftBug::ReadOwnRound) {
            return true;
        }
        let all_count = !M::ADMINISTERED || self.has(RaftBug::LearnerConfirmsRead);
        let mut confirmed = usize::from(self.is_voter(self.members.me));
        for peer in &leader.peers {
            confirmed += usize::from((all_count || peer.voter) && peer.round >= round);
        }
        confirmed >= self.majority()
    }

    /// The leader's own matchIndex. The leader sends entries while it writes them to disk (dissertation §10.2.1), so only its durable
    /// entries count. None count after it has removed itself (dissertation §4.2.2).
    #[inline]
    fn own_match_index(&self) -> Index {
        if !self.is_voter(self.members.me) && !self.has(RaftBug::RemovedLeaderCountsItself) {
            return Index::ZERO;
        }
        if self.has(RaftBug::LeaderCountsVolatileSelf) {
            return self.log.last_index();
        }
        self.durable_index()
    }
}
