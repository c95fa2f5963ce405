//! What an agent needs from a membership library.

use std::fmt;

use serde::{Deserialize, Serialize};
use stormglass::prelude::{NodeId, Time};

use crate::system::Settings;

/// The identity of a member. A greater one replaces a smaller one of the same node.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub(crate) struct Identity {
    pub(crate) node: u32,
    /// When the process started, in milliseconds.
    pub(crate) started: u64,
    /// How often it has joined again since then.
    pub(crate) renewals: u32,
}

impl fmt::Debug for Identity {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "n{}/{}.{}", self.node, self.started, self.renewals)
    }
}

pub(crate) enum Input<'a> {
    Announce(NodeId),
    Packet(&'a [u8]),
    /// The earliest timer is due.
    Timer,
}

#[derive(Clone, Serialize, Deserialize)]
pub(crate) struct Packet {
    pub(crate) bytes: Vec<u8>,
    /// Decodes the bytes for timelines.
    #[serde(skip)]
    pub(crate) describe: Option<fn(&[u8]) -> String>,
}

impl fmt::Debug for Packet {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(
            f,
            "{}{} bytes",
            self.describe.map_or(String::new(), |describe| describe(&self.bytes) + ", "),
            self.bytes.len()
        )
    }
}

/// One node of one version of a library.
pub(crate) trait Member {
    fn handle(&mut self, now: Time, input: Input<'_>) -> Result<(), String>;
    fn take_packets(&mut self) -> Vec<(NodeId, Packet)>;
    fn next_timer(&self) -> Option<Time>;
    fn identity(&self) -> Identity;
    /// The others that this member considers alive.
    fn members(&self) -> Vec<Identity>;
}

/// Starts a member with a seed for its random numbers.
pub(crate) type Start = fn(Identity, &Settings, u64) -> Box<dyn Member>;
