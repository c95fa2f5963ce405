//! Epochs, log positions, entries and timers.

use std::fmt;

use serde::{Deserialize, Serialize};
use stormglass_kit::{Command, EncodedEntry, Index, LogEntry, MachineCommand, display_as_number};

/// An epoch or a view. Epochs never decrease, and in each of them only one node creates entries.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Default, Serialize, Deserialize)]
#[serde(transparent)]
pub struct Epoch(pub u64);

/// The epoch and lsn of an entry. The order decides which of two logs is more advanced, by their last entries: a later epoch wins;
/// with equal epochs, the longer log wins.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Default, Serialize, Deserialize)]
pub struct Position {
    /// The entry's epoch.
    pub epoch: Epoch,
    /// The entry's log sequence number: its index.
    pub lsn: Index,
}

/// The timers of nodes and clients.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Timer {
    /// A node repeats its unanswered messages, and checks its timeouts.
    Heartbeat,
    /// A retry after a disk error.
    Disk,
    /// A client's timeout for one node.
    Attempt,
    /// A client's timeout for the whole operation.
    Deadline,
}

/// The log of one replica.
pub(crate) type Log<C> = stormglass_kit::Log<Entry<C>>;

/// One entry of the log.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Entry<C> {
    /// The epoch in which the entry was created.
    pub epoch: Epoch,
    /// The command for the state machine.
    pub command: Command<C>,
}

impl Epoch {
    /// The next epoch.
    #[must_use]
    pub const fn next(self) -> Epoch {
        Epoch(self.0 + 1)
    }
}

impl<C: MachineCommand> LogEntry for Entry<C> {
    type Term = Epoch;
    type Position = Position;

    #[inline]
    fn term(&self) -> Epoch {
        self.epoch
    }

    #[inline]
    fn position(epoch: Epoch, lsn: Index) -> Position {
        Position { epoch, lsn }
    }

    #[inline]
    fn encode(&self) -> EncodedEntry {
        self.command.encode(self.epoch.0)
    }

    fn decode(encoded: EncodedEntry) -> Option<Entry<C>> {
        let (epoch, command) = Command::decode(encoded)?;
        Some(Entry { epoch: Epoch(epoch), command })
    }
}

display_as_number!(Epoch);

impl fmt::Display for Position {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "lsn {} of epoch {}", self.lsn, self.epoch)
    }
}

/// The same as `Display`, for readable logs and timelines.
impl fmt::Debug for Position {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        fmt::Display::fmt(self, f)
    }
}

/// A short text, for readable logs and timelines.
impl<C: fmt::Debug> fmt::Debug for Entry<C> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{:?} of epoch {}", self.command, self.epoch)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn positions_are_ordered_by_epoch_and_then_by_lsn() {
        let at = |epoch, lsn| Position { epoch: Epoch(epoch), lsn: Index(lsn) };
        assert!(at(3, 1) > at(2, 9) && at(2, 9) > at(2, 8));
    }
}
