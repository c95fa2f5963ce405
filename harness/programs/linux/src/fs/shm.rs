//! The size of `/dev/shm` in a container.

use nix::errno::Errno;

use super::layout::SHM;
use super::{FileSystem, Ino, Kind, Place};

impl FileSystem {
    /// Checks that a file has room for this many bytes in all.
    pub(super) fn check_shm(&self, ino: Ino, bytes: u64) -> Result<(), Errno> {
        let used = |file: Ino| if file == ino { bytes } else { self.inode(file).used };
        match self.shm_size(ino) {
            Some(size) if bytes > self.inode(ino).used && self.sum(SHM, &used) > size => Err(Errno::ENOSPC),
            _ => Ok(()),
        }
    }

    /// The same for space that is reserved, which then counts as used.
    pub(super) fn reserve_shm(&mut self, ino: Ino, bytes: u64) -> Result<(), Errno> {
        self.check_shm(ino, bytes)?;
        if self.shm_size(ino).is_some() {
            let more = bytes.saturating_sub(self.inode(ino).used);
            self.inode_mut(ino).used += more;
            self.used += more;
        }
        Ok(())
    }

    /// A file has got another length. No call shows what a mapping writes, so lengths that do not fit cause a warning.
    pub(super) fn note_shm_length(&mut self, ino: Ino) {
        self.events.has_overbooked_shm |=
            self.shm_size(ino).is_some_and(|size| self.sum(SHM, &|it| self.len(it)) > size);
    }

    /// The limit, if it applies to this file.
    fn shm_size(&self, ino: Ino) -> Option<u64> {
        let is_inside = || self.inode(ino).place == Place::Memory && self.contains(SHM, ino);
        self.config.shm_size.filter(|_| is_inside())
    }

    fn sum(&self, ino: Ino, bytes: &dyn Fn(Ino) -> u64) -> u64 {
        match &self.inode(ino).kind {
            Kind::Folder(folder) => folder.entries.values().map(|&child| self.sum(child, bytes)).sum(),
            Kind::File(_) => bytes(ino),
            _ => 0,
        }
    }
}
