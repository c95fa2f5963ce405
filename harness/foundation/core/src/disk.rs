//! A simulated disk with a page cache. Reads see a write immediately; the write survives a power loss only after a sync.
//!
//! Every file has *cached* content, which reads return, and *durable* content, which survives a power loss. The disk also keeps an
//! ordered list of unsynced changes. When a sync completes, the changes made before it started become durable.
//!
//! There are two kinds of crashes, see [`CrashLoss`]:
//!
//! - The *process* dies. The page cache survives: the restarted process reads everything that was written, synced or not.
//! - The *host* loses power. Durable content survives, and possibly some unsynced changes that were being written back
//!   (`disk/power_loss.rs`). File names change in order, as in a journaling file system: a prefix of the unsynced creations,
//!   renames and removals survives.
//!
//! A failed sync may have written any part of its changes: see `disk/failed_sync.rs`.
//!
//! A host can have several drives instead of one disk: see `disk/drives.rs`.
//!
//! A sparse file takes memory only for the pages that were written: see `disk/sparse.rs`.
//!
//! The engine decides how long a sync takes. A disk is a plain value that can be cloned.
//!
//! `docs/reference/faults.md` has the rules.
//!
//! # Design
//!
//! **A process that dies leaves its writes in the page cache.** The restarted process reads them, and a later power loss can still remove them. A system that answers on the basis of what it read, without a
//! sync of its own, is caught.
//!
//! *Rejected*: a process crash that makes its writes durable. It would hide exactly these bugs.
//!
//! **A crash in recovery also tries the extremes.** If each of thirty sectors survives with a probability of one half, a crash almost never keeps only the header, or all but the header. Yet these states look
//! most like valid ones. `unsynced = "any"` draws them often. The crashes that a nemesis draws keep only a random share of the sectors:
//! another choice would change the runs of existing seeds.
//!
//! **A recovery ends when a node waits for nothing.** All its syncs have completed, and `Node::awaits` returns nothing. So a crash can happen at any position of a recovery, and each position can be
//! tried once.
//!
//! **A sparse file differs only in its memory.** A database may reserve 64 MB for a log and write a few pages of it. A sparse file stores only the pages that were written, and its two contents share
//! equal pages. Syncs, crashes and faults use the same code for both kinds of files, and a test compares them on random sequences of operations.
//! Bit rot spares the holes of a sparse file. Unsynced writes stay in the list until a sync, however many there are, and share their whole pages with the cache.
//!
//! *Rejected*: pages for all files. Nodes borrow the whole content of a file as one slice.
//!
//! **Folders are metadata in the journal of names.** The disk has flat names. A file system on top of it keeps its folders and links as keys and values. Each update is one entry of the journal that
//! orders the changes of names, so a rename is atomic, and a power loss keeps a prefix of both kinds of entries.

use std::collections::BTreeMap;
use std::fmt;

use serde::{Deserialize, Serialize};

use content::units;
use crash::Undo;
use drives::Drives;
use file::File;
use names::{Metadata, NameChange};

mod bit_rot;
mod content;
mod dense;
pub(crate) mod disk_fault;
mod crash;
mod describe;
mod drives;
mod failed_sync;
mod file;
#[allow(missing_docs, reason = "its items are hidden")]
pub(crate) mod losses;
mod names;
mod operating_system;
mod pages;
mod pending;
mod power_loss;
mod sparse;
mod syncs;

#[cfg(test)]
mod model_tests;
#[cfg(test)]
mod sparse_tests;
#[cfg(test)]
mod tests;

pub use crash::{CrashDamage, CrashLoss};
pub use disk_fault::{DiskFault, DiskFaultKind};
#[doc(hidden)]
pub use losses::{Entry, Loss, Paths};
pub use power_loss::SECTOR;
pub(crate) use syncs::Action;
#[doc(hidden)]
pub use {disk_fault::replace_disk_faults, losses::losses_by_path};

/// A file of one disk. The id stays valid across restarts and renames.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct FileId(u32);

/// A sync of one disk. Ids are never reused.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct SyncId(u64);

/// The position of a change in the order of all changes of one disk.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct WriteMark(u64);

