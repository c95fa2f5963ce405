//! An append-only journal on the disk of a node. Each record has `N` words of 64 bits.
//!
//! ```text
//!  bytes  0..4    check    checksum of this record and of the previous checksum
//!         4..8    synced   how many records were known to be durable when this one was written
//!         8..     words    the content of the record
//! ```
//!
//! The format handles three problems:
//!
//! - **Torn writes.** A power loss can keep any part of the unsynced data. The checksum of a torn record is wrong. Checksums are
//!   chained, so a record that survived behind a lost record is not mistaken for the successor of the replacement.
//! - **Corruption.** A record with a wrong checksum is either torn or corrupt. If the `synced` count of a later record includes it, it is
//!   corrupt (Alagappan et al., *Protocol-Aware Recovery for Consensus-Based Storage*, FAST 2018).
//! - **Failed syncs.** A restarted process reads the page cache, which may not be durable: the old process may have died before its
//!   sync, or the sync failed and the pages were dropped (Rebello et al., *Can Applications Recover from fsync Failures?*, ATC
//!   2020). The journal therefore writes and syncs again all records that are not known to be durable.
//!
//! There is at most one sync at a time. It covers all records that were written before it started.
//!
//! Keep votes, epochs and reserved numbers as the last records of small journals. A disk that writes single bytes would tear anything that is overwritten in place.

use crate::context::Context;
use crate::cost;
use crate::disk::{DiskError, FileId, SyncId};
use crate::random::mix;
use crate::system::System;

/// A position in a journal: the number of records before it.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub struct Position(u32);

/// Why a node cannot recover its state from disk.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum RecoveryError {
    /// A disk operation failed. A later attempt may succeed.
    Refused,
    /// A durable record is corrupt. The node must not continue, because it has lost data that it acknowledged.
    Corrupt,
}

impl From<DiskError> for RecoveryError {
    fn from(_: DiskError) -> RecoveryError {
        RecoveryError::Refused
    }
}

/// A journal in one file.
#[derive(Clone, Debug)]
pub struct Journal<const N: usize> {
    file: FileId,
    written: u32,
    synced: u32,
    check: u32,
    /// Encoded records that are not yet written.
    buffer: Vec<u8>,
    /// The sync in progress, and how many records it covers.
    sync: Option<(SyncId, u32)>,
    /// Whether the unsynced records must be written again, because their pages may have been dropped.
    must_rewrite: bool,
    name: Name,
}

/// Whether the name of the file is durable. Without a durable name, the file is lost at a power loss.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Name {
    Volatile,
    Syncing(SyncId),
    Durable,
}

impl<const N: usize> Journal<N> {
    /// Opens the journal with this file name. Calls `keep` for every valid record, in order. Truncates a torn record at the end.
    ///
    /// # Errors
    /// If a disk operation fails, if a durable record is corrupt, or if `keep` returns `None`.
    pub fn open<S: System>(
        name: &str,
        cx: &mut Context<'_, S>,
        mut keep: impl FnMut(&[u64; N]) -> Option<()>,
    ) -> Result<Journal<N>, RecoveryError> {
        let mut disk = cx.disk();
        let file = disk.open(name)?;
        let bytes = disk.read(file)?;
        let read = bytes.len() as u64;
        let mut replay = Replay::default();
        while let Some(words) = replay.next(bytes) {
            keep(&words).ok_or(RecoveryError::Corrupt)?;
        }
        if replay.is_missing_synced_records(bytes) {
            return Err(RecoveryError::Corrupt);
        }
        let valid_len = u64::from(replay.records) * Replay::<N>::RECORD as u64;
        if disk.len(file) > valid_len {
            disk.set_len(file, valid_len)?;
        }
        cx.work(cost::reading(read));
        Ok(Journal {
            file,
            written: replay.records,
            synced: replay.synced,
            check: replay.check,
            buffer: Vec::new(),
            sync: None,
            must_rewrite: replay.synced < replay.records,
            name: Name::Volatile,
        })
    }

