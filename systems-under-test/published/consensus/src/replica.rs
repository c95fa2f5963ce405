//! What the server needs from a consensus library.

use std::any::Any;
use std::fmt;
use std::sync::Arc;

use serde::{Deserialize, Deserializer, Serialize, Serializer};
use stormglass::prelude::{Draws, NodeId, Time};

use crate::entry::{Command, Entry};
use crate::store::SharedStore;
use crate::system::Settings;

/// One node of one version of a library.
pub(crate) trait Replica {
    fn tick(&mut self, now: Time, rng: &mut Draws);
    fn receive(&mut self, packet: &Packet);
    /// A new session with this peer has begun. Packets of the previous one may be lost.
    fn reconnected(&mut self, _peer: NodeId) {}
    /// Called only on a leader.
    fn propose(&mut self, command: Command);
    /// Makes all pending changes of the store, and returns the packets to send when they are durable.
    fn finish_round(&mut self, rng: &mut Draws) -> Vec<(NodeId, Packet)>;
    /// The term or ballot in which this node leads.
    fn leads(&self) -> Option<u64>;
    /// How many entries are decided.
    fn decided(&self) -> usize;
    /// The decided entries after the first `skipped`.
    fn read(&self, skipped: usize) -> Vec<Entry>;
}

/// What a replica starts with.
pub(crate) struct Setup {
    pub(crate) id: NodeId,
    pub(crate) nodes: Vec<NodeId>,
    pub(crate) settings: Settings,
    pub(crate) store: SharedStore,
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