/// What a sync makes durable.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum SyncTarget {
    /// The content of one file.
    File(FileId),
    /// The names of all files, and the metadata.
    Directory,
}

/// Why a disk operation failed.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum DiskError {
    /// There is no file with this name.
    NotFound,
    /// An input/output error. After a failed sync, it is unknown which of the latest writes are durable.
    Io,
    /// The disk is full.
    Full,
}

impl fmt::Display for DiskError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            DiskError::NotFound => "no such file",
            DiskError::Io => "input/output error",
            DiskError::Full => "no space left on the disk",
        })
    }
}

impl std::error::Error for DiskError {}

/// The result of a sync.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum SyncFate {
    /// The sync succeeds. Its changes are durable.
    Durable,
    /// The sync returns an error and drops its changes from the list of unsynced changes. A later successful sync writes them
    /// only if their page was written again. Linux behaves like this (Rebello et al., ATC 2020).
    Failed,
    /// The sync returns success, but its changes are still in the cache of the device. They become durable with the next
    /// successful sync, and are lost if the host loses power before it.
    Lied,
}

/// The disk of one host.
#[derive(Clone, Debug, Default)]
pub struct Disk {
    files: Vec<File>,
    names: BTreeMap<String, FileId>,
    durable_names: BTreeMap<String, FileId>,
    pending_names: Vec<(WriteMark, NameChange)>,
    metadata: Option<Box<Metadata>>,
    syncs: Vec<Sync>,
    changes: u64,
    syncs_begun: u64,
    /// The active faults.
    disk_faults: Vec<DiskFault>,
    /// What the changes of the current step replaced, newest last. `None` if no crash can happen within the step.
    undo: Option<Vec<Undo>>,
    drives: Option<Box<Drives>>,
}

#[derive(Clone, Copy, Debug)]
struct Sync {
    id: SyncId,
    target: SyncTarget,
    /// The sync covers the changes before this one.
    before: WriteMark,
    /// The first byte and the end of the part that it covers; `None` for the whole file.
    part: Option<(usize, usize)>,
}

impl Disk {
    /// Whether the disk has never been used. Unused disks are equal.
    #[inline]
    pub(crate) fn is_pristine(&self) -> bool {
        self.changes == 0
            && self.syncs_begun == 0
            && self.files.is_empty()
            && self.names.is_empty()
            && self.disk_faults.is_empty()
            && self.undo.is_none()
    }

    /// An empty disk.
    #[must_use]
    pub fn new() -> Disk {
        Disk::default()
    }

    /// Opens a file. Creates it if it does not exist, and then also returns the mark of this change.
    pub fn open(&mut self, name: &str) -> Result<(FileId, Option<WriteMark>), DiskError> {
        if let Some(&file) = self.names.get(name) {
            return Ok((file, None));
        }
        self.create(name, File::default()).map(|(file, mark)| (file, Some(mark)))
    }

    fn create(&mut self, name: &str, empty: File) -> Result<(FileId, WriteMark), DiskError> {
        if self.is_full() {
            return Err(DiskError::Full);
        }
        let file = FileId(u32::try_from(self.files.len()).map_err(|_| DiskError::Full)?);
        self.files.push(empty);
        Ok((file, self.change_names(NameChange::Create(name.to_owned(), file))))
    }

    /// Whether a file with this name exists. The name may not be durable.
    #[must_use]
    pub fn exists(&self, name: &str) -> bool {
        self.names.contains_key(name)
    }

    /// The names of all files in order, including names that are not durable.
    pub fn names(&self) -> impl Iterator<Item = &str> {
        self.names.keys().map(String::as_str)
    }

    /// The cached content of a file.
    ///
    /// # Panics
    /// If the file is sparse.
    pub fn read(&mut self, file: FileId) -> Result<&[u8], DiskError> {
        self.check_read()?;
        Ok(self.files[file.0 as usize].cached.whole().expect("a sparse file is read with `read_at`"))
    }

    /// Fails if a fault affects this read.
    fn check_read(&mut self) -> Result<(), DiskError> {
        let fails = |kind: &DiskFaultKind| match kind {
            DiskFaultKind::Unreadable(rate) => Some(*rate),
            _ => None,
        };
        if !self.disk_faults.is_empty() && self.triggers(fails).is_some() {
            return Err(DiskError::Io);
        }
        Ok(())
    }

