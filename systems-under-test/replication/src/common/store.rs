//! A log with snapshots, and state transfer: a replica that needs entries which a snapshot has replaced gets the snapshot.

use serde::{Deserialize, Serialize};
use stormglass_kit::{Entries, ExactlyOnce, Index, RecoveryError, Snapshot, StateMachine};

use super::{Entry, Execution, Log, Position, Storage, common_at_most};

/// A piece of a log, on its way to another replica.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Transfer<C> {
    /// The state up to `previous`, if the receiver may lack entries that the sender no longer has.
    pub snapshot: Option<Box<Snapshot<Entry<C>>>>,
    /// The entry before the first of `entries`.
    pub previous: Position,
    /// The entries to store.
    pub entries: Entries<Entry<C>>,
}

impl<C> Transfer<C> {
    /// The end of the piece.
    pub(crate) fn last(&self) -> Position {
        let entries = self.entries.as_slice();
        let epoch = entries.last().map_or(self.previous.epoch, |entry| entry.epoch);
        Position { epoch, lsn: self.previous.lsn.plus(entries.len() as u64) }
    }
}

/// What a transfer did to the entries that a log had before.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Change {
    /// All of them stay.
    Extended,
    /// The last ones were replaced by those of the sender.
    Rewound,
    /// A snapshot replaced all of them.
    Installed,
}

/// The files of a replica, and the state after the entries that it knows to be committed.
#[derive(Clone, Debug)]
pub(crate) struct Store<M: StateMachine> {
    pub(crate) files: Storage<M::Command>,
    pub(crate) committed: Execution<M>,
}

impl<M: StateMachine> Store<M> {
    /// Starts from the snapshot in the files, if there is one.
    pub(crate) fn new(files: Storage<M::Command>) -> Result<Store<M>, RecoveryError> {
        let committed = match files.log.snapshot() {
            Some(snapshot) => restore(snapshot).ok_or(RecoveryError::Corrupt)?,
            None => Execution::default(),
        };
        Ok(Store { files, committed })
    }

    #[inline]
    pub(crate) fn log(&self) -> &Log<M::Command> {
        &self.files.log
    }

    /// The log from `first` to `last`, with at most `limit` entries.
    pub(crate) fn transfer(&self, first: Index, last: Index, limit: u32) -> Transfer<M::Command> {
        let log = self.log();
        let snapshot = log.snapshot().filter(|snapshot| first <= snapshot.index).cloned().map(Box::new);
        let lsn = first.previous().max(self.compacted()).min(log.last_index());
        let epoch = log.term_at(lsn).expect("the entry is between the snapshot and the end of the log");
        let entries = log.entries(lsn.next(), last.0.saturating_sub(lsn.0).min(u64::from(limit)));
        Transfer { snapshot, previous: Position { epoch, lsn }, entries }
    }

    /// Makes the log equal to the sender's, up to the end of the transfer. If it already is, it keeps its later entries: the message may
    /// be old. If the transfer does not fit, the error is the entry after which the sender should continue.
    pub(crate) fn accept(&mut self, transfer: Transfer<M::Command>) -> Result<Change, Index> {
        let Transfer { snapshot, previous, entries } = transfer;
        let mut change = Change::Extended;
        if !self.has(previous) {
            let until = common_at_most(self.log(), previous.lsn).max(self.committed.applied);
            let snapshot = snapshot.filter(|_| self.log().can_compact()).ok_or(until)?;
            self.committed = restore(&snapshot).ok_or(until)?;
            self.files.log.install(*snapshot, false);
            change = Change::Installed;
        }
        for (&entry, lsn) in entries.as_slice().iter().zip((previous.lsn.0 + 1..).map(Index)) {
            if self.has(Position { epoch: entry.epoch, lsn }) {
                continue;
            }
            if lsn <= self.log().last_index() {
                self.files.log.truncate(lsn);
                change = Change::Rewound;
            }
            self.files.log.append(entry);
        }
        Ok(change)
    }

    /// Replaces the committed entries by a snapshot if there are at least `count`.
    pub(crate) fn compact_after(&mut self, count: u32) {
        let index = self.committed.applied;
        let enough = self.compacted().plus(u64::from(count))..=self.log().last_index();
        if enough.contains(&index) && self.log().can_compact() {
            self.files.log.compact(index, self.committed.state.snapshot().into());
        }
    }

    /// Whether the log has this entry. A snapshot has only committed entries, which are equal in all logs.
    fn has(&self, entry: Position) -> bool {
        entry.lsn <= self.compacted() || self.log().term_at(entry.lsn) == Some(entry.epoch)
    }

    fn compacted(&self) -> Index {
        self.log().snapshot().map_or(Index::ZERO, |snapshot| snapshot.index)
    }
}

fn restore<M: StateMachine>(snapshot: &Snapshot<Entry<M::Command>>) -> Option<Execution<M>> {
    Some(Execution { state: ExactlyOnce::restore(&snapshot.state).ok()?, applied: snapshot.index })
}
