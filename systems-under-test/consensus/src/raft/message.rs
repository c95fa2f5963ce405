//! The messages between servers (the RPCs of Figure 2, as requests and responses) and between servers and clients.
//!
//! Messages are small, because the event queue contains many of them. Their entries are in a shared slice.

use serde::{Deserialize, Serialize};
use stormglass_core::id::NodeId;
use stormglass_kit::StateMachine;

use super::snapshot::Chunk;
use super::types::{Entry, Index, Position, Sequence, Term};

/// The messages of a Raft that replicates the state machine `M`.
pub(super) type MessageOf<M> = Message<<M as StateMachine>::Command, <M as StateMachine>::Answer>;

/// The kinds of requests for votes.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Ballot {
    /// The pre-vote, which changes no terms (dissertation §9.6).
    Pre,
    /// The real vote (§5.2).
    Real,
    /// A real vote that the leader has allowed (dissertation §3.10, §4.2.3).
    Transfer,
}

/// A message. `C` is the command of the state machine, and `A` its answer.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Message<C, A> {
    /// RequestVote. In a pre-vote, `term` is the term that the candidate would enter.
    RequestVote {
        /// Which round.
        ballot: Ballot,
        /// The candidate's term.
        term: Term,
        /// The last entry of the candidate's log.
        last: Position,
    },
    /// The response to RequestVote.
    Vote {
        /// Which round.
        ballot: Ballot,
        /// The voter's term; in a granted pre-vote the term of the request.
        term: Term,
        /// Whether the candidate received the vote.
        granted: bool,
    },
    /// AppendEntries; a heartbeat if it has no entries.
    AppendEntries {
        /// The leader's term.
        term: Term,
        /// The entry before the first of `entries`.
        previous: Position,
        /// The entries to store.
        entries: Entries<C>,
        /// The leader's commit index.
        commit: Index,
        /// The leader's latest heartbeat round, which confirms reads (dissertation §6.4).
        round: u64,
    },
    /// The response to a successful AppendEntries: up to `matched`, the follower's log *on disk* equals the leader's log.
    Appended {
        /// The follower's term.
        term: Term,
        /// The last index that is equal and durable.
        matched: Index,
        /// The leader's latest round that the follower has received.
        round: u64,
    },
    /// The response to an AppendEntries that failed, because the logs differ before the new entries.
    Refused {
        /// The follower's term.
        term: Term,
        /// The `previous` index of the request.
        previous: Index,
        /// Where the leader should try next (§5.3, "if desired"): the term of the follower's entry at `previous`, and its first
        /// index of this term. Without such an entry: term 0, and the index after the end of the follower's log.
        conflict: Position,
        /// The leader's latest round that the follower has received.
        round: u64,
    },
    /// The response to an AppendEntries of an old term. It repeats nothing from the request, because the old leader may lead again in
    /// the term of this response. It must not count the response as one to its new requests.
    Deposed {
        /// The follower's term.
        term: Term,
    },
    /// InstallSnapshot (Figure 13): a part of the leader's snapshot.
    InstallSnapshot {
        /// The leader's term.
        term: Term,
        /// The leader's latest heartbeat round.
        round: u64,
        /// The part.
        chunk: Box<Chunk<C>>,
    },
    /// The response to InstallSnapshot.
    SnapshotReceived {
        /// The follower's term.
        term: Term,
        /// The leader's latest round that the follower has received.
        round: u64,
        /// The index of the snapshot.
        index: Index,
        /// How many bytes of it the follower has.
        received: u64,
    },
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
        /// The answer of the state machine.
        ret: A,
    },
    /// The leader tells a client or a node what the state machine wants it to know.
    Notice {
        /// What has happened.
        answer: A,
    },
    /// The reply of a server that is not the leader.
    NotLeader {
        /// The number of the operation.
        sequence: Sequence,
        /// The leader, if the server knows it.
        leader: Option<NodeId>,
    },
    /// TimeoutNow: the leader asks its successor to start an election (dissertation §3.10).
    TimeoutNow {
        /// The leader's term.
        term: Term,
    },
    /// The heartbeat for a server that is not in the leader's configuration.
    NotMember {
        /// The leader's term.
        term: Term,
    },
}

/// The timers of servers and clients.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Timer {
    /// The election timeout. A leader uses it to check its quorum.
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

/// A shared slice of entries.
pub type Entries<C> = stormglass_kit::Entries<Entry<C>>;

#[cfg(test)]
mod tests {
    use stormglass_core::op::kv::{KvOp, KvRet};

    use super::*;

    #[test]
    fn a_message_fits_a_cache_line() {
        let size = size_of::<Message<KvOp, KvRet>>();
        assert!(size <= 64, "a message takes {size} bytes");
    }
}
