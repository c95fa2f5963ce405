//! Messages, timers and events.

use std::fmt;

use serde::{Deserialize, Serialize};
use stormglass_consensus::raft::{self, Raft};
use stormglass_core::op::request::RequestRet;
use stormglass_core::prelude::*;
use stormglass_kit::{Index, Part};

use crate::{Endpoint, Endpoints, Packet, Records, Reply, Version, Zone, ZoneCommand};

/// A request is identified by the time of its invocation, and a health check by the time at which it was sent.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub(crate) enum Message {
    /// Between name servers, or between an operator and a name server.
    Zone(<Raft<Zone> as Part>::Message),
    Dns(Packet),
    HealthCheck(Time),
    Healthy(Time),
    /// From the leader to the enactors.
    Plans {
        latest: Option<(Version, Records)>,
        active: Option<Version>,
    },
    /// From an enactor to the leader.
    Enact(ZoneCommand),
    /// From a client to an endpoint. `connects` marks the first request of a connection.
    Request {
        id: Time,
        sent: Time,
        work: Duration,
        connects: bool,
    },
    /// From an operator to a name server.
    ReadTally(Time),
    Response(Time, RequestRet),
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Timer {
    Zone(raft::Timer),
    HealthCheck,
    /// The leader reports to the enactors.
    Report,
    /// An endpoint has finished a request.
    Done(Address, Time),
    Attempt,
    Deadline,
}

/// Other crates see this type as the event of the part `Zone`.
#[derive(Clone, Serialize)]
pub enum Event {
    Zone(raft::Event),
    /// An enactor has found a plan that is newer than the active one.
    Preparing(Version),
    /// A name server has executed the command of an enactor.
    Executed {
        index: Index,
        command: ZoneCommand,
    },
    /// A name server replies to a resolver.
    Answered {
        to: Address,
        reply: Reply,
        healthy: Endpoints,
    },
    /// A resolver replies to a client. `stale` says that all name servers have failed since their last answer.
    Resolved {
        to: Address,
        reply: Reply,
        stale: bool,
    },
    /// An endpoint has received a request.
    Requested {
        client: Address,
        endpoint: Endpoint,
        sent: Time,
        connects: bool,
    },
}

/// The text in timelines.
impl fmt::Debug for Event {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Event::Zone(event) => event.fmt(f),
            Event::Preparing(version) => write!(f, "prepares plan {version}"),
            Event::Executed { command, .. } => write!(f, "executes: {command}"),
            Event::Answered { to, reply, .. } | Event::Resolved { to, reply, .. } => {
                write!(f, "answers {to}: {reply:?}")
            }
            Event::Requested { client, endpoint, .. } => write!(f, "serves {client} as {endpoint:?}"),
        }
    }
}

/// The events of the system. [`Event`] is part of the interface of a zone, so it cannot grow.
#[derive(Clone, Serialize)]
pub(crate) enum DnsEvent {
    /// An event of a resolver, with the time of its clock.
    Clocked(Event, Time),
    /// A resolver asks a name server.
    Asked { to: Address, clock: Time },
    /// A resolver or a client has received a reply.
    Received(Reply),
    /// A client begins with an empty pool.
    Started,
    /// A client opens a connection.
    Connected { endpoint: Endpoint, clock: Time },
    /// The request of a client has timed out on its connection.
    ConnectionFailed,
    #[serde(untagged)]
    Public(Event),
}

/// The text in timelines.
impl fmt::Debug for DnsEvent {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            DnsEvent::Asked { to, .. } => write!(f, "asks {to}"),
            DnsEvent::Received(reply) => write!(f, "learns: {reply:?}"),
            DnsEvent::Started => f.write_str("starts"),
            DnsEvent::Connected { endpoint, .. } => write!(f, "connects to {endpoint:?}"),
            DnsEvent::ConnectionFailed => f.write_str("loses its connection"),
            DnsEvent::Public(event) | DnsEvent::Clocked(event, _) => event.fmt(f),
        }
    }
}
