//! Events that a server reports to monitors and timelines. Other servers do not receive them.

use serde::Serialize;
use stormglass_core::id::NodeId;
use stormglass_kit::AdminOp;

use super::types::{Index, Term};

/// Something that a server did.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "kebab-case")]
pub enum Event {
    /// The server started with this state on its disk.
    Started {
        /// The current term.
        term: Term,
        /// Its vote in this term.
        vote: Option<NodeId>,
        /// The last index of its log.
        last: Index,
    },
    /// The server started, but its disk is corrupt. It takes no further part.
    Unreadable,
    /// The server entered a term. The term is on its disk.
    EnteredTerm {
        /// The term.
        term: Term,
    },
    /// The server voted for itself or another candidate. The vote is on its disk.
    Voted {
        /// The term.
        term: Term,
        /// The candidate.
        candidate: NodeId,
    },
    /// The server won an election.
    BecameLeader {
        /// The term of the election.
        term: Term,
    },
    /// The server stopped being leader.
    SteppedDown {
        /// The term in which it was leader.
        term: Term,
    },
    /// The server appended entries to its log.
    Appended {
        /// The index of the first new entry.
        first: Index,
        /// The index of the last new entry.
        last: Index,
    },
    /// The server removed the end of its log, because it conflicts with the leader's log.
    Truncated {
        /// The first removed index.
        from: Index,
    },
    /// The leader advanced its commit index.
    Committed {
        /// The new commit index.
        index: Index,
        /// The leader's term.
        term: Term,
        /// A hash of its log up to this index. Equal logs have equal hashes.
        digest: u64,
    },
    /// The server replaced the start of its log by a snapshot.
    Compacted {
        /// The last index that the snapshot covers.
        index: Index,
    },
    /// The server replaced its state by a snapshot of the leader.
    Installed {
        /// The last index that the snapshot covers.
        index: Index,
        /// A hash of the log up to this index and of the state, as in `Applied`.
        digest: u64,
    },
    /// The leader appended an administrative operation, and uses the resulting configuration.
    ChangeProposed {
        /// The index of the entry.
        index: Index,
        /// The operation.
        op: AdminOp,
    },
    /// The leader asked another server to take over.
    HandedOver {
        /// The successor.
        to: NodeId,
    },
    /// The leader served a read under its lease.
    LeaseRead {
        /// The leader's term.
        term: Term,
    },
    /// The server applied a committed entry to its state machine.
    Applied {
        /// The index of the entry.
        index: Index,
        /// A hash of the log up to this index and of the resulting state.
        digest: u64,
    },
}
