//! The log: its entries in memory and in the log file.

use std::sync::Arc;

use stormglass_core::context::Context;
use stormglass_core::disk::{DiskError, SyncId};
use stormglass_core::random::mix;
use stormglass_core::system::System;

use crate::RecoveryError;
use crate::command::{LogEntry, hash_entry};
use crate::entries::Entries;
use crate::log_file::LogFile;
use crate::record::Record;
use crate::snapshot::{Snapshot, SnapshotReader};
use crate::values::Index;

/// The log of one node.
#[derive(Clone, Debug)]
pub struct Log<E> {
    slots: Vec<Slot<E>>,
    /// How many entries before the first slot the snapshot has replaced. The first slot has the last entry that the snapshot covers.
    removed: u64,
    snapshot: Option<Snapshot<E>>,
    file: LogFile,
}

#[derive(Clone, Copy, Debug)]
struct Slot<E> {
    entry: E,
    /// A hash of this entry and all earlier ones. Two logs with equal digests at an index are equal up to that index.
    digest: u64,
}

/// The digest of a log after an entry with this hash is appended.
#[inline]
pub(crate) fn chain_digest(previous_digest: u64, hash: u64) -> u64 {
    mix(previous_digest, hash)
}

impl<E: LogEntry> Log<E> {
    /// Reads the log from the file `name`, and starts a sync of it.
    pub fn open<S: System>(name: &str, cx: &mut Context<'_, S>) -> Result<Log<E>, RecoveryError> {
        let mut log = Log::read(name, cx)?;
        log.flush(cx)?;
        Ok(log)
    }

    /// Reads the log from the file `name` and treats it as durable. This is a planted bug: the process may have read data that is only
    /// in the page cache.
    pub fn open_without_sync<S: System>(
        name: &str,
        cx: &mut Context<'_, S>,
    ) -> Result<Log<E>, RecoveryError> {
        let mut log = Log::read(name, cx)?;
        log.file.assume_durable(log.last_index());
        Ok(log)
    }

    fn read<S: System>(name: &str, cx: &mut Context<'_, S>) -> Result<Log<E>, RecoveryError> {
        let mut slots: Vec<Slot<E>> = Vec::new();
        let (mut reader, mut snapshot, mut removed) = (SnapshotReader::default(), None, 0);
        let file = LogFile::open(name, cx, |record| {
            if SnapshotReader::is_part(&record) {
                if let Some(read) = reader.next(&record) {
                    let read: Snapshot<E> = read.decode()?;
                    removed = read.index.previous().0;
                    slots.push(Slot { entry: read.entry, digest: read.digest });
                    snapshot = Some(read);
                }
                return Ok(());
            }
            let Record { index, encoded, hash, .. } = record;
            let kept = index.previous().0.wrapping_sub(removed) as usize;
            if index == Index::ZERO || kept > slots.len() {
                return Err(RecoveryError::Corrupt);
            }
            let entry = E::decode(encoded).ok_or(RecoveryError::Corrupt)?;
            slots.truncate(kept);
            let before = slots.last().map_or(0, |slot| slot.digest);
            let digest = chain_digest(before, hash);
            slots.push(Slot { entry, digest });
            Ok(())
        })?;
        if reader.is_incomplete() {
            return Err(RecoveryError::Corrupt);
        }
        Ok(Log { slots, removed, snapshot, file })
    }

    /// The index of the last entry.
    #[inline]
    #[must_use]
    pub fn last_index(&self) -> Index {
        Index(self.removed + self.slots.len() as u64)
    }

    /// The position of the last entry.
    #[inline]
    #[must_use]
    pub fn last(&self) -> E::Position {
        let term = self.slots.last().map_or(E::Term::default(), |slot| slot.entry.term());
        E::position(term, self.last_index())
    }

    /// The entries, in order, except for those that a snapshot has replaced.
    pub fn iter(&self) -> impl Iterator<Item = &E> {
        self.slots.iter().map(|slot| &slot.entry)
    }

    /// The entry at an index.
    #[inline]
    #[must_use]
    pub fn entry(&self, index: Index) -> Option<&E> {
        self.slot(index).map(|slot| &slot.entry)
    }

    /// The term of the entry at an index; at index 0 the default term. `None` if a snapshot has replaced the entry.
    #[inline]
    #[must_use]
    pub fn term_at(&self, index: Index) -> Option<E::Term> {
        match index {
            Index::ZERO if self.removed == 0 => Some(E::Term::default()),
            _ => self.entry(index).map(LogEntry::term),
        }
    }

    /// The digest of the log up to an index.
    #[inline]
    #[must_use]
    pub fn digest(&self, index: Index) -> Option<u64> {
        match index {
            Index::ZERO if self.removed == 0 => Some(0),
            _ => self.slot(index).map(|slot| slot.digest),
        }
    }

