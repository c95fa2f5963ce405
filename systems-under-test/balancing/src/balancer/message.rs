//! Messages and timers.

use std::fmt;

use serde::{Deserialize, Serialize};
use stormglass_core::id::{Address, NodeId};
use stormglass_core::op::request::Tally;
use stormglass_core::time::Duration;

/// The id of one attempt to serve a request. A balancer never uses it twice, also after a restart.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct AttemptId(pub u64);

/// The id of a client's request. It is the same in every attempt.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct RequestId {
    /// The client.
    pub client: Address,
    /// The client's number of the operation.
    pub sequence: u64,
}

impl fmt::Debug for AttemptId {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}", self.0)
    }
}

impl fmt::Debug for RequestId {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}#{}", self.client, self.sequence)
    }
}

/// An operator's order to a server.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Order {
    /// Accept no new requests.
    Drain,
    /// Accept requests, with the default weight.
    Restore,
    /// Accept requests, with this weight.
    Weigh(u64),
}

/// The reply to a client or an operator.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Answer {
    /// Served by this server.
    Served(NodeId),
    /// No server has served the request in time.
    Refused,
    /// The order was executed.
    Done,
    /// How the balancer has distributed requests.
    Tally(Tally),
}

/// A message between clients, balancers and servers.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub enum Message {
    /// Client to balancer: a request.
    Request {
        /// The client's number of the operation.
        sequence: u64,
        /// How long a server needs for it.
        work: Duration,
    },
    /// Operator to server: an order.
    Order {
        /// The operator's number of the operation.
        sequence: u64,
        /// The order.
        order: Order,
    },
    /// Operator to balancer: how have you distributed requests?
    AskTally {
        /// The operator's number of the operation.
        sequence: u64,
    },
    /// The reply to a client or an operator.
    Reply {
        /// The number of the operation.
        sequence: u64,
        /// The result.
        answer: Answer,
    },
    /// Balancer to server: serve this request.
    Work {
        /// The attempt.
        attempt: AttemptId,
        /// The request.
        request: RequestId,
        /// How long the server needs for it.
        work: Duration,
        /// How long the balancer waits for it. After that the server can drop it.
        patience: Duration,
    },
    /// Server to balancer: the request was served.
    Served {
        /// The attempt.
        attempt: AttemptId,
    },
    /// Server to balancer: the server is overloaded.
    Busy {
        /// The attempt.
        attempt: AttemptId,
    },
    /// Balancer to server: a health check.
    Probe {
        /// The balancer's number of the probe.
        probe: u64,
    },
    /// Server to balancer: the reply to a probe.
    Health {
        /// The number of the probe.
        probe: u64,
        /// Whether the server accepts no new requests.
        draining: bool,
        /// The weight of the server.
        weight: u64,
    },
    /// Server to its balancers and peers: a periodic load report.
    Load {
        /// The incarnation of the server: a number that increases with every start.
        boot: u64,
        /// The number of the report in this incarnation.
        sequence: u64,
        /// Requests in service and in the queue.
        waiting: u64,
    },
    /// Client to balancer: a request with a deadline.
    TimedRequest {
        /// The client's number of the operation.
        sequence: u64,
        /// How long a server needs for it.
        work: Duration,
        /// How long the client waits for the reply.
        within: Duration,
    },
    /// Server to balancer: the request has failed.
    Failed {
        /// The attempt.
        attempt: AttemptId,
    },
    /// Server to peer: a worker is free.
    AskForWork,
    /// Server to peer: serve this request instead of the sender.
    Transfer {
        /// The balancer that waits for the reply.
        balancer: NodeId,
        /// The attempt.
        attempt: AttemptId,
        /// The request.
        request: RequestId,
        /// How long a server needs for it.
        work: Duration,
        /// How much longer the balancer waits.
        patience: Duration,
    },
}

/// The timers of nodes and clients.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Timer {
    /// A balancer probes all servers.
    Probe,
    /// A balancer stops waiting for replies to its probes.
    ProbeTimeout,
    /// An attempt has timed out.
    Attempt(AttemptId),
    /// A server sends its load report.
    Heartbeat,
    /// A worker of a server has finished its request.
    Worker(u32),
    /// A client has waited long enough for a reply, or for its next attempt.
    ClientAttempt,
    /// A client gives up on its operation.
    Deadline,
}
