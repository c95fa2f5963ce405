//! Sparse files, and access to parts of a file, as the model of an operating system needs them.
//!
//! A sparse file behaves like any other, but it takes memory only for the pages that were written. So it cannot be read as a whole.

use std::ops::Range;

use super::content::units;
use super::file::File;
use super::{Disk, DiskError, FileId, SECTOR};

impl Disk {
    /// Opens a file. Creates a sparse file if it does not exist.
    ///
    /// Read a sparse file with [`Disk::read_at`]. Do not use it after it was removed or replaced: its content is dropped as soon as
    /// that change is durable.
    pub fn open_sparse(&mut self, name: &str) -> Result<FileId, DiskError> {
        match self.file(name) {
            Some(file) => Ok(file),
            None => Ok(self.create(name, File::sparse())?.0),
        }
    }

    /// The file with this name. The name may not be durable.
    #[must_use]
    pub fn file(&self, name: &str) -> Option<FileId> {
        self.names.get(name).copied()
    }

    /// Copies the cached content from `offset` on into `buffer`. Returns the number of bytes, which is smaller at the end of the file.
    pub fn read_at(&mut self, file: FileId, offset: u64, buffer: &mut [u8]) -> Result<usize, DiskError> {
        self.check_read()?;
        Ok(self.peek_at(file, offset, buffer))
    }

    /// The same as [`Disk::read_at`], but faults have no effect on it.
    pub fn peek_at(&self, file: FileId, offset: u64, buffer: &mut [u8]) -> usize {
        let count = self.len(file).saturating_sub(offset).min(buffer.len() as u64) as usize;
        if count > 0 {
            self.files[file.0 as usize].cached.get(offset as usize, &mut buffer[..count]);
        }
        count
    }

    /// The ranges of the cached content that were written, in ascending order. They consist of whole sectors, except at the end of
    /// the file. All other bytes are zeros.
    #[must_use]
    pub fn extents(&self, file: FileId) -> Vec<Range<u64>> {
        let extents = self.files[file.0 as usize].cached.extents();
        extents.into_iter().map(|extent| extent.start as u64..extent.end as u64).collect()
    }

    /// The durable length of a file. `None` if there is no durable file with this name.
    #[must_use]
    pub fn durable_len(&self, name: &str) -> Option<u64> {
        self.durable_names.get(name).map(|file| self.files[file.0 as usize].durable.len() as u64)
    }

    /// Reserves space for the part of `bytes` that is within the file, as `fallocate` does. Writes there succeed on a full disk, until
    /// the file is truncated. On a full disk, this fails unless the bytes already have space.
    pub fn reserve(&mut self, file: FileId, bytes: Range<u64>) -> Result<(), DiskError> {
        let len = self.len(file);
        let sectors = units(&(bytes.start.min(len) as usize..bytes.end.min(len) as usize), SECTOR);
        let index = file.0 as usize;
        if !self.disk_faults.is_empty() && self.files[index].lacks_space(sectors.clone()) && self.is_full() {
            return Err(DiskError::Full);
        }
        self.files[index].reserved.add(sectors);
        Ok(())
    }

    /// Whether a file has changes that no sync has completed.
    #[must_use]
    pub fn has_unsynced(&self, file: FileId) -> bool {
        !self.files[file.0 as usize].pending.is_empty()
    }

    /// Whether a change that needs space can succeed. The answer `false` counts as an effect of the fault that fills the disk.
    pub fn has_space(&mut self) -> bool {
        !self.is_full()
    }
}

/// The sectors of a file that have space on the disk, even if nothing was written to them.
#[derive(Clone, Debug, Default)]
pub(super) struct Reserved {
    /// The ranges are in ascending order. None is empty, and no two touch.
    sectors: Vec<Range<usize>>,
}

impl Reserved {
    fn add(&mut self, mut new: Range<usize>) {
        if new.is_empty() {
            return;
        }
        let touched = self.sectors.partition_point(|old| old.end < new.start)
            ..self.sectors.partition_point(|old| old.start <= new.end);
        for old in &self.sectors[touched.clone()] {
            new = new.start.min(old.start)..new.end.max(old.end);
        }
        self.sectors.splice(touched, [new]);
    }

    /// Releases the sectors behind the first `len` bytes.
    pub(super) fn truncate(&mut self, len: usize) {
        self.sectors.retain_mut(|sectors| {
            sectors.end = sectors.end.min(len.div_ceil(SECTOR));
            sectors.start < sectors.end
        });
    }

    /// The first sector from `sector` on that is not reserved.
    pub(super) fn skip(&self, sector: usize) -> usize {
        let next = self.sectors.get(self.sectors.partition_point(|sectors| sectors.end <= sector));
        next.filter(|sectors| sectors.start <= sector).map_or(sector, |sectors| sectors.end)
    }
}