    /// Adds a record to the buffer. [`Journal::flush`] writes it. The record is durable when [`Journal::durable`] reaches the
    /// returned position.
    pub fn append(&mut self, words: &[u64; N]) -> Position {
        self.check = encode(&mut self.buffer, self.check, self.synced, words);
        self.end()
    }

    /// The position behind the last record.
    #[must_use]
    pub fn end(&self) -> Position {
        Position(self.written + (self.buffer.len() / Replay::<N>::RECORD) as u32)
    }

    /// The position up to which the journal is durable.
    #[must_use]
    pub fn durable(&self) -> Position {
        if self.name == Name::Durable { Position(self.synced) } else { Position(0) }
    }

    /// Writes the buffered records and starts a sync. Does nothing while a sync is in progress: call it again after that sync.
    ///
    /// # Errors
    /// If a disk operation fails. The next call tries again.
    pub fn flush<S: System>(&mut self, cx: &mut Context<'_, S>) -> Result<(), DiskError> {
        if self.name == Name::Volatile {
            self.name = Name::Syncing(cx.disk().sync_directory());
        }
        if self.sync.is_some() {
            return Ok(());
        }
        let end = |records: u32| records as usize * Replay::<N>::RECORD;
        if self.must_rewrite {
            let from = end(self.synced);
            let mut disk = cx.disk();
            let cached = disk.read(self.file)?[from..].to_vec();
            disk.write(self.file, from as u64, &cached)?;
            self.must_rewrite = false;
        }
        if !self.buffer.is_empty() {
            cx.disk().write(self.file, end(self.written) as u64, &self.buffer)?;
            self.written = self.end().0;
            self.buffer.clear();
        }
        if self.written > self.synced {
            self.sync = Some((cx.disk().sync(self.file), self.written));
        }
        Ok(())
    }

    /// A sync of this journal that has not completed, if there is one.
    #[must_use]
    pub fn pending_sync(&self) -> Option<SyncId> {
        match self.name {
            Name::Syncing(sync) => Some(sync),
            Name::Volatile | Name::Durable => self.sync.map(|(sync, _)| sync),
        }
    }

    /// Handles a completed sync. Call [`Journal::flush`] to start the next one.
    pub fn on_synced(&mut self, completed: SyncId, result: &Result<(), DiskError>) {
        if self.name == Name::Syncing(completed) {
            self.name = if result.is_ok() { Name::Durable } else { Name::Volatile };
        }
        if let Some((_, records)) = self.sync.take_if(|(sync, _)| *sync == completed) {
            match result {
                Ok(()) => self.synced = records,
                Err(_) => self.must_rewrite = true,
            }
        }
    }
}

/// Appends one encoded record to `bytes`. Returns its checksum.
fn encode<const N: usize>(bytes: &mut Vec<u8>, previous_check: u32, synced: u32, words: &[u64; N]) -> u32 {
    let check = check(previous_check, synced, words);
    bytes.extend_from_slice(&check.to_le_bytes());
    bytes.extend_from_slice(&synced.to_le_bytes());
    words.iter().for_each(|word| bytes.extend_from_slice(&word.to_le_bytes()));
    check
}

#[inline]
fn check(previous_check: u32, synced: u32, words: &[u64]) -> u32 {
    let header = u64::from(previous_check) << 32 | u64::from(synced);
    // Never zero, because a hole in the file would then be a valid record.
    (words.iter().fold(header, |check, &word| mix(check, word)) as u32).max(1)
}

/// Reads the valid records of a journal file from its beginning. Can continue after the file has grown.
#[derive(Clone, Copy, Debug, Default)]
pub struct Replay<const N: usize> {
    records: u32,
    check: u32,
    synced: u32,
}

impl<const N: usize> Replay<N> {
    const RECORD: usize = 8 + 8 * N;

    /// The next record of `file`. `None` at the end, or if the record is not valid.
    pub fn next(&mut self, file: &[u8]) -> Option<[u64; N]> {
        let (words, check, synced) = decode(Self::record(file, self.records)?, self.check)?;
        *self = Replay { records: self.records + 1, check, synced };
        Some(words)
    }

