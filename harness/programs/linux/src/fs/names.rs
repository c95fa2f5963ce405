//! Creates, removes and changes the names of files.

use nix::errno::Errno;
use stormglass_core::disk::DiskError;

use super::{Content, FIRST_IN_MEMORY, FIRST_ON_DISK, FileSystem, Ino, Inode, Kind, Place, ROOT};
use crate::clock::Nanos;

/// A name in a folder.
pub(super) type Name<'a> = (Ino, &'a [u8]);

/// What a renaming does if the new name exists.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Renaming {
    Replaces,
    Fails,
    Exchanges,
}

impl FileSystem {
    /// Creates a file with a name that is free. Regular files begin as empty [`Content::Bytes`].
    pub(crate) fn create(
        &mut self,
        (folder, name): Name<'_>,
        mut kind: Kind,
        permissions: u32,
    ) -> Result<Ino, Errno> {
        self.check_new_name(folder)?;
        let place = self.inode(folder).place;
        let next = if place == Place::Disk { &mut self.next_on_disk } else { &mut self.next_in_memory };
        *next += 1;
        let ino = *next;
        if let (Place::Disk, Kind::File(content)) = (place, &mut kind) {
            let name = format!("{}#{ino}", String::from_utf8_lossy(name));
            let id = self.disk.open_sparse(&name).map_err(|error| self.failed(&error))?;
            *content = Content::on_disk(id, name);
        }
        self.inodes.insert(ino, Inode::new(kind, place, permissions & 0o7777, self.now));
        self.attach(folder, name, ino);
        self.record(&[(folder, name)], &[ino]);
        Ok(ino)
    }

    /// Gives a file another name, which is free.
    pub(crate) fn link(&mut self, ino: Ino, (folder, name): Name<'_>) -> Result<(), Errno> {
        self.check_new_name(folder)?;
        match self.inode(ino) {
            inode if inode.place != self.inode(folder).place => return Err(Errno::EXDEV),
            inode if inode.is_folder() => return Err(Errno::EPERM),
            inode if inode.links == 0 => return Err(Errno::ENOENT),
            _ => {}
        }
        self.attach(folder, name, ino);
        self.record(&[(folder, name)], &[]);
        Ok(())
    }

    /// Removes the name of a file, or of an empty folder if `is_folder` is true.
    pub(crate) fn remove(&mut self, (folder, name): Name<'_>, is_folder: bool) -> Result<(), Errno> {
        let ino = self.child(folder, name).ok_or(Errno::ENOENT)?;
        self.check_removal(folder, ino, is_folder)?;
        self.detach(folder, name);
        self.record(&[(folder, name)], &[ino]);
        self.drop_if_unused(ino);
        Ok(())
    }

    pub(crate) fn rename(&mut self, from: Name<'_>, to: Name<'_>, renaming: Renaming) -> Result<(), Errno> {
        if self.inode(from.0).place != self.inode(to.0).place {
            return Err(Errno::EXDEV);
        }
        let (moved, replaced) = (self.child(from.0, from.1).ok_or(Errno::ENOENT)?, self.child(to.0, to.1));
        match (renaming, replaced) {
            (Renaming::Fails, Some(_)) => return Err(Errno::EEXIST),
            (Renaming::Exchanges, None) => return Err(Errno::ENOENT),
            _ if self.contains(moved, to.0) => return Err(Errno::EINVAL),
            (Renaming::Exchanges, Some(other)) if self.contains(other, from.0) => return Err(Errno::EINVAL),
            (_, Some(other)) if self.contains(other, from.0) => return Err(Errno::ENOTEMPTY),
            (_, Some(other)) if other == moved => return Ok(()),
            _ => {}
        }
        self.check_movable(from.0, moved)?;
        match (renaming, replaced) {
            (Renaming::Exchanges, Some(other)) => self.check_movable(to.0, other)?,
            (_, Some(other)) => self.check_removal(to.0, other, self.inode(moved).is_folder())?,
            (_, None) => self.check_writable(to.0)?,
        }
        self.detach(from.0, from.1);
        self.attach(to.0, to.1, moved);
        if let (Renaming::Exchanges, Some(other)) = (renaming, replaced) {
            self.attach(from.0, from.1, other);
        }
        self.record(&[from, to], replaced.as_slice());
        replaced.into_iter().for_each(|other| self.drop_if_unused(other));
        Ok(())
    }

