//! What is mounted on a host. As in Linux, a mount hides a name of its folder, and does not change that folder.

use std::collections::VecDeque;
use std::ffi::OsStr;
use std::os::unix::ffi::OsStrExt;

use nix::errno::Errno;

use super::installed::{Real, number_of, unreadable};
use super::shared::SHARED;
use super::{FileSystem, Folder, Ino, Inode, Kind, Place, ROOT, errno};
use crate::interface::{Failure, Volume};

const MOST_LINKS: u32 = 40;

#[derive(Clone, Debug)]
pub(super) struct Mount {
    pub(super) folder: Ino,
    pub(super) name: Vec<u8>,
    pub(super) root: Ino,
    is_read_only: bool,
}

impl FileSystem {
    pub(super) fn mount_volume(&mut self, volume: &Volume, has_disk: bool) -> Result<(), Failure> {
        let failed = |errno: Errno| {
            Failure::new(format!("cannot mount the volume at {}: {}", volume.path, errno.desc()))
        };
        let (folder, name) = self.mount_point(&volume.path).map_err(failed)?;
        let root = if name.is_empty() {
            ROOT
        } else {
            self.root_of(volume, (folder, &name), has_disk).map_err(failed)?
        };
        if let (Kind::Folder(Folder { is_unreadable: true, .. }), Some(from)) =
            (&self.inode(root).kind, &volume.from)
        {
            return Err(unreadable(from, &volume.path));
        }
        self.mounts.retain(|old| (old.folder, &old.name) != (folder, &name));
        self.mounts.push(Mount { folder, name, root, is_read_only: volume.is_read_only });
        self.name_volumes();
        Ok(())
    }

    fn root_of(
        &mut self,
        volume: &Volume,
        (folder, name): (Ino, &[u8]),
        has_disk: bool,
    ) -> Result<Ino, Errno> {
        let is_of_image = volume.from.is_none() && !volume.is_empty && !volume.is_in_memory;
        if let Some(old) = self.child(folder, name).filter(|&old| self.inode(old).is_folder())
            && is_of_image
            && volume.shared.is_none()
            && self.volume_of(folder) == ROOT
        {
            return Ok(old);
        }
        let real = match &volume.from {
            Some(from) => Some(Real::mounted(from.canonicalize().map_err(|error| errno(&error))?)),
            None if is_of_image => {
                self.in_image(OsStr::from_bytes(&[&self.path_of(folder)[..], b"/", name].concat()))
            }
            None => None,
        };
        let empty = || {
            let inode = self.installed_inode(
                Kind::Folder(Folder::default()),
                if volume.is_in_memory { 0o1777 } else { 0o755 },
            );
            inode.owned_by(self.owners_of_given())
        };
        let inode = match real {
            Some(real) => self.real_inode([real].into_iter()).ok_or(Errno::ENODEV)?,
            None => empty(),
        };
        let is_on_disk = has_disk && !volume.is_in_memory && volume.shared.is_none();
        let inode = Inode {
            place: if is_on_disk { Place::Disk } else { Place::Memory },
            is_installed: true,
            links: 1,
            ..inode
        };
        let Some(shared) = &volume.shared else {
            let root = number_of(folder, name, 1) & !SHARED;
            self.inodes.insert(root, inode);
            return Ok(root);
        };
        match (self.inodes.shared.roots.get(shared).copied(), inode.kind) {
            // As in Docker, the first image that has something there fills the volume.
            (Some(root), Kind::Folder(new)) => {
                if let Inode { kind: Kind::Folder(old), attributes, .. } = self.inode_mut(root)
                    && old.real.is_empty()
                    && old.entries.is_empty()
                    && !new.real.is_empty()
                {
                    (*old, *attributes) = (new, inode.attributes);
                }
                Ok(root)
            }
            (None, kind @ Kind::Folder(_)) => {
                let root = number_of(SHARED, shared.as_bytes(), 0);
                self.inodes.shared.roots.insert(shared.clone(), root);
                self.inodes.insert(root, Inode { kind, ..inode });
                Ok(root)
            }
            _ => Err(Errno::ENOTDIR),
        }
    }

    /// The folder and the name to which a path leads through links. Missing folders are installed. The root has no name.
    fn mount_point(&mut self, path: &str) -> Result<(Ino, Vec<u8>), Errno> {
        let split = |path: &[u8]| -> VecDeque<Vec<u8>> {
            path.split(|&byte| byte == b'/')
                .filter(|name| !matches!(*name, b"" | b"."))
                .map(Vec::from)
                .collect()
        };
        let (mut folder, mut names, mut links) = (ROOT, split(path.as_bytes()), 0);
        while let Some(name) = names.pop_front() {
            let child = if name == b".." { self.parent(folder) } else { self.child(folder, &name) };
            folder = match child.map(|ino| (ino, &self.inode(ino).kind)) {
                Some((_, Kind::Link(_))) if links == MOST_LINKS => return Err(Errno::ELOOP),
                Some((_, Kind::Link(target))) => {
                    links += 1;
                    names = split(target).into_iter().chain(names).collect();
                    if target.starts_with(b"/") { ROOT } else { folder }
                }
                _ if names.is_empty() && name != b".." => return Ok((folder, name)),
                Some((ino, Kind::Folder(_))) => ino,
                Some(_) => return Err(Errno::ENOTDIR),
                None => self.install_folder(folder, &name),
            };
        }
        Ok((self.inode(folder).parent, self.inode(folder).name.clone()))
    }

    /// Each host has a shared volume at a path of its own.
    pub(super) fn name_volumes(&mut self) {
        for Mount { folder, name, root, .. } in &self.mounts {
            if let Some(inode) = self.inodes.get_mut(*root) {
                inode.parent = *folder;
                inode.name.clone_from(name);
            }
        }
    }

    /// What is mounted over this name.
    pub(super) fn mounted(&self, folder: Ino, name: &[u8]) -> Option<Ino> {
        self.mounts.iter().find(|mount| mount.folder == folder && mount.name == name).map(|mount| mount.root)
    }

    /// The root of the volume that has a file, or the root of the host.
    pub(crate) fn volume_of(&self, ino: Ino) -> Ino {
        let above = |&ino: &Ino| self.parent(ino).filter(|_| ino != ROOT && !self.mounts.is_empty());
        let is_root = |ino: &Ino| self.mounts.iter().any(|mount| mount.root == *ino);
        std::iter::successors(Some(ino), above).find(is_root).unwrap_or(ROOT)
    }

    /// Whether a file is built in, or in a volume that is read-only. `/dev` and `/proc` are mounts of their own in Linux.
    pub(super) fn is_read_only(&self, ino: Ino) -> bool {
        let is_inside = |mount: &Mount| {
            let is_apart = || {
                self.inode(ino).name.is_empty() && ino != ROOT
                    || self.inode(self.top_folder(ino)).place == Place::ReadOnly
            };
            mount.root == self.volume_of(ino)
                && !(mount.root == ROOT && (is_apart() || self.inode(ino).links == 0))
        };
        self.inode(ino).place == Place::ReadOnly
            || self.mounts.iter().any(|mount| mount.is_read_only && is_inside(mount))
    }
}