    /// Whether the `synced` count of a later record is greater than the number of records that this replay has read.
    fn is_missing_synced_records(&self, file: &[u8]) -> bool {
        let later = |number| {
            let previous_check = u32::from_le_bytes(*Self::record(file, number - 1)?.first_chunk()?);
            decode::<N>(Self::record(file, number)?, previous_check)
        };
        let count = u32::try_from(file.len() / Self::RECORD).unwrap_or(u32::MAX);
        (self.records + 1..count).filter_map(later).any(|(_, _, synced)| synced > self.records)
    }

    /// The bytes of record `number`, counted from zero.
    fn record(file: &[u8], number: u32) -> Option<&[u8]> {
        file.get(number as usize * Self::RECORD..)?.get(..Self::RECORD)
    }
}

/// The valid records of a journal file, the latest first. For monitors that inspect a disk.
pub fn latest_first<const N: usize>(file: &[u8]) -> impl Iterator<Item = [u64; N]> {
    let records = u32::try_from(file.len() / Replay::<N>::RECORD).unwrap_or(u32::MAX);
    (0..records).rev().filter_map(move |number| {
        let stored_check =
            |number| Some(u32::from_le_bytes(*Replay::<N>::record(file, number)?.first_chunk()?));
        let previous = number.checked_sub(1).map_or(Some(0), stored_check)?;
        decode(Replay::<N>::record(file, number)?, previous).map(|(words, ..)| words)
    })
}

/// Decodes one record: its words, its checksum and its `synced` count. `None` if the checksum is wrong.
fn decode<const N: usize>(bytes: &[u8], previous_check: u32) -> Option<([u64; N], u32, u32)> {
    let word = |index: usize| {
        let mut word = [0; 8];
        word.copy_from_slice(&bytes[8 * index..8 * index + 8]);
        u64::from_le_bytes(word)
    };
    let (stored, synced) = (word(0) as u32, (word(0) >> 32) as u32);
    let words = std::array::from_fn(|index| word(index + 1));
    (check(previous_check, synced, &words) == stored).then_some((words, stored, synced))
}

#[cfg(test)]
mod tests {
    use super::*;

    const RECORD: usize = Replay::<7>::RECORD;

    #[test]
    fn a_hole_is_no_record() {
        let hole = [0; 3 * RECORD];
        assert_eq!(Replay::<7>::default().next(&hole), None);
        assert_eq!(latest_first::<7>(&hole).next(), None);
        assert_eq!(Replay::<7>::default().next(&file(&[0])), Some([0; 7]));
    }

    fn file(synced: &[u32]) -> Vec<u8> {
        let (mut bytes, mut check) = (Vec::new(), 0);
        for (number, &synced) in synced.iter().enumerate() {
            check = encode(&mut bytes, check, synced, &[number as u64; 7]);
        }
        bytes
    }

    fn read(bytes: &[u8]) -> Replay<7> {
        let mut replay = Replay::default();
        while replay.next(bytes).is_some() {}
        replay
    }

    /// The replay stops before the record with the flipped bit.
    #[test]
    fn every_single_flipped_bit_is_detected() {
        let valid = file(&[0; 4]);
        assert_eq!(read(&valid).records, 4);
        for bit in 0..valid.len() * 8 {
            let mut bytes = valid.clone();
            bytes[bit / 8] ^= 1 << (bit % 8);
            assert_eq!(read(&bytes).records as usize, bit / 8 / RECORD, "bit {bit}");
        }
    }

    /// An invalid record is corrupt if the `synced` count of a later record includes it. Otherwise it is torn.
    #[test]
    fn corrupt_records_are_distinguished_from_torn_ones() {
        for (synced, corrupt) in [([0, 0, 0, 2], true), ([0, 0, 0, 1], false)] {
            let mut bytes = file(&synced);
            bytes[RECORD + 20] ^= 1;
            assert_eq!(read(&bytes).is_missing_synced_records(&bytes), corrupt);
        }
    }
}
