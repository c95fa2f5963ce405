//! What a failed sync leaves behind (Rebello et al., *Can Applications Recover from fsync Failures?*, ATC 2020).
//!
//! Any of its pages may have reached the disk. The page cache marks the others as clean too, so a later sync does not write them. But
//! they keep their new content, and the cache writes whole pages: after the next write to such a page, a sync writes all of it.
//!
//! A page is a sector, or the unit that the disk writes atomically if that is larger.

use std::collections::BTreeSet;
use std::ops::Range;

use super::content::units;
use super::file::{Change, ChangeKind, File, untruncated};
use super::power_loss::Written;
use super::{CrashDamage, Disk, SECTOR, WriteMark};
use crate::random::{Draws, Ratio};

/// The clean pages of a file whose content may not be on the disk.
#[derive(Clone, Debug)]
pub(super) struct FailedPages {
    size: usize,
    numbers: BTreeSet<usize>,
}

impl FailedPages {
    /// The bytes that a write of `bytes` makes dirty, in a file of the length `len`.
    pub(super) fn dirtied_by(&self, bytes: Range<usize>, len: usize) -> Range<usize> {
        let Range { mut start, mut end } = bytes;
        let pages = units(&bytes, self.size);
        if !pages.is_empty() && self.numbers.contains(&pages.start) {
            start = pages.start * self.size;
        }
        if !pages.is_empty() && self.numbers.contains(&(pages.end - 1)) {
            end = len.min(pages.end * self.size);
        }
        start..end
    }

    pub(super) fn ranges(&self) -> impl Iterator<Item = Range<usize>> {
        self.numbers.iter().map(|page| page * self.size..(page + 1) * self.size)
    }

    /// A sync has written the pages with these bytes.
    pub(super) fn repair(&mut self, bytes: &Range<usize>) {
        for page in units(bytes, self.size) {
            self.numbers.remove(&page);
        }
    }
}

impl Disk {
    /// Whether a sync that fails with these draws writes nothing, whatever it covers.
    #[doc(hidden)]
    #[must_use]
    pub fn would_write_nothing(draws: &mut Draws) -> bool {
        draws.below(OUTCOMES) == 0
    }

    /// Whether the page cache has content that a failed sync may not have written, and that no later sync has.
    #[doc(hidden)]
    #[must_use]
    pub fn has_failed_pages(&self) -> bool {
        self.files
            .iter()
            .any(|file| file.has_name && file.failed.as_ref().is_some_and(|pages| !pages.numbers.is_empty()))
    }
}

const OUTCOMES: u64 = 4;

/// Which pages a failed sync has written: none, all, or a part, as at a power loss.
fn draw_written(file: &File, draws: &mut Draws) -> Written {
    match draws.below(OUTCOMES) {
        0 => Written::Share(Ratio::ZERO),
        1 => Written::All,
        _ => file.draw_written(draws),
    }
}

impl File {
    /// A sync of the changes before `before` fails. Without `draws`, it has written nothing.
    ///
    /// Changes of the length that it has not written stay pending: they are in the journal of the file system, not in the pages.
    pub(super) fn fail_sync(&mut self, before: WriteMark, atomic: usize, draws: Option<&mut Draws>) {
        let later = self.pending.split_off(self.pending.partition_point(|change| change.mark < before));
        let mut written_lengths = match draws {
            Some(draws) => {
                self.write_back(draw_written(self, draws), atomic, draws, &mut CrashDamage::default())
            }
            None => 0,
        };
        let new = || Box::new(FailedPages { size: atomic.max(SECTOR), numbers: BTreeSet::new() });
        let failed = self.failed.get_or_insert_with(new);
        let size = failed.size;
        let dirty: BTreeSet<usize> = later.iter().flat_map(|change| units(&change.range(), size)).collect();
        let covered = std::mem::take(&mut self.pending);
        for (index, &change) in covered.iter().enumerate() {
            let ChangeKind::Write { offset, start, len } = change.kind else {
                match written_lengths.checked_sub(1) {
                    Some(rest) => written_lengths = rest,
                    None => self.pending.push(change),
                }
                continue;
            };
            for page in units(&change.range(), size) {
                if !dirty.contains(&page) {
                    failed.numbers.insert(page);
                    continue;
                }
                // A write during the sync has made the page dirty again, so the next sync writes this part too.
                let from = offset.max(page * size);
                let to = untruncated((offset + len).min((page + 1) * size), &covered[index..]);
                if from < to {
                    let kind =
                        ChangeKind::Write { offset: from, start: start + from - offset, len: to - from };
                    self.pending.push(Change { kind, ..change });
                }
            }
        }
        self.pending.extend(later);
        self.drop_old_bytes();
    }
}
