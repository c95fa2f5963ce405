//! Links that behave like TCP connections: packets arrive in order and at most once, and never reach a later boot of their receiver.
//! A loss ends the session, and the receiver learns that a new one has begun.

use serde::{Deserialize, Serialize};
use stormglass::core::sorted::SortedMap;
use stormglass::prelude::NodeId;

#[derive(Clone, Copy, Serialize, Deserialize)]
pub(crate) struct Stamp {
    boot: u64,
    number: u64,
    receiver_boot: u64,
}

#[derive(PartialEq, Eq)]
pub(crate) enum Arrival {
    InOrder,
    NewSession,
    Stale,
}

pub(crate) struct Sessions {
    /// How often this node has started before.
    boot: u64,
    peers: SortedMap<NodeId, Peer>,
}

#[derive(Default)]
struct Peer {
    boot: u64,
    sent: u64,
    /// The boot and number of the last accepted stamp.
    received: (u64, u64),
}

impl Sessions {
    pub(crate) fn new(boot: u64) -> Sessions {
        Sessions { boot, peers: SortedMap::new() }
    }

    pub(crate) fn stamp(&mut self, to: NodeId) -> Stamp {
        let peer = self.peers.entry(to).or_default();
        peer.sent += 1;
        Stamp { boot: self.boot, number: peer.sent, receiver_boot: peer.boot }
    }

    pub(crate) fn accept(&mut self, from: NodeId, stamp: Stamp) -> Arrival {
        let peer = self.peers.entry(from).or_default();
        peer.boot = peer.boot.max(stamp.boot);
        if stamp.receiver_boot != self.boot
            || stamp.boot < peer.boot
            || (stamp.boot, stamp.number) <= peer.received
        {
            return Arrival::Stale;
        }
        let previous = std::mem::replace(&mut peer.received, (stamp.boot, stamp.number));
        if previous == (stamp.boot, stamp.number - 1) { Arrival::InOrder } else { Arrival::NewSession }
    }
}
