//! Proposals and snapshots.

use std::fmt;

use serde::{Deserialize, Serialize};
use stormglass_kit::{Command, EncodedEntry, Entries, Index, MachineCommand};

use crate::Ballot;

/// A command that a leader has proposed for an instance. `C` is the command of the state machine.
#[derive(Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct Proposal<C> {
    /// The number of the proposal.
    pub ballot: Ballot,
    /// The value of the proposal.
    pub command: Command<C>,
}

/// The state of a server after the commands up to an index.
#[derive(Clone, PartialEq, Serialize, Deserialize)]
pub struct Snapshot {
    /// The index of the last executed command.
    pub index: Index,
    /// The encoded state machine, sessions and sets of acceptors.
    pub state: Entries<u8>,
}

impl fmt::Debug for Snapshot {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "up to index {}, {} bytes", self.index, self.state.as_slice().len())
    }
}

impl<C: MachineCommand> Proposal<C> {
    pub(super) fn encode(&self) -> EncodedEntry {
        self.command.encode(self.ballot.encode())
    }

    pub(super) fn decode(encoded: EncodedEntry) -> Option<Proposal<C>> {
        let (ballot, command) = Command::decode(encoded)?;
        Some(Proposal { ballot: Ballot::decode(ballot), command })
    }
}

impl<C: fmt::Debug> fmt::Display for Proposal<C> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{:?} with ballot {}", self.command, self.ballot)
    }
}

/// The same as `Display`, for readable logs and timelines.
impl<C: fmt::Debug> fmt::Debug for Proposal<C> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        fmt::Display::fmt(self, f)
    }
}
