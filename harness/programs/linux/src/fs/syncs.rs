//! Syncs: those that programs wait for, and those that Linux does by itself after a while.

use std::collections::BTreeSet;
use std::ops::Range;
use std::os::unix::fs::MetadataExt;

use nix::errno::Errno;
use stormglass_core::disk::{DiskError, SyncId, SyncTarget};
use stormglass_core::sorted::{SortedMap, SortedSet};

use super::content::{DiskFile, PAGE};
use super::{Attributes, Content, FileSystem, Ino, Inode, Kind, Place};
use crate::clock::{Nanos, SECOND};

/// How often ext4 commits its journal, which has the names.
const COMMIT_INTERVAL: Nanos = 5 * SECOND;
/// Data is written back at every sixth commit (`dirty_expire_centisecs`).
const COMMITS_PER_WRITE_BACK: u32 = 6;

#[derive(Clone, Debug, Default)]
pub(super) struct Syncs {
    /// The syncs in progress, with their files. The names have none.
    running: SortedMap<SyncId, Running>,
    /// Syncs that have failed, until their callers have looked.
    failed: SortedSet<SyncId>,
    unsynced: BTreeSet<Ino>,
    /// The files that were truncated, written and closed since the last commit of the journal.
    rewritten: BTreeSet<Ino>,
    /// The attributes that syncs have made durable, until they are stored.
    synced: Vec<(Ino, Attributes)>,
    /// The files that programs can change through mappings.
    mapped: BTreeSet<Ino>,
    has_unsynced_names: bool,
    /// The folders that have changed since all names were durable.
    changed_folders: BTreeSet<Ino>,
    next_commit: Option<Nanos>,
    commits: u32,
    files_cover_names: bool,
}

impl Syncs {
    pub(super) fn new(files_cover_names: bool) -> Syncs {
        Syncs { files_cover_names, ..Syncs::default() }
    }
}

#[derive(Clone, Debug)]
struct Running {
    file: Option<Ino>,
    is_awaited: bool,
    /// The attributes that it makes durable.
    attributes: Option<Attributes>,
}

/// What the sync of a file covers.
#[derive(Clone, Debug)]
pub(crate) struct Scope {
    /// `None` for all of them.
    pub(crate) bytes: Option<Range<u64>>,
    pub(crate) has_attributes: bool,
}

impl Scope {
    pub(crate) const ALL: Scope = Scope { bytes: None, has_attributes: true };
    pub(crate) const DATA: Scope = Scope { bytes: None, has_attributes: false };
}

impl FileSystem {
    pub(super) fn mark_unsynced(&mut self, ino: Ino) {
        if self.inode(ino).place == Place::Disk {
            self.syncs.unsynced.insert(ino);
            self.events.disk_changed = true;
        }
    }

    pub(super) fn mark_names_unsynced(&mut self, changed: impl Iterator<Item = Ino>) {
        let folders = changed.filter(|ino| self.inodes.get(*ino).is_some_and(Inode::is_folder));
        self.syncs.changed_folders.extend(folders);
        self.syncs.has_unsynced_names = true;
        self.events.disk_changed = true;
    }

    /// A program can now change the file through a mapping.
    pub(crate) fn mark_mapped(&mut self, ino: Ino) {
        if self.inode(ino).place == Place::Disk {
            self.syncs.mapped.insert(ino);
        }
    }

    /// The file on the disk that programs can change by mapping the real file with this number.
    pub(crate) fn mapped_file(&mut self, real: u64) -> Option<Ino> {
        self.syncs.mapped.clone().into_iter().find(|&ino| {
            let mirror = self.disk_file(ino).and_then(|file| file.mirror.as_ref());
            mirror.is_some_and(|it| it.metadata().is_ok_and(|about| about.ino() == real))
        })
    }

    fn disk_file(&mut self, ino: Ino) -> Option<&mut DiskFile> {
        match self.inodes.get_mut(ino)? {
            Inode { kind: Kind::File(Content::Disk(file)), .. } => Some(file),
            _ => None,
        }
    }

