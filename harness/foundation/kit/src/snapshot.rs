//! Snapshots, which replace the start of a log, and their records in the log file.
//!
//! ```text
//!  [entry of index 7] [digest and length] [48 bytes of the state] [48 bytes] …   [entry 8] [entry 9] …
//!  ╰───────────────────── the snapshot up to index 7 ─────────────────────╯
//! ```
//!
//! The records of the snapshot have a mark in their index.

use std::fmt;
use std::sync::Arc;

use serde::{Deserialize, Serialize};

use crate::RecoveryError;
use crate::command::{EncodedEntry, LogEntry};
use crate::record::Record;
use crate::values::Index;

/// The state after all entries up to an index. It replaces these entries.
#[derive(Clone, PartialEq, Serialize, Deserialize)]
pub struct Snapshot<E> {
    /// The index of the last entry that the snapshot replaces.
    pub index: Index,
    /// This entry.
    pub entry: E,
    /// The digest of the log up to this index.
    pub digest: u64,
    /// The encoded state. The copies of a snapshot share it.
    #[serde(with = "shared_bytes")]
    pub state: Arc<[u8]>,
}

/// Marks the index of a record that belongs to a snapshot.
const MARK: u64 = 1 << 63;
/// How much of the state fits into one record.
const BYTES: usize = size_of::<EncodedEntry>();

impl<E: LogEntry> Snapshot<E> {
    /// The records of this snapshot: the index and the content of each.
    pub(crate) fn records(&self) -> impl Iterator<Item = (Index, EncodedEntry)> {
        let length = self.state.len() as u64;
        let state = self.state.chunks(BYTES).map(|bytes| {
            let mut words = [0; 6];
            for (word, bytes) in words.iter_mut().zip(bytes.chunks(8)) {
                let mut padded = [0; 8];
                padded[..bytes.len()].copy_from_slice(bytes);
                *word = u64::from_le_bytes(padded);
            }
            words
        });
        let header = [self.entry.encode(), [self.digest, length, 0, 0, 0, 0]];
        header.into_iter().chain(state).map(|content| (Index(self.index.0 | MARK), content))
    }
}

/// Reads a snapshot from the first records of a log file.
#[derive(Clone, Debug, Default)]
pub(crate) struct SnapshotReader {
    entry: Option<EncodedEntry>,
    digest: u64,
    length: usize,
    state: Vec<u8>,
}

/// What a snapshot consists of, before its entry is decoded.
pub(crate) struct ReadSnapshot {
    pub(crate) index: Index,
    pub(crate) entry: EncodedEntry,
    pub(crate) digest: u64,
    pub(crate) state: Vec<u8>,
}

impl SnapshotReader {
    /// Whether only a part of a snapshot was read.
    pub(crate) const fn is_incomplete(&self) -> bool {
        self.entry.is_some()
    }

    /// Whether the record belongs to a snapshot.
    #[inline]
    pub(crate) fn is_part(record: &Record) -> bool {
        record.index.0 & MARK != 0
    }

    /// Reads the next record of the snapshot. Returns the snapshot when it is complete.
    pub(crate) fn next(&mut self, record: &Record) -> Option<ReadSnapshot> {
        let content = record.encoded;
        let Some(entry) = self.entry else {
            *self = SnapshotReader { entry: Some(content), ..SnapshotReader::default() };
            return None;
        };
        if self.length == 0 {
            (self.digest, self.length) = (content[0], content[1] as usize);
        } else {
            self.state.extend(content.iter().flat_map(|word| word.to_le_bytes()));
        }
        if self.state.len() < self.length {
            return None;
        }
        let mut state = std::mem::take(&mut self.state);
        state.truncate(self.length);
        self.entry = None;
        Some(ReadSnapshot { index: Index(record.index.0 & !MARK), entry, digest: self.digest, state })
    }
}

impl ReadSnapshot {
    /// Decodes the entry.
    pub(crate) fn decode<E: LogEntry>(self) -> Result<Snapshot<E>, RecoveryError> {
        let ReadSnapshot { index, entry, digest, state } = self;
        let entry = E::decode(entry).ok_or(RecoveryError::Corrupt)?;
        Ok(Snapshot { index, entry, digest, state: state.into() })
    }
}

impl<E: fmt::Debug> fmt::Debug for Snapshot<E> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "snapshot up to index {} of {} bytes", self.index, self.state.len())
    }
}

/// Serializes shared bytes like a vector.
mod shared_bytes {
    use std::sync::Arc;

    use serde::{Deserialize, Deserializer, Serialize, Serializer};

    pub(super) fn serialize<S: Serializer>(bytes: &Arc<[u8]>, serializer: S) -> Result<S::Ok, S::Error> {
        (**bytes).serialize(serializer)
    }

    pub(super) fn deserialize<'de, D: Deserializer<'de>>(from: D) -> Result<Arc<[u8]>, D::Error> {
        Vec::deserialize(from).map(Arc::from)
    }
}
