//! Messages, timers and events.

use std::fmt;

use serde::{Deserialize, Serialize};
use stormglass_core::op::request::{RequestOp, RequestRet};
use stormglass_core::prelude::*;

/// A number that grows across restarts. It orders heartbeats, probes and incarnations.
#[derive(Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub(crate) struct Stamp {
    pub boot: u64,
    pub count: u64,
}

/// Within one incarnation, a later status overrides an earlier one.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub(crate) enum Status {
    Alive,
    Suspect,
    Dead,
}

/// What gossip says about one member.
#[derive(Clone, Copy, Serialize, Deserialize)]
pub(crate) struct News {
    pub member: NodeId,
    pub incarnation: Stamp,
    pub status: Status,
    pub weight: u64,
}

impl News {
    /// News of a higher rank overrides other news (SWIM, section 4.2).
    pub(super) const fn rank(&self) -> (Stamp, Status) {
        (self.incarnation, self.status)
    }
}

/// One probe of gossip. A member that is neither its origin nor its target relays it.
#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize)]
pub(crate) struct Probe {
    pub origin: NodeId,
    pub target: NodeId,
    pub stamp: Stamp,
}

/// Requests are identified by the time of their invocation, by the clock of the client.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub(crate) enum Message {
    /// A pushed heartbeat with the sender's stamp, or the reply to a probe with the stamp of that probe.
    Heartbeat {
        stamp: Stamp,
        weight: u64,
    },
    Probe(Stamp),
    Ping(Probe, Vec<News>),
    Ack(Probe, Vec<News>),
    Request(Time, RequestOp),
    Forwarded {
        client: Address,
        id: Time,
        work: Duration,
    },
    Response(Time, RequestRet),
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Timer {
    Disk,
    Round,
    /// The target of a probe has not replied directly.
    Relay,
    /// A member has finished a request.
    Done(Address, Time),
    Attempt,
    Deadline,
}

#[derive(Clone, Debug, Serialize)]
pub(crate) enum Event {
    /// A member begins to watch the others. It trusts all of them.
    Started {
        boot: u64,
    },
    /// A round begins.
    Round,
    /// A heartbeat has arrived, perhaps an old one.
    Heard {
        peer: NodeId,
        stamp: Stamp,
    },
    /// Gossip has changed the list.
    Learned(News),
    /// A timeout of this member has changed the list.
    Concluded(News),
    DeclaredFailed {
        peer: NodeId,
    },
    TrustedAgain {
        peer: NodeId,
    },
    /// The disk is corrupt. The member stops.
    Unreadable,
}

impl fmt::Debug for Stamp {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "#{}.{}", self.boot, self.count)
    }
}

impl fmt::Debug for News {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} {:?} {:?}", self.member, self.status, self.incarnation)
    }
}