    /// The cached length of a file, in bytes.
    #[must_use]
    pub fn len(&self, file: FileId) -> u64 {
        self.files[file.0 as usize].cached.len() as u64
    }

    /// The durable content of a file. `None` if there is no durable file with this name, or if it is sparse.
    #[must_use]
    pub fn durable(&self, name: &str) -> Option<&[u8]> {
        self.durable_names.get(name).and_then(|file| self.files[file.0 as usize].durable.whole())
    }

    /// The cached content of a file, by name. `None` if there is no file with this name, or if it is sparse.
    #[must_use]
    pub fn cached(&self, name: &str) -> Option<&[u8]> {
        self.names.get(name).and_then(|file| self.files[file.0 as usize].cached.whole())
    }

    /// Writes `bytes` at `offset` of the cached content.
    pub fn write(&mut self, file: FileId, offset: u64, bytes: &[u8]) -> Result<WriteMark, DiskError> {
        let offset = usize::try_from(offset).map_err(|_| DiskError::Full)?;
        let disk_offset = self.disk_offset(file, offset, bytes.len())?;
        let mark = self.next_mark();
        self.remember(mark, file, offset, offset + bytes.len());
        self.files[file.0 as usize].write(mark, offset, disk_offset, bytes);
        Ok(mark)
    }

    /// The offset at which a write will reach the disk. It differs from `offset` if a fault misdirects the write.
    fn disk_offset(&mut self, file: FileId, offset: usize, len: usize) -> Result<usize, DiskError> {
        if self.disk_faults.is_empty() {
            return Ok(offset);
        }
        let content = &self.files[file.0 as usize];
        let fills_hole = || content.lacks_space(units(&(offset..offset + len), SECTOR));
        if (offset + len > content.cached.len() || fills_hole()) && self.is_full() {
            return Err(DiskError::Full);
        }
        let has_data = len > 0 && self.is_live(file);
        if !has_data || !self.is_exposed(file) {
            return Ok(offset);
        }
        let misdirected = |kind: &DiskFaultKind| match kind {
            DiskFaultKind::Misdirected(rate) => Some(*rate),
            _ => None,
        };
        // Count one sector behind the end of the file, so that there is always a wrong sector.
        let correct = (offset / SECTOR) as u64;
        let sectors = (self.len(file) / SECTOR as u64 + 2).max(correct + 1);
        Ok(match self.triggers(misdirected) {
            Some(mut draws) => {
                self.damage_drive();
                let drawn = draws.below(sectors - 1);
                let wrong = drawn + u64::from(drawn >= correct);
                wrong as usize * SECTOR + offset % SECTOR
            }
            None => offset,
        })
    }

    /// Truncates the cached content to `len` bytes, or extends it with zeros.
    pub fn set_len(&mut self, file: FileId, len: u64) -> Result<WriteMark, DiskError> {
        if len > self.len(file) && self.is_full() {
            return Err(DiskError::Full);
        }
        let mark = self.next_mark();
        let len = usize::try_from(len).map_err(|_| DiskError::Full)?;
        self.remember(mark, file, len, usize::MAX);
        self.files[file.0 as usize].set_len(mark, len);
        Ok(mark)
    }

    /// Renames a file. Replaces an existing file with the new name.
    pub fn rename(&mut self, from: &str, to: &str) -> Result<WriteMark, DiskError> {
        if !self.exists(from) {
            return Err(DiskError::NotFound);
        }
        Ok(self.change_names(NameChange::Rename(from.to_owned(), to.to_owned())))
    }

    /// Deletes a file.
    pub fn remove(&mut self, name: &str) -> Result<WriteMark, DiskError> {
        if !self.exists(name) {
            return Err(DiskError::NotFound);
        }
        Ok(self.change_names(NameChange::Remove(name.to_owned())))
    }

    fn next_mark(&mut self) -> WriteMark {
        let mark = WriteMark(self.changes);
        self.changes += 1;
        mark
    }
}