    /// The failed syncs that a new descriptor of a file will not report, because a program knows of them.
    pub(crate) fn known_failures(&mut self, ino: Ino) -> u64 {
        self.disk_file(ino).map_or(0, |file| file.reported)
    }

    /// Fails if a sync of the file has failed since a descriptor has `seen` its failures. Each descriptor hears of that once.
    pub(crate) fn report_failures(&mut self, ino: Ino, seen: &mut u64) -> Result<(), Errno> {
        let Some(file) = self.disk_file(ino).filter(|file| file.failures != *seen) else { return Ok(()) };
        (file.reported, *seen) = (file.failures, file.failures);
        Err(self.failed(&DiskError::Io))
    }

    /// Whether a power loss would take changes of a file's data.
    pub(crate) fn is_unsynced(&mut self, ino: Ino) -> bool {
        self.disk_file(ino).map(|file| file.id).is_some_and(|id| self.disk.has_unsynced(id))
    }

    /// ext4 writes such a file when it is closed, but only the next commit of its journal points to the new blocks.
    pub(crate) fn mark_rewritten(&mut self, ino: Ino) {
        self.syncs.rewritten.insert(ino);
    }

    fn begin_rewritten_syncs(&mut self, is_awaited: bool) -> Vec<SyncId> {
        let mut files = std::mem::take(&mut self.syncs.rewritten);
        files.retain(|ino| self.syncs.unsynced.contains(ino));
        files.into_iter().filter_map(|ino| self.begin_file_sync(ino, &Scope::DATA, is_awaited)).collect()
    }

    /// Begins the syncs that a program waits for when it syncs a file or folder.
    pub(crate) fn begin_sync(&mut self, ino: Ino, scope: &Scope) -> Result<Vec<SyncId>, Errno> {
        let Some(own) = self.begin_own_sync(ino, scope)? else { return Ok(Vec::new()) };
        let Syncs { running, has_unsynced_names, files_cover_names, .. } = &self.syncs;
        let are_names_at_risk = *has_unsynced_names || running.values().any(|it| it.file.is_none());
        let with_names = *files_cover_names && are_names_at_risk && !self.inode(ino).is_folder();
        let names = with_names.then(|| self.begin_names_sync(true));
        Ok([own].into_iter().chain(names).chain(self.begin_rewritten_syncs(true)).collect())
    }

    /// `None` if the file or folder is not on the disk, or gone.
    pub(crate) fn begin_own_sync(&mut self, ino: Ino, scope: &Scope) -> Result<Option<SyncId>, Errno> {
        if self.syncs.mapped.contains(&ino) && self.inodes.has(ino) {
            self.write_mapped_pages(ino)?;
        }
        let has_names = self.inodes.get(ino).is_some_and(|it| it.place == Place::Disk && it.is_folder());
        // As in ext4, the sync of a folder that has not changed does nothing.
        if has_names && !self.syncs.changed_folders.contains(&ino) {
            return Ok(None);
        }
        Ok(if has_names { Some(self.begin_names_sync(true)) } else { self.begin_file_sync(ino, scope, true) })
    }

    /// Begins the syncs of all files that have changed, and of the names.
    pub(crate) fn begin_all_syncs(&mut self) -> Result<Vec<SyncId>, Errno> {
        let (mut syncs, was_idle) = (Vec::new(), self.disk.is_idle());
        let in_progress = self.syncs.running.values().filter_map(|it| it.file).collect();
        for ino in &(&self.syncs.unsynced | &self.syncs.mapped) | &in_progress {
            syncs.extend(self.begin_own_sync(ino, &Scope::ALL)?);
        }
        if self.syncs.has_unsynced_names || !was_idle {
            syncs.push(self.begin_names_sync(true));
        }
        Ok(syncs)
    }

    fn begin_names_sync(&mut self, is_awaited: bool) -> SyncId {
        let sync = self.disk.begin_sync(SyncTarget::Directory);
        self.syncs.has_unsynced_names = false;
        self.syncs.running.insert(sync, Running { file: None, is_awaited, attributes: None });
        self.events.disk_changed = true;
        sync
    }

