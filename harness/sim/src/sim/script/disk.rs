//! The files of a node that is down.

use stormglass_core::disk::{Disk, DiskError, SyncFate, SyncTarget};

/// The disk of a stopped node, in [`Script::change_disk`](super::Script::change_disk). Each change is durable at once.
///
/// Its methods panic if a file that they need is missing, or if a fault of the disk is active.
pub struct StoppedDisk {
    pub(super) disk: Disk,
    /// For the story.
    pub(super) changes: Vec<String>,
}

impl StoppedDisk {
    /// The names of all files, in order.
    #[must_use]
    pub fn names(&self) -> Vec<String> {
        self.disk.names().map(str::to_owned).collect()
    }

    /// The content of a file.
    #[must_use]
    #[track_caller]
    pub fn read(&self, name: &str) -> Vec<u8> {
        self.checked(name, self.disk.cached(name).ok_or(DiskError::NotFound)).to_vec()
    }

    /// Creates a file, or replaces its content.
    #[track_caller]
    pub fn write(&mut self, name: &str, bytes: impl AsRef<[u8]>) {
        let written = self.disk.open(name).and_then(|(file, _)| {
            self.disk.set_len(file, 0)?;
            self.disk.write(file, 0, bytes.as_ref()).map(|_| file)
        });
        self.sync(SyncTarget::File(self.checked(name, written)));
        self.sync(SyncTarget::Directory);
        self.changes.push(format!("writes {} bytes to `{name}`", bytes.as_ref().len()));
    }

    /// Deletes a file.
    #[track_caller]
    pub fn remove(&mut self, name: &str) {
        let removed = self.disk.remove(name);
        self.checked(name, removed);
        self.sync(SyncTarget::Directory);
        self.changes.push(format!("removes `{name}`"));
    }

    fn sync(&mut self, target: SyncTarget) {
        let sync = self.disk.begin_sync(target);
        self.disk.finish_sync(sync, SyncFate::Durable);
    }

    #[track_caller]
    fn checked<T>(&self, name: &str, result: Result<T, DiskError>) -> T {
        match result {
            Ok(value) => value,
            Err(error) => panic!("`{name}`: {error}; the disk has {:?}", self.names()),
        }
    }
}
