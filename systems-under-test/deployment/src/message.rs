//! Messages and timers.

use serde::{Deserialize, Serialize};
use stormglass_balancing::balancer::{self, AttemptId};
use stormglass_consensus::raft;
use stormglass_core::op::kv::KvRet;
use stormglass_core::time::{Duration, Time};
use stormglass_cross_region::{Request, StoreMessage, StoreTimer};
use stormglass_dns::Packet;
use stormglass_kit::Sequence;

use crate::control::{Change, Report};

/// A message between nodes and clients.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub(crate) enum Message {
    /// From a client to a balancer. A request of an observer is a probe.
    Request(Request),
    /// From a balancer to a server, with the time for which the balancer waits.
    Forward(AttemptId, Request, Duration),
    /// From a server to a balancer.
    Served(AttemptId, Answer),
    /// From a balancer to a client or an observer.
    Reply(Sequence, Answer),
    /// A node tells a controller that it is up.
    Alive,
    /// The leading controller asks for a report, at this time of its clock.
    Poll(Time),
    /// The answer to a poll.
    Report(Box<Report>),
    /// A message of DNS.
    Dns(Packet),
    /// A health check or a load report.
    Balancing(balancer::Message),
    /// A message of the store.
    Store(StoreMessage),
    /// A message of the replicated directory.
    Directory(raft::Message<Change, u64>),
    /// A message to or from an object store.
    Backup(Box<stormglass_backup::Message>),
    /// The provider tells a controller that this machine is off, and can be started.
    Off,
    /// A controller starts a machine.
    Start,
    /// A balancer that is drained asks a client to use another one.
    GoAway,
}

/// The answer to a request.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) enum Answer {
    /// The store has executed it.
    Done(KvRet),
    /// Only for probes: the store of this region follows another one.
    Standby,
    /// Only for probes: the store is taking over, or waits for other regions.
    Suspended,
    /// It was shed, or no server has answered. It may still take effect.
    Refused,
}

/// The timers of nodes and clients.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Timer {
    /// A client tries again.
    Attempt,
    /// A client gives up.
    Deadline,
    /// This worker of a server asks the store again.
    Resend(u32),
    /// A node tells the controllers that it is up.
    Alive,
    /// A round of the monitoring loop.
    Round,
    /// A timer of a balancer or a server.
    Balancing(balancer::Timer),
    /// A timer of the store.
    Store(StoreTimer),
    /// A timer of the replicated directory.
    Directory(raft::Timer),
    /// A timer of backups.
    Backup(stormglass_backup::Timer),
    /// A machine has started.
    Started,
    /// A new replica has loaded a class of data, or looks for a backup again.
    Load,
    /// A drill has loaded all data.
    DrillLoaded,
}