    fn begin_file_sync(&mut self, ino: Ino, scope: &Scope, is_awaited: bool) -> Option<SyncId> {
        let id = self.disk_file(ino)?.id;
        let sync = match &scope.bytes {
            Some(bytes) => {
                self.disk.begin_partial_sync(id, bytes.start / PAGE * PAGE..bytes.end.next_multiple_of(PAGE))
            }
            None => {
                self.syncs.unsynced.remove(&ino);
                self.disk.begin_sync(SyncTarget::File(id))
            }
        };
        let attributes = scope.has_attributes.then(|| self.inode(ino).attributes.clone());
        self.syncs.running.insert(sync, Running { file: Some(ino), is_awaited, attributes });
        self.events.disk_changed = true;
        Some(sync)
    }

    /// Notes the end of a sync. [`FileSystem::store_synced`] follows when the machine has its disk.
    pub(crate) fn end_sync(&mut self, sync: SyncId, result: &Result<(), DiskError>) {
        let Some(running) = self.syncs.running.remove(&sync) else { return };
        if result.is_ok() {
            let Syncs { running: others, has_unsynced_names, changed_folders, .. } = &mut self.syncs;
            if running.file.is_none() && !*has_unsynced_names && others.values().all(|it| it.file.is_some()) {
                changed_folders.clear();
            }
            return self.syncs.synced.extend(running.file.zip(running.attributes));
        }
        self.events.disk_failed = true;
        self.syncs.has_unsynced_names |= running.file.is_none();
        if running.is_awaited {
            self.syncs.failed.insert(sync);
        }
        if let Some(file) = running.file.and_then(|ino| self.disk_file(ino)) {
            file.failures += 1;
        }
    }

    pub(crate) fn store_synced(&mut self) {
        for (ino, attributes) in std::mem::take(&mut self.syncs.synced) {
            if self.inodes.get(ino).is_some_and(|inode| inode.links > 0) {
                self.record_synced(ino, &attributes);
            }
        }
    }

    pub(crate) fn has_awaited_syncs(&self) -> bool {
        self.syncs.running.values().any(|sync| sync.is_awaited)
    }

    pub(crate) fn running_syncs(&self) -> Vec<SyncId> {
        self.syncs.running.keys().copied().collect()
    }

    pub(crate) fn have_ended(&self, syncs: &[SyncId]) -> bool {
        syncs.iter().all(|sync| !self.syncs.running.contains_key(sync))
    }

    /// The result of syncs that have ended.
    pub(crate) fn take_result(&mut self, syncs: &[SyncId]) -> Result<(), Errno> {
        let failures = syncs.iter().filter(|sync| self.syncs.failed.remove(sync)).count();
        self.events.disk_failed |= failures > 0;
        if failures == 0 { Ok(()) } else { Err(Errno::EIO) }
    }

    /// Syncs what has been unsynced for long enough. Returns when to call this again, by the same monotonic clock.
    pub(crate) fn write_back(&mut self, now: Nanos) -> Option<Nanos> {
        if self.syncs.next_commit.take_if(|at| *at <= now).is_some() {
            self.commit();
        }
        let Syncs { unsynced, mapped, has_unsynced_names, next_commit, .. } = &mut self.syncs;
        if *has_unsynced_names || !unsynced.is_empty() || !mapped.is_empty() {
            next_commit.get_or_insert(now + COMMIT_INTERVAL);
        }
        *next_commit
    }

    fn commit(&mut self) {
        self.syncs.commits += 1;
        self.syncs.mapped.retain(|ino| self.inodes.has(*ino));
        for ino in self.syncs.mapped.clone() {
            // On a full disk, the pages stay in the mapping.
            _ = self.write_mapped_pages(ino);
        }
        if self.syncs.commits.is_multiple_of(COMMITS_PER_WRITE_BACK) {
            for ino in std::mem::take(&mut self.syncs.unsynced) {
                self.begin_file_sync(ino, &Scope::ALL, false);
            }
        }
        self.begin_rewritten_syncs(false);
        if self.syncs.has_unsynced_names {
            self.begin_names_sync(false);
        }
    }
}
