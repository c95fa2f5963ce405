//! One file: its cached content, its durable content, and the unsynced changes in order.

use super::WriteMark;

#[derive(Clone, Debug, Default)]
pub(super) struct File {
    pub(super) cached: Vec<u8>,
    pub(super) durable: Vec<u8>,
    /// The unsynced changes, in order.
    pub(super) pending: Vec<Change>,
    /// The bytes of all pending writes. One buffer avoids an allocation for each write.
    pub(super) pending_bytes: Vec<u8>,
}

#[derive(Clone, Copy, Debug)]
pub(super) struct Change {
    pub(super) mark: WriteMark,
    pub(super) kind: ChangeKind,
}

#[derive(Clone, Copy, Debug)]
pub(super) enum ChangeKind {
    Write { offset: usize, start: usize, len: usize },
    SetLen { len: usize },
}

/// What one change replaced in the cache.
#[derive(Clone, Debug)]
pub(super) struct Replaced {
    len: usize,
    offset: usize,
    bytes: Vec<u8>,
}

impl File {
    /// Writes to the cached content at `offset`. A sync will write the same bytes to the disk at `disk_offset`.
    pub(super) fn write(&mut self, mark: WriteMark, offset: usize, disk_offset: usize, bytes: &[u8]) {
        let start = self.pending_bytes.len();
        self.pending_bytes.extend_from_slice(bytes);
        let kind = ChangeKind::Write { offset: disk_offset, start, len: bytes.len() };
        self.pending.push(Change { mark, kind });
        put(&mut self.cached, offset, bytes);
    }

    /// Flips one bit of the durable content.
    pub(super) fn flip(&mut self, bit: u64) {
        self.durable[(bit / 8) as usize] ^= 1 << (bit % 8);
    }

    pub(super) fn set_len(&mut self, mark: WriteMark, len: usize) {
        self.pending.push(Change { mark, kind: ChangeKind::SetLen { len } });
        self.cached.resize(len, 0);
    }

    /// Applies the pending changes before `before` to the durable content.
    pub(super) fn make_durable(&mut self, before: WriteMark) {
        let count = self.pending.partition_point(|change| change.mark < before);
        for change in &self.pending[..count] {
            match change.kind {
                ChangeKind::Write { offset, start, len } => {
                    put(&mut self.durable, offset, &self.pending_bytes[start..start + len]);
                }
                ChangeKind::SetLen { len } => self.durable.resize(len, 0),
            }
        }
        self.pending.drain(..count);
        self.drop_old_bytes();
    }

    /// Drops the pending writes before `before`, so that they never become durable. Changes of the length stay pending: they are in
    /// the journal of the file system, not in the pages that failed.
    pub(super) fn drop_writes(&mut self, before: WriteMark) {
        self.pending
            .retain(|change| change.mark >= before || matches!(change.kind, ChangeKind::SetLen { .. }));
        self.drop_old_bytes();
    }

    /// The cached bytes between two offsets, and the length of the file: enough to undo a change of this range or of the length.
    pub(super) fn replaced(&self, from: usize, to: usize) -> Replaced {
        let len = self.cached.len();
        let offset = from.min(len);
        Replaced { len, offset, bytes: self.cached[offset..to.clamp(offset, len)].to_vec() }
    }

    /// Undoes the latest change, whose position is `mark`.
    pub(super) fn undo(&mut self, mark: WriteMark, replaced: &Replaced) {
        let Replaced { len, offset, bytes } = replaced;
        self.cached.resize(*len, 0);
        self.cached[*offset..*offset + bytes.len()].copy_from_slice(bytes);
        self.pending.truncate(self.pending.partition_point(|change| change.mark < mark));
    }

    /// Drops everything that is not durable: the effect of a power loss.
    pub(super) fn lose_cache(&mut self) {
        self.pending.clear();
        self.pending_bytes.clear();
        self.cached.clone_from(&self.durable);
    }

    /// The number of bytes in pending writes.
    pub(super) fn pending_len(&self) -> u64 {
        let len = |change: &Change| match change.kind {
            ChangeKind::Write { len, .. } => len as u64,
            ChangeKind::SetLen { .. } => 0,
        };
        self.pending.iter().map(len).sum()
    }

    /// Removes bytes that no pending write needs, when they are at least half of the buffer. Without this, the buffer of a file that
    /// always has a pending write would grow forever.
    fn drop_old_bytes(&mut self) {
        let start = |change: &Change| match change.kind {
            ChangeKind::Write { start, .. } => Some(start),
            ChangeKind::SetLen { .. } => None,
        };
        let kept = self.pending.iter().find_map(start).unwrap_or(self.pending_bytes.len());
        if kept * 2 >= self.pending_bytes.len() {
            self.pending_bytes.drain(..kept);
            for change in &mut self.pending {
                if let ChangeKind::Write { start, .. } = &mut change.kind {
                    *start -= kept;
                }
            }
        }
    }
}

/// Writes `bytes` at `offset`. Fills a gap before them with zeros.
pub(super) fn put(content: &mut Vec<u8>, offset: usize, bytes: &[u8]) {
    let end = offset + bytes.len();
    if offset == content.len() {
        content.extend_from_slice(bytes);
        return;
    }
    if content.len() < end {
        content.resize(end, 0);
    }
    content[offset..end].copy_from_slice(bytes);
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_buffer_of_a_file_that_always_has_a_pending_write_stays_small() {
        let mut file = File::default();
        for round in 0..10_000u64 {
            file.write(WriteMark(round), round as usize * 8, round as usize * 8, &round.to_le_bytes());
            // The sync of the previous write completes. One write is always pending.
            file.make_durable(WriteMark(round));
            assert!(file.pending_bytes.len() <= 16, "round {round}: {} bytes", file.pending_bytes.len());
        }
        file.make_durable(WriteMark(10_000));
        assert_eq!(file.durable, file.cached);
        assert!(file.durable.chunks(8).zip(0u64..).all(|(bytes, round)| bytes == round.to_le_bytes()));
    }
}
