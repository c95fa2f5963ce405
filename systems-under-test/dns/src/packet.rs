//! Queries and replies.

use std::fmt;

use serde::{Deserialize, Serialize};
use stormglass_core::time::{Duration, Time};

use crate::{Name, Records, Version};

/// A message between clients, resolvers and name servers.
#[derive(Clone, Copy, PartialEq, Serialize, Deserialize)]
pub enum Packet {
    /// From a client to a resolver.
    Query(Query),
    /// From a resolver to a name server.
    Forwarded(Query),
    /// The reply to either.
    Reply(Reply),
}

/// A request for the records of a name.
#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize)]
pub struct Query {
    /// The name.
    pub name: Name,
    /// When the query was sent, by the sender's monotonic clock. It is also the id of the query.
    pub sent: Time,
}

/// The reply to a query.
#[derive(Clone, Copy, PartialEq, Serialize, Deserialize)]
pub struct Reply {
    /// The query.
    pub query: Query,
    /// The answer.
    pub answer: Answer,
    /// How long the answer may be cached. It counts from [`Query::sent`], so a delayed reply does not live longer.
    pub ttl: Duration,
}

/// What is known about a name.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum Answer {
    /// The records to use, and the plan that they are from.
    Records(Version, Records),
    /// The name does not exist: NXDOMAIN.
    NoSuchName,
    /// The server cannot tell: SERVFAIL.
    ServerFailure,
}

impl Answer {
    /// The records in the answer. A negative answer has none.
    #[must_use]
    pub const fn records(self) -> Records {
        match self {
            Answer::Records(_, records) => records,
            Answer::NoSuchName | Answer::ServerFailure => Records::NONE,
        }
    }
}

impl fmt::Debug for Packet {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Packet::Query(query) | Packet::Forwarded(query) => write!(f, "query for name {}", query.name),
            Packet::Reply(reply) => reply.fmt(f),
        }
    }
}

impl fmt::Debug for Reply {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{:?}, TTL {}", self.answer, self.ttl.rounded())
    }
}

impl fmt::Debug for Answer {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Answer::Records(version, records) => write!(f, "{records:?} of plan {version}"),
            Answer::NoSuchName => f.write_str("NXDOMAIN"),
            Answer::ServerFailure => f.write_str("SERVFAIL"),
        }
    }
}