    /// Changes the permissions and the time of a file.
    pub(crate) fn set_attributes(
        &mut self,
        ino: Ino,
        permissions: Option<u32>,
        modified: Option<Nanos>,
    ) -> Result<(), Errno> {
        let inode = self.inode_mut(ino);
        if inode.place == Place::ReadOnly {
            return Err(Errno::EROFS);
        }
        inode.permissions = permissions.unwrap_or(inode.permissions) & 0o7777;
        inode.modified = modified.unwrap_or(inode.modified);
        self.record(&[], &[ino]);
        Ok(())
    }

    /// Removes everything that programs have created on the disk, inside a folder.
    pub(crate) fn erase_disk(&mut self, folder: Ino) {
        let Kind::Folder(inside) = &self.inode(folder).kind else { return };
        for (name, ino) in inside.entries.clone() {
            if self.inode(ino).place != Place::Disk {
                continue;
            }
            self.erase_disk(ino);
            if !is_built_in(ino) {
                self.detach(folder, &name);
                self.record(&[(folder, &name)], &[ino]);
                self.drop_if_unused(ino);
            }
        }
    }

    /// Enters a name into a folder without any check or record. It replaces an existing one.
    pub(crate) fn attach(&mut self, folder: Ino, name: &[u8], ino: Ino) {
        self.detach(folder, name);
        if let Kind::Folder(folder) = &mut self.inode_mut(folder).kind {
            folder.entries.insert(name.to_vec(), ino);
        }
        let inode = self.inode_mut(ino);
        (inode.links, inode.parent, inode.name) = (inode.links + 1, folder, name.to_vec());
    }

    fn detach(&mut self, folder: Ino, name: &[u8]) {
        if let Kind::Folder(folder) = &mut self.inode_mut(folder).kind
            && let Some(ino) = folder.entries.remove(name)
        {
            self.inode_mut(ino).links -= 1;
        }
    }

    /// Removes a name that is not stored on the disk, and everything below it.
    pub(crate) fn remove_built_in(&mut self, folder: Ino, name: &[u8]) {
        let Some(ino) = self.child(folder, name) else { return };
        for (name, _) in self.list(ino) {
            self.remove_built_in(ino, &name);
        }
        self.detach(folder, name);
        self.drop_if_unused(ino);
    }

    /// The folder above a folder; `None` if it has been removed too.
    pub(crate) fn parent(&self, ino: Ino) -> Option<Ino> {
        Some(self.inode(ino).parent).filter(|parent| self.inodes.contains_key(parent))
    }

    /// Whether `inner` is the folder `outer`, or below it.
    fn contains(&self, outer: Ino, inner: Ino) -> bool {
        let above = |&ino: &Ino| self.parent(ino).filter(|_| ino != ROOT);
        std::iter::successors(Some(inner), above).any(|ino| ino == outer)
    }

    fn check_writable(&self, folder: Ino) -> Result<(), Errno> {
        match self.inode(folder) {
            Inode { links: 0, .. } => Err(Errno::ENOENT),
            inode => inode.allows(libc::W_OK | libc::X_OK),
        }
    }

    fn check_new_name(&mut self, folder: Ino) -> Result<(), Errno> {
        self.check_writable(folder)?;
        match self.inode(folder).place == Place::Disk && !self.disk.has_space() {
            true => Err(self.failed(&DiskError::Full)),
            false => Ok(()),
        }
    }

    /// Built-in and mounted files stay where they are, like mount points.
    fn check_movable(&self, folder: Ino, ino: Ino) -> Result<(), Errno> {
        self.check_writable(folder)?;
        match ino < FIRST_ON_DISK || self.inode(ino).place != self.inode(folder).place {
            true => Err(Errno::EBUSY),
            false => Ok(()),
        }
    }

    fn check_removal(&self, folder: Ino, ino: Ino, is_folder: bool) -> Result<(), Errno> {
        self.check_movable(folder, ino)?;
        match (&self.inode(ino).kind, is_folder) {
            (Kind::Folder(_), false) => Err(Errno::EISDIR),
            (Kind::Folder(inside), true) if !inside.entries.is_empty() => Err(Errno::ENOTEMPTY),
            (Kind::Folder(_), true) | (_, false) => Ok(()),
            (_, true) => Err(Errno::ENOTDIR),
        }
    }
}

const fn is_built_in(ino: Ino) -> bool {
    ino < FIRST_ON_DISK || ino > FIRST_IN_MEMORY
}
