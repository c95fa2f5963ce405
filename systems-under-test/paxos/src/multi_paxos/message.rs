//! The messages between servers, and between servers and clients. A server also sends Prepare and Accept to itself, because it is an
//! acceptor like the others.

use serde::{Deserialize, Serialize};
use stormglass_core::id::NodeId;
use stormglass_kit::{Command, Entries, Index, Sequence, StateMachine};

use super::types::{Proposal, Snapshot};
use crate::Ballot;

/// The messages of a Multi-Paxos that replicates the state machine `M`.
pub(super) type MessageOf<M> = Message<<M as StateMachine>::Command, <M as StateMachine>::Answer>;

/// A message. `C` is the command of the state machine, and `A` its answer.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Message<C, A> {
    /// Phase 1a, for all instances from `first` on.
    Prepare {
        /// The ballot of the server that wants to lead.
        ballot: Ballot,
        /// The first instance whose chosen command it does not know.
        first: Index,
    },
    /// Phase 1b: the acceptor will accept no proposal with a lower ballot.
    Promise {
        /// The ballot of the request.
        ballot: Ballot,
        /// The latest proposal that the acceptor has accepted in each of these instances.
        accepted: Entries<(Index, Proposal<C>)>,
    },
    /// Phase 2a, for consecutive instances.
    Accept {
        /// The leader's ballot.
        ballot: Ballot,
        /// The instance of the first command.
        first: Index,
        /// The proposed commands.
        commands: Entries<Command<C>>,
        /// The leader knows that the commands up to this index are chosen.
        chosen: Index,
    },
    /// Phase 2b: the proposals are on the acceptor's disk.
    Accepted {
        /// The ballot of the request.
        ballot: Ballot,
        /// The first instance.
        first: Index,
        /// The last instance.
        last: Index,
    },
    /// The acceptor has promised a higher ballot than that of the request.
    Refused {
        /// The promised ballot.
        promised: Ballot,
    },
    /// The leader is alive.
    Heartbeat {
        /// The leader's ballot.
        ballot: Ballot,
        /// The leader knows that the commands up to this index are chosen.
        chosen: Index,
    },
    /// The response to a heartbeat.
    Following {
        /// The leader's ballot.
        ballot: Ballot,
        /// The first chosen command that the server lacks.
        missing: Option<Index>,
    },
    /// The state of the sender, for a server that lags behind.
    Snapshot(Snapshot),
    /// The leader steps down, because an administrator wants another one.
    Resign {
        /// The server that should take over.
        successor: NodeId,
    },
    /// A notice of the state machine, from the leader.
    Notice(A),
    /// The request of a client.
    Request {
        /// The client's number for the operation.
        sequence: Sequence,
        /// The operation.
        op: C,
    },
    /// The leader's reply.
    Reply {
        /// The number of the operation.
        sequence: Sequence,
        /// The result.
        ret: A,
    },
    /// The reply of a server that is not the leader.
    NotLeader {
        /// The number of the operation.
        sequence: Sequence,
        /// The leader, if the server knows it.
        leader: Option<NodeId>,
    },
}

/// The timers of servers and clients.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Timer {
    /// A server has not heard from a leader for too long. A leader uses this timer to check that a majority still follows it.
    Election,
    /// The heartbeat of a leader.
    Heartbeat,
    /// A retry after a disk error.
    Disk,
    /// A client's timeout for one server.
    Attempt,
    /// A client's timeout for the whole operation.
    Deadline,
}
