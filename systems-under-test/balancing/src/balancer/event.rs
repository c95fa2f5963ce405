//! Events that balancers and servers emit, for monitors and timelines. Other nodes do not receive them.

use serde::Serialize;
use stormglass_core::id::NodeId;
use stormglass_core::time::Duration;

use super::message::{AttemptId, RequestId};

/// An event of a node.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "kebab-case")]
pub enum Event {
    /// The node has started.
    Started,
    /// A server accepts no new requests from now on, or accepts them again.
    Draining(bool),
    /// A probe by a balancer was answered in time, or not.
    Probed {
        /// The server.
        server: NodeId,
        /// Whether it was answered in time.
        answered: bool,
    },
    /// A balancer considers a server up or down from now on.
    HealthChanged {
        /// The server.
        server: NodeId,
        /// Whether it is up.
        up: bool,
    },
    /// A balancer chooses between these servers from now on.
    CandidatesChanged {
        /// The number of this change since the balancer started.
        generation: u64,
        /// The servers and their weights, in order of id.
        servers: Vec<(NodeId, u64)>,
        /// How many servers accept requests, as far as the balancer knows.
        accepting: usize,
        /// How many of them are healthy.
        healthy: usize,
        /// Whether the balancer ignores health, because too few servers are healthy.
        panic: bool,
    },
    /// A balancer has sent a request to a server.
    Sent {
        /// The server.
        to: NodeId,
        /// The server that failed to serve it before, if any.
        after: Option<NodeId>,
    },
    /// A balancer has told a client which server served its request.
    Answered {
        /// The request.
        request: RequestId,
        /// The server.
        by: NodeId,
    },
    /// A balancer has refused a request, because there was no server to choose.
    NoServerToChoose,
    /// A server has served a request.
    Finished {
        /// The request.
        request: RequestId,
        /// How long a worker was busy with it.
        took: Duration,
    },
    /// A server starts to serve a request from its queue.
    Served {
        /// How long the request has waited.
        waited: Duration,
        /// How long it was allowed to wait.
        patience: Duration,
    },
    /// A server with `shed-after` has queued a request.
    Queued {
        /// How many requests were in the queue.
        ahead: usize,
        /// How long the oldest of them had waited.
        delay: Duration,
    },
    /// A server with `shed-after` has refused a request, because it is overloaded.
    Shed {
        /// How many requests were in the queue.
        ahead: usize,
        /// How long the oldest of them had waited.
        delay: Duration,
    },
    /// A server with a free worker has asked a peer for a request.
    AskedForWork {
        /// The peer.
        peer: NodeId,
    },
    /// A server has given a queued request to a peer.
    Moved {
        /// The number of the request at this server.
        job: u64,
        /// The peer.
        to: NodeId,
        /// The balancer that waits for the reply.
        balancer: NodeId,
        /// The attempt.
        attempt: AttemptId,
        /// How long it has waited here.
        waited: Duration,
        /// How long it may wait at the peer.
        patience: Duration,
    },
    /// A balancer has refused a request that had attempts left.
    Refused {
        /// The reason.
        limit: Limit,
    },
    /// A breaker has learned the result of an attempt.
    AttemptEnded {
        /// The server.
        server: NodeId,
        /// The attempt.
        attempt: AttemptId,
        /// `None` if it has succeeded.
        failure: Option<Failure>,
    },
    /// A breaker blocks its server from now on.
    BreakerOpened {
        /// The server.
        server: NodeId,
    },
    /// A breaker allows one trial.
    BreakerHalfOpen {
        /// The server.
        server: NodeId,
    },
    /// A breaker allows all requests again.
    BreakerClosed {
        /// The server.
        server: NodeId,
    },
}

/// How an attempt has failed.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "kebab-case")]
pub enum Failure {
    /// The server has refused it.
    Busy,
    /// The server has replied with an error.
    Error,
    /// The server has not replied in time.
    Timeout,
}

/// A limit at which a balancer refuses requests.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "kebab-case")]
pub enum Limit {
    /// Too many attempts are in flight.
    InFlight,
    /// The client has stopped waiting.
    Deadline,
    /// The retry budget is used up.
    RetryBudget,
}
