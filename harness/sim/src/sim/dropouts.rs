//! Notices a node that stops answering in time while its client still hears something: late replies, or those of another node.
//!
//! A follower may ignore requests, and a new leader takes the place of the old one. So a run counts only if fewer nodes answer at its end than before
//! the faults, and no other one has begun to.

use std::sync::{Arc, Mutex, PoisonError};

use stormglass_core::finding::{Note, Sign};
use stormglass_core::prelude::*;
use stormglass_core::sorted::{SortedMap, SortedSet};

/// A node may ignore single requests.
const FEW: usize = 3;

/// The clients and nodes for which that has happened in any run. Clones share them.
#[derive(Clone, Default)]
pub(super) struct Dropouts(Arc<Mutex<SortedSet<(ClientId, NodeId)>>>);

impl Dropouts {
    pub(super) fn forget(&self) {
        *self.0.lock().unwrap_or_else(PoisonError::into_inner) = SortedSet::new();
    }

    pub(super) fn doubts(&self) -> Vec<Note> {
        let note = |(client, node): &(ClientId, NodeId)| {
            let text = format!(
                "in some runs, {node} no longer answered {client} in time after the faults; wait for it without a timeout to see such a run fail"
            );
            Sign::Dropout.note(format!("{node} to {client}"), text)
        };
        self.0.lock().unwrap_or_else(PoisonError::into_inner).iter().map(note).collect()
    }
}

#[derive(Default)]
struct Peer {
    answered_before_faults: bool,
    /// Whether the client has given up a call even then, because it has a short timeout or races several nodes.
    was_late_before_faults: bool,
    last_answer: Option<Time>,
    /// The latest requests since then.
    unanswered: [Option<Time>; FEW],
}

/// Watches one run of one client, and judges it when the run drops it.
pub(super) struct Watch {
    all_runs: Dropouts,
    client: ClientId,
    warm_up: Time,
    within: Duration,
    /// When the client last had an input. Its rounds continue to the end of the run.
    pub(super) now: Time,
    peers: SortedMap<NodeId, Peer>,
}

impl Watch {
    pub(super) const fn new(all_runs: Dropouts, client: ClientId, warm_up: Time, within: Duration) -> Watch {
        Watch { all_runs, client, warm_up, within, now: Time::ZERO, peers: SortedMap::new() }
    }

    /// The client has given up a call.
    pub(super) fn gave_up(&mut self, node: Address) {
        self.asked(node);
        let peer = node.node().and_then(|node| self.peers.get_mut(&node));
        peer.into_iter().for_each(|it| it.was_late_before_faults |= self.now <= self.warm_up);
    }

    /// It has sent a plain message.
    pub(super) fn asked(&mut self, node: Address) {
        let Some(peer) = node.node().map(|node| self.peers.entry(node).or_default()) else { return };
        peer.unanswered.rotate_left(1);
        peer.unanswered[FEW - 1] = Some(self.now);
    }

    /// It has got a plain message, or the reply to an open call.
    pub(super) fn answered(&mut self, node: Address) {
        let Some(peer) = node.node().map(|node| self.peers.entry(node).or_default()) else { return };
        let answered_before_faults = peer.answered_before_faults || self.now <= self.warm_up;
        *peer =
            Peer { answered_before_faults, last_answer: Some(self.now), unanswered: [None; FEW], ..*peer };
    }
}

impl Drop for Watch {
    fn drop(&mut self) {
        // A run ends two fifths of the time to recover after that time.
        let (recovered, calm) = (self.now - self.within * 2 / 5, self.now - self.within);
        if self.peers.values().any(|peer| !peer.answered_before_faults && peer.last_answer >= Some(calm)) {
            return;
        }
        let is_gone = |peer: &Peer| {
            peer.answered_before_faults
                && !peer.was_late_before_faults
                && peer.last_answer < Some(calm)
                && peer.unanswered[0] >= Some(recovered)
        };
        let gone = self.peers.iter().filter(|(_, peer)| is_gone(peer)).map(|(&node, _)| (self.client, node));
        self.all_runs.0.lock().unwrap_or_else(PoisonError::into_inner).extend(gone);
    }
}
