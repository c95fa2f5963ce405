//! One file: its cached content, its durable content, and the unsynced changes in order.

use std::ops::Range;

use super::WriteMark;
use super::content::{Content, Replaced};
use super::failed_sync::FailedPages;
use super::pages::Pages;
use super::pending::PendingBytes;
use super::sparse::Reserved;

#[derive(Clone, Debug, Default)]
pub(super) struct File {
    pub(super) cached: Content,
    pub(super) durable: Content,
    /// The unsynced changes, in order.
    pub(super) pending: Vec<Change>,
    pub(super) pending_bytes: PendingBytes,
    /// `None` if no sync has failed since the cache was last empty.
    pub(super) failed: Option<Box<FailedPages>>,
    pub(super) reserved: Reserved,
    /// Whether one of the cached names refers to this file.
    pub(super) has_name: bool,
    /// Whether the node will not use it again once it is deleted.
    pub(super) is_closed: bool,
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

impl Change {
    /// The range of the file that this change writes.
    pub(super) const fn range(&self) -> Range<usize> {
        match self.kind {
            ChangeKind::Write { offset, len, .. } => offset..offset + len,
            ChangeKind::SetLen { .. } => 0..0,
        }
    }
}

impl File {
    /// An empty sparse file.
    pub(super) fn sparse() -> File {
        let empty = || Content::Sparse(Pages::default());
        let pending_bytes = PendingBytes::Sparse(Pages::default());
        File { cached: empty(), durable: empty(), pending_bytes, ..File::default() }
    }

    /// Drops the content of a deleted file. An ordinary file keeps it, unless the node has closed it.
    pub(super) fn free(&mut self) {
        if matches!(self.cached, Content::Sparse(_)) {
            *self = File::sparse();
        } else if self.is_closed && self.pending.is_empty() && self.failed.is_none() {
            *self = File::default();
        }
    }

    /// Whether one of these sectors is a hole that is not reserved.
    pub(super) fn lacks_space(&self, sectors: Range<usize>) -> bool {
        let mut sector = self.reserved.skip(sectors.start);
        while sector < sectors.end && !self.cached.is_hole(sector) {
            sector = self.reserved.skip(sector + 1);
        }
        sector < sectors.end
    }

    /// Writes to the cached content at `offset`. A sync will write the same bytes to the disk at `disk_offset`.
    pub(super) fn write(&mut self, mark: WriteMark, offset: usize, disk_offset: usize, bytes: &[u8]) {
        self.cached.put(offset, bytes);
        let kind = match &self.failed {
            Some(failed) if disk_offset == offset => {
                let dirty = failed.dirtied_by(offset..offset + bytes.len(), self.cached.len());
                let mut bytes = vec![0; dirty.len()];
                self.cached.get(dirty.start, &mut bytes);
                let start = self.pending_bytes.append(&bytes, &self.cached, dirty.start);
                ChangeKind::Write { offset: dirty.start, start, len: bytes.len() }
            }
            _ => {
                let start = self.pending_bytes.append(bytes, &self.cached, offset);
                ChangeKind::Write { offset: disk_offset, start, len: bytes.len() }
            }
        };
        self.pending.push(Change { mark, kind });
    }

    pub(super) fn set_len(&mut self, mark: WriteMark, len: usize) {
        self.pending.push(Change { mark, kind: ChangeKind::SetLen { len } });
        self.cached.resize(len);
        self.reserved.truncate(len);
    }

    /// Applies the pending changes before `before` to the durable content.
    pub(super) fn make_durable(&mut self, before: WriteMark) {
        let count = self.pending.partition_point(|change| change.mark < before);
        for change in &self.pending[..count] {
            match change.kind {
                ChangeKind::Write { offset, start, len } => {
                    self.pending_bytes.copy(start, len, &mut self.durable, offset);
                    if let Some(failed) = &mut self.failed {
                        failed.repair(&change.range());
                    }
                }
                ChangeKind::SetLen { len } => self.durable.resize(len),
            }
        }
        if let (Content::Sparse(durable), Content::Sparse(cached)) = (&mut self.durable, &self.cached) {
            for change in &self.pending[..count] {
                durable.share(cached, &change.range());
            }
            // With thousands of files, buffers that are kept for later writes would double the memory.
            if count == self.pending.len() {
                self.pending = Vec::new();
                return self.drop_old_bytes();
            }
        }
        self.pending.drain(..count);
        self.drop_old_bytes();
    }

