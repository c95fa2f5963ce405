//! What the server needs from a consensus library.

use std::any::Any;
use std::fmt;
use std::sync::Arc;

use serde::{Deserialize, Deserializer, Serialize, Serializer};
use stormglass::prelude::{Draws, NodeId, Time};

use crate::entry::{Command, Entry};
use crate::operator::Order;
use crate::store::SharedStore;
use crate::system::Settings;

/// One node of one version of a library.
pub(crate) trait Replica {
    fn tick(&mut self, now: Time, rng: &mut Draws);
    fn receive(&mut self, packet: &Packet);
    /// A new session with this peer has begun. Packets of the previous one may be lost.
    fn reconnected(&mut self, _peer: NodeId) {}
    /// Called only on a leader, unless `features.forwarding` is on.
    fn propose(&mut self, command: Command);
    fn execute(&mut self, _order: Order) {
        unreachable!("the settings refuse features for this library")
    }
    /// Makes all pending changes of the store.
    fn finish_round(&mut self, rng: &mut Draws) -> Round;
    /// The term or ballot in which this node leads.
    fn leads(&self) -> Option<u64>;
    /// How many entries are decided.
    fn decided(&self) -> usize;
    /// The decided entries after the first `skipped`.
    fn read(&self, skipped: usize) -> Vec<Entry>;
}

/// The output of a library for some inputs.
#[derive(Default)]
pub(crate) struct Round {
    /// Comes back in [`Order::Persisted`].
    pub(crate) number: u64,
    /// To send when the changes of the store are durable.
    pub(crate) packets: Vec<(NodeId, Packet)>,
    /// To send at once.
    pub(crate) early: Vec<(NodeId, Packet)>,
    /// The answers to [`Order::ReadIndex`].
    pub(crate) reads: Vec<(Vec<u8>, u64)>,
    /// What a storm should reach, and whether this round did.
    pub(crate) conditions: Vec<(&'static str, bool)>,
    /// Whether the library needs another round, even without an input.
    pub(crate) has_more: bool,
}

/// What a replica starts with.
#[derive(Clone)]
pub(crate) struct Setup {
    pub(crate) id: NodeId,
    pub(crate) nodes: Vec<NodeId>,
    pub(crate) settings: Settings,
    pub(crate) store: SharedStore,
}

impl Setup {
    pub(crate) fn ids(&self) -> impl DoubleEndedIterator<Item = u64> {
        self.nodes.iter().map(|node| node.0.into())
    }

    /// The entry for a configuration. `outgoing` is empty unless it is a joint one.
    pub(crate) fn members(&self, outgoing: &[u64], incoming: &[u64], learners: &[u64]) -> Entry {
        let bits = |set: &[u64]| self.ids().rfold(0, |bits, id| bits << 1 | u64::from(set.contains(&id)));
        let (voters, next) =
            if outgoing.is_empty() { (bits(incoming), 0) } else { (bits(outgoing), bits(incoming)) };
        Entry::Voters { voters, next, learners: bits(learners) }
    }
}

pub(crate) type Start = fn(Setup) -> Box<dyn Replica>;

/// A message of a library. Each version has its own type, so packets travel as values and cannot be decoded from bytes.
#[derive(Clone)]
pub(crate) struct Packet(pub(crate) Arc<dyn Payload>);

pub(crate) trait Payload: Any + Send + Sync {
    /// One line for timelines.
    fn describe(&self) -> String;
}

impl Packet {
    pub(crate) fn to(node: u64, payload: impl Payload) -> (NodeId, Packet) {
        (NodeId(node as u32), Packet(Arc::new(payload)))
    }

    pub(crate) fn open<T: Payload>(&self) -> &T {
        (&*self.0 as &dyn Any).downcast_ref().expect("all nodes run the same version")
    }
}

impl fmt::Debug for Packet {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.0.describe())
    }
}

impl Serialize for Packet {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.serialize_str(&self.0.describe())
    }
}

impl<'de> Deserialize<'de> for Packet {
    fn deserialize<D: Deserializer<'de>>(_: D) -> Result<Packet, D::Error> {
        Err(serde::de::Error::custom("consensus-library does not support `wire = true`"))
    }
}
