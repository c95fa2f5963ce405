//! The log that a node would find on its disk after a power failure that loses all unsynced writes.

use stormglass_core::disk::Disk;

use crate::log::chain_digest;
use crate::record::Replay;
use crate::snapshot::SnapshotReader;
use crate::values::Index;

/// The digests of the log on one disk. Each record is read once, until a new file replaces the log file.
#[derive(Clone, Debug)]
pub struct DurableLog {
    name: String,
    replay: Replay,
    length: usize,
    reader: SnapshotReader,
    /// How many entries before the first digest a snapshot has replaced.
    removed: u64,
    digests: Vec<u64>,
}

impl DurableLog {
    /// The log in the file `name`. [`DurableLog::update`] reads it.
    #[must_use]
    pub fn in_file(name: String) -> DurableLog {
        DurableLog {
            name,
            replay: Replay::default(),
            length: 0,
            reader: SnapshotReader::default(),
            removed: 0,
            digests: Vec::new(),
        }
    }

    /// Reads the records that have become durable since the last call.
    pub fn update(&mut self, disk: &Disk) {
        let file = disk.durable(&self.name).unwrap_or_default();
        if file.len() < self.length || !self.replay.belongs_to(file) {
            // The file was truncated, lost or replaced. Start again.
            *self = DurableLog::in_file(std::mem::take(&mut self.name));
        }
        self.length = file.len();
        while let Some(record) = self.replay.next(file) {
            if SnapshotReader::is_part(&record) {
                if let Some(snapshot) = self.reader.next(&record) {
                    self.removed = snapshot.index.previous().0;
                    self.digests = vec![snapshot.digest];
                }
                continue;
            }
            self.digests.truncate((record.index.previous().0 - self.removed) as usize);
            let before = self.digests.last().copied().unwrap_or_default();
            self.digests.push(chain_digest(before, record.hash));
        }
    }

    /// The digest of the log up to an index.
    #[must_use]
    pub fn digest(&self, index: Index) -> Option<u64> {
        self.digests.get(index.previous().0.checked_sub(self.removed)? as usize).copied()
    }

    /// The index of the last entry.
    #[must_use]
    pub fn last_index(&self) -> Index {
        Index(self.removed + self.digests.len() as u64)
    }
}
