//! Messages and events.
#![expect(missing_docs, reason = "each variant describes its fields")]

use serde::{Deserialize, Serialize};
use stormglass_core::prelude::*;
use stormglass_kit::monitors::Claim;
use stormglass_kit::{Index, Sequence, StateMachine};

use super::Configuration;
use crate::common::{Epoch, Position, Transfer};

pub(super) type MessageOf<M> = Message<<M as StateMachine>::Command, <M as StateMachine>::Answer>;

/// A message. `C` and `A` are the commands and answers of the state machine. `epoch` is the epoch of the sender, and `committed` the last
/// entry that it knows to be committed.
#[derive(Clone, Debug, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Message<C, A> {
    /// Replica to master: a heartbeat.
    Report(Report),
    /// Master to replica: the chain. A member may get a lease, which begins when it sent its report.
    Configured { configuration: Configuration, lease_from: Option<Time> },
    /// To the successor, or from the tail to a spare: a durable piece of the log.
    Forward { configuration: Configuration, transfer: Transfer<C>, committed: Index },
    /// Up to `matched`, the sender's log *on disk* equals its predecessor's.
    Ack { epoch: Epoch, matched: Index, committed: Index },
    /// The logs differ at `previous`. The predecessor should continue after `until`.
    Mismatched { epoch: Epoch, previous: Index, until: Index },
    /// Member to head: an operation for the log.
    Relay(Operation<C>),
    /// Member to tail: this read is dirty.
    VersionQuery { epoch: Epoch, read: Operation<C> },
    /// The tail's answer for this read.
    Version { epoch: Epoch, read: Operation<C>, committed: Index },
    /// An operation of a client, with its number.
    Request { sequence: Sequence, op: C },
    /// The result of the operation with this number.
    Reply { sequence: Sequence, answer: A },
    /// The client should ask this member of the chain.
    NotMember { sequence: Sequence, member: Option<NodeId> },
    /// A notice of the state machine, caused by a committed entry.
    Notice(A),
}

/// A request, and the client that sent it.
#[derive(Clone, Copy, Debug, Serialize, Deserialize)]
pub struct Operation<C> {
    pub(super) client: ClientId,
    pub(super) sequence: Sequence,
    pub(super) op: C,
}

/// What a replica tells the master.
#[derive(Clone, Copy, Debug, Serialize, Deserialize)]
pub struct Report {
    pub(super) epoch: Epoch,
    /// The time on the replica's clock.
    pub(super) sent: Time,
    /// Whether it has stored the first entry of the epoch.
    pub(super) caught_up: bool,
    /// A member that blocks the chain: the replica itself, or its successor.
    pub(super) stalled: Option<NodeId>,
    /// From the tail: a spare that lacks only a few entries.
    pub(super) candidate: Option<NodeId>,
}

/// Something that a node did, for monitors and timelines.
#[derive(Clone, Debug, Serialize)]
#[serde(rename_all = "kebab-case")]
pub enum Event {
    /// A replica started with this epoch and this last entry on its disk.
    Started { epoch: Epoch, last: Position },
    /// The node started, but its disk is corrupt. It takes no further part.
    Unreadable,
    /// The master announced the members of an epoch, from the head to the tail.
    Announced { epoch: Epoch, chain: Vec<NodeId> },
    /// A replica relied on its lease for a read, and assumed that no entry after `up_to` is committed.
    UsedLease { up_to: Index },
    /// A replica applied or stored entries.
    Claimed(Claim),
}
