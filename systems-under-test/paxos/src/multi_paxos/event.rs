//! Events that a server reports to monitors and timelines. Other servers do not receive them.

use serde::Serialize;
use stormglass_core::id::NodeId;
use stormglass_kit::Index;

use super::types::Proposal;
use crate::Ballot;

/// Something that a server did. `C` is the command of the state machine.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "kebab-case")]
pub enum Event<C> {
    /// The server started with this state on its disk.
    Started {
        /// The highest ballot that it has promised.
        promised: Ballot,
        /// It knows the chosen commands up to this index.
        chosen: Index,
    },
    /// The server started, but its disk is corrupt. It takes no further part.
    Unreadable,
    /// The server sent a promise. The promise is on its disk.
    Promised {
        /// The ballot.
        ballot: Ballot,
    },
    /// The server reported that it has accepted proposals. They are on its disk.
    Accepted {
        /// The ballot of the proposals.
        ballot: Ballot,
        /// The first instance.
        first: Index,
        /// The last instance.
        last: Index,
    },
    /// The server became leader.
    BecameLeader {
        /// Its ballot.
        ballot: Ballot,
    },
    /// The server stopped being leader.
    SteppedDown {
        /// Its ballot.
        ballot: Ballot,
    },
    /// The leader proposed a command.
    Proposed {
        /// The instance.
        index: Index,
        /// The proposal.
        proposal: Proposal<C>,
    },
    /// The leader learned that a majority has accepted its proposal.
    Chosen {
        /// The instance.
        index: Index,
        /// The proposal.
        proposal: Proposal<C>,
    },
    /// The server executed a command that changes the set of acceptors.
    Reconfigured {
        /// The index of the command.
        index: Index,
        /// The new set.
        acceptors: Vec<NodeId>,
    },
    /// The server replaced its state by the snapshot of another server.
    Installed {
        /// The index of the snapshot.
        index: Index,
        /// The same hash as in [`Event::Applied`].
        digest: u64,
    },
    /// The server executed a chosen command.
    Applied {
        /// The index of the command.
        index: Index,
        /// A hash of all commands up to this index and of the resulting state.
        digest: u64,
    },
}
