//! Operations of a service behind load balancers: requests that take time, and commands of an operator.
//!
//! Operations refer to servers and balancers by number. If there are fewer of them, the numbers wrap around.

use std::fmt;

use serde::{Deserialize, Serialize};

use crate::id::NodeId;
use crate::time::Duration;

/// A request of a client, or a command of an operator.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case", deny_unknown_fields)]
pub enum RequestOp {
    /// A request of a client.
    Serve {
        /// How long a server works on it.
        work: Duration,
    },
    /// Send no new requests to this server, until it restarts or is restored.
    Drain {
        /// The number of the server.
        server: u64,
    },
    /// Send requests to this server again, with its normal weight.
    Restore {
        /// The number of the server.
        server: u64,
    },
    /// Change the weight of this server, until it restarts or is restored.
    Weigh {
        /// The number of the server.
        server: u64,
        /// The new weight.
        weight: u64,
    },
    /// Read how this balancer has distributed requests since its servers or their weights last changed.
    Tally {
        /// The number of the balancer.
        balancer: u64,
    },
}

/// The result of an operation.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum RequestRet {
    /// This server handled the request.
    Served(NodeId),
    /// The command of the operator succeeded.
    Done,
    /// How the balancer has distributed requests.
    Tally(Tally),
}

/// How one balancer has distributed requests since its servers or their weights last changed.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case", deny_unknown_fields)]
pub struct Tally {
    /// The balancer.
    pub balancer: NodeId,
    /// The boot of the balancer in which counting began. This number only increases.
    pub boot: u64,
    /// The number of changes of servers and weights between that boot and the beginning of counting.
    pub generation: u64,
    /// Whether the balancer uses only the weights, and not the load of the servers.
    pub by_weight: bool,
    /// Each server, its weight, and the number of requests sent to it. Retries are not counted.
    pub sent: Vec<(NodeId, u64, u64)>,
}

impl fmt::Display for RequestOp {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            RequestOp::Serve { work } => write!(f, "serve {work}"),
            RequestOp::Drain { server } => write!(f, "drain server {server}"),
            RequestOp::Restore { server } => write!(f, "restore server {server}"),
            RequestOp::Weigh { server, weight } => write!(f, "weigh server {server} as {weight}"),
            RequestOp::Tally { balancer } => write!(f, "tally of balancer {balancer}"),
        }
    }
}

impl fmt::Display for RequestRet {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            RequestRet::Served(server) => write!(f, "→ {server}"),
            RequestRet::Done => Ok(()),
            RequestRet::Tally(tally) => {
                write!(f, "→ {}:", tally.balancer)?;
                for (server, weight, sent) in &tally.sent {
                    write!(f, " {server}×{weight}: {sent}")?;
                }
                Ok(())
            }
        }
    }
}