    /// Up to `count` entries, starting at `first`. Empty if a snapshot has replaced the first one.
    #[must_use]
    pub fn entries(&self, first: Index, count: u64) -> Entries<E> {
        let from = first.previous().0.wrapping_sub(self.removed) as usize;
        let to = self.slots.len().min(from.saturating_add(count as usize));
        let slots = self.slots.get(from..to).unwrap_or_default();
        Entries::new(slots.iter().map(|slot| slot.entry))
    }

    /// The index of the first entry of `term` or a later term, among the entries that are left.
    #[must_use]
    pub fn first_index_of(&self, term: E::Term) -> Index {
        let earlier = self.slots.partition_point(|slot| slot.entry.term() < term);
        Index(self.removed + earlier as u64).next()
    }

    /// Appends an entry, and returns its index.
    #[inline]
    pub fn append(&mut self, entry: E) -> Index {
        let encoded = entry.encode();
        let hash = hash_entry(&encoded);
        let before = self.slots.last().map_or(0, |slot| slot.digest);
        self.slots.push(Slot { entry, digest: chain_digest(before, hash) });
        let index = self.last_index();
        self.file.append(index, &encoded, hash);
        index
    }

    /// Removes the entry at `from` and all later ones. The log file still holds them until new entries replace them.
    pub fn truncate(&mut self, from: Index) {
        let kept = from.previous().0.checked_sub(self.removed).expect("a snapshot has only final entries");
        self.slots.truncate(kept as usize);
        self.file.on_truncated(self.last_index());
    }

    /// The latest snapshot, if there is one.
    #[must_use]
    pub const fn snapshot(&self) -> Option<&Snapshot<E>> {
        self.snapshot.as_ref()
    }

    /// Whether the log can be compacted now: the log file of the last snapshot is complete.
    #[must_use]
    pub fn can_compact(&self) -> bool {
        !self.file.is_switching()
    }

    /// From now on, a new log file gets its name before its content is durable. This is a planted bug: a power failure leaves a file with
    /// the right name and without its content.
    pub const fn rename_before_sync(&mut self) {
        self.file.rename_first = true;
    }

    /// Replaces all entries up to `index` by the state after them. A new log file replaces the old one.
    pub fn compact(&mut self, index: Index, state: Arc<[u8]>) {
        let Slot { entry, digest } = *self.slot(index).expect("the state belongs to an entry of this log");
        self.install(Snapshot { index, entry, digest, state }, true);
    }

    /// Replaces the start of the log by a snapshot from another node. `keep` is whether the entries after it stay, because this log has
    /// the last entry of the snapshot.
    pub fn install(&mut self, snapshot: Snapshot<E>, keep: bool) {
        let covered = (snapshot.index.0 - self.removed) as usize;
        let rest = if keep { self.slots.split_off(covered) } else { Vec::new() };
        self.slots = vec![Slot { entry: snapshot.entry, digest: snapshot.digest }];
        self.slots.extend(rest);
        if !keep {
            // The old file has another log.
            self.file.on_truncated(Index::ZERO);
        }
        self.begin_with(snapshot);
    }

    /// Whether the log has an entry of `term` at `index`. A snapshot replaces only final entries, which are equal in all logs.
    #[inline]
    #[must_use]
    pub fn matches(&self, index: Index, term: E::Term) -> bool {
        index.0 <= self.removed || self.term_at(index) == Some(term)
    }

    fn begin_with(&mut self, snapshot: Snapshot<E>) {
        self.removed = snapshot.index.previous().0;
        let first = snapshot.index.next();
        let entries = self.slots[1..].iter().zip(first.0..);
        let entries = entries.map(|(slot, index)| (Index(index), slot.entry.encode()));
        let records: Vec<_> = snapshot.records().chain(entries).collect();
        self.snapshot = Some(snapshot);
        self.file.replace(&records, self.last_index());
    }

    /// Writes new entries to the file, and starts a sync.
    #[inline]
    pub fn flush<S: System>(&mut self, cx: &mut Context<'_, S>) -> Result<(), DiskError> {
        self.file.flush(self.last_index(), cx)
    }

    /// Handles a completed sync.
    pub fn on_synced(&mut self, sync: SyncId, result: &Result<(), DiskError>) {
        self.file.on_synced(sync, result);
    }

    /// The index up to which the log is durable.
    #[inline]
    #[must_use]
    pub fn durable(&self) -> Index {
        self.file.durable()
    }

    #[inline]
    fn slot(&self, index: Index) -> Option<&Slot<E>> {
        self.slots.get(index.0.wrapping_sub(self.removed).wrapping_sub(1) as usize)
    }
}