    /// The same for the changes of the length, and for what the writes have changed in `part`.
    pub(super) fn make_part_durable(&mut self, before: WriteMark, part: Range<usize>) {
        let later = self.pending.split_off(self.pending.partition_point(|change| change.mark < before));
        let (mut inside, mut outside, mut limit) = (Vec::new(), Vec::new(), usize::MAX);
        for &change in self.pending.iter().rev() {
            let ChangeKind::Write { offset, start, len } = change.kind else {
                limit = untruncated(limit, &[change]);
                inside.push(change);
                continue;
            };
            let within = |from: usize, to: usize| {
                let (from, to) = (from.max(offset), to.min(offset + len).min(limit));
                let kind = |len| ChangeKind::Write { offset: from, start: start + from - offset, len };
                (from < to).then(|| Change { kind: kind(to - from), ..change })
            };
            inside.extend(within(part.start, part.end));
            outside.extend(within(part.end, usize::MAX).into_iter().chain(within(0, part.start)));
        }
        for change in inside.into_iter().rev() {
            match change.kind {
                ChangeKind::Write { offset, start, len } => {
                    self.pending_bytes.copy(start, len, &mut self.durable, offset);
                    self.failed.iter_mut().for_each(|failed| failed.repair(&change.range()));
                }
                ChangeKind::SetLen { len } => self.durable.resize(len),
            }
        }
        if let (Content::Sparse(durable), Content::Sparse(cached)) = (&mut self.durable, &self.cached) {
            durable.share(cached, &part);
        }
        self.pending = outside.into_iter().rev().chain(later).collect();
        self.drop_old_bytes();
    }

    /// Undoes the latest change, whose position is `mark`.
    pub(super) fn undo(&mut self, mark: WriteMark, replaced: Replaced, reserved: Reserved) {
        self.reserved = reserved;
        self.cached.restore(replaced);
        self.pending.truncate(self.pending.partition_point(|change| change.mark < mark));
    }

    /// Drops everything that is not durable: the effect of a power loss.
    pub(super) fn lose_cache(&mut self) {
        self.pending.clear();
        self.drop_old_bytes();
        self.failed = None;
        self.cached.copy_from(&self.durable);
        self.reserved.truncate(self.durable.len());
    }

    /// The number of bytes in pending writes.
    pub(super) fn pending_len(&self) -> u64 {
        self.pending.iter().map(|change| change.range().len() as u64).sum()
    }

    /// Removes bytes that no pending write needs. Without this, the buffer of a file that always has a pending write would grow forever.
    pub(super) fn drop_old_bytes(&mut self) {
        let start = |change: &Change| match change.kind {
            ChangeKind::Write { start, .. } => Some(start),
            ChangeKind::SetLen { .. } => None,
        };
        let kept = self.pending.iter().find_map(start).unwrap_or(self.pending_bytes.len());
        if let moved @ 1.. = self.pending_bytes.drop_before(kept) {
            for change in &mut self.pending {
                if let ChangeKind::Write { start, .. } = &mut change.kind {
                    *start -= moved;
                }
            }
        }
    }
}

/// How many of the first `len` bytes of a file none of these changes cuts off.
pub(super) fn untruncated(len: usize, changes: &[Change]) -> usize {
    changes.iter().fold(len, |shortest, change| match change.kind {
        ChangeKind::SetLen { len } => shortest.min(len),
        ChangeKind::Write { .. } => shortest,
    })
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
        assert!(
            file.durable
                .whole()
                .unwrap()
                .chunks(8)
                .zip(0u64..)
                .all(|(bytes, round)| bytes == round.to_le_bytes())
        );
    }
}
