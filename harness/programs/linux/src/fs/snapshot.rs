//! Copies what programs have written from one machine to others, or to a real folder.

use std::ffi::OsStr;
use std::os::unix::ffi::OsStrExt;
use std::os::unix::fs::{PermissionsExt, symlink};
use std::path::Path;
use std::{fs, io};

use nix::errno::Errno;

use super::{Attributes, Change, Content, FileSystem, Folder, Ino, Kind, Place, ROOT};

/// The folders, files and symbolic links that programs have created or changed outside of the folders in memory, with their
/// permissions and owners. Each name of a file is a copy of its own.
#[derive(Debug)]
pub struct Snapshot(Vec<Entry>);

#[derive(Debug)]
struct Entry {
    name: Vec<u8>,
    /// `None` if an installed file was removed.
    item: Option<(Item, Attributes)>,
}

#[derive(Debug)]
enum Item {
    Folder(Vec<Entry>),
    File(Vec<u8>),
    Link(Vec<u8>),
}

impl Snapshot {
    /// Writes the wanted paths into a real folder, and returns each with its user, group and permissions.
    #[doc(hidden)]
    pub fn export(
        &self,
        folder: &Path,
        is_wanted: &dyn Fn(&str) -> bool,
    ) -> io::Result<Vec<(String, [u32; 3])>> {
        let (mut attributes, mut open) = (Vec::new(), vec![(String::new(), folder.to_owned(), &self.0)]);
        while let Some((above, folder, entries)) = open.pop() {
            fs::create_dir_all(&folder)?;
            for Entry { name, item } in entries {
                let (path, real) = (
                    format!("{above}/{}", String::from_utf8_lossy(name)),
                    folder.join(OsStr::from_bytes(name)),
                );
                let Some((item, own)) = item.as_ref().filter(|_| is_wanted(&path)) else { continue };
                match item {
                    Item::Folder(inside) => open.push((path.clone(), real, inside)),
                    Item::Link(target) => symlink(OsStr::from_bytes(target), real)?,
                    Item::File(bytes) => {
                        fs::write(&real, bytes)?;
                        fs::set_permissions(
                            real,
                            fs::Permissions::from_mode(own.permissions & 0o111 | 0o644),
                        )?;
                    }
                }
                attributes.push((path, [own.owners.user, own.owners.group, own.permissions]));
            }
        }
        Ok(attributes)
    }
}

impl FileSystem {
    /// Leaves out these folders of the root. Fails with `EFBIG` if the files have more than `most` bytes, including their holes.
    pub(crate) fn snapshot(&mut self, without: &[&str], mut most: u64) -> Result<Snapshot, Errno> {
        self.entries(ROOT, without, &mut most).map(Snapshot)
    }

    /// Whether a file is not as it was installed, or a folder has such a file.
    pub(super) fn has_changes(&self, ino: Ino) -> bool {
        let inode = self.inode(ino);
        match &inode.kind {
            _ if !inode.is_installed || inode.attributes.version > 0 => true,
            Kind::Folder(folder) => folder.entries.values().any(|&child| self.has_changes(child)),
            _ => false,
        }
    }

    fn entries(&mut self, folder: Ino, without: &[&str], most: &mut u64) -> Result<Vec<Entry>, Errno> {
        let Kind::Folder(Folder { entries: named, covered, .. }) = &self.inode(folder).kind else {
            return Ok(Vec::new());
        };
        let removed = covered.iter().filter(|name| !named.contains_key(*name));
        let mut entries: Vec<_> = removed.map(|name| Entry { name: name.clone(), item: None }).collect();
        for (name, ino) in named.clone() {
            let item = match &self.inode(ino).kind {
                _ if without.iter().any(|other| other.as_bytes() == name) => continue,
                _ if self.inode(ino).place == Place::ReadOnly || !self.has_changes(ino) => continue,
                Kind::Folder(_) => Item::Folder(self.entries(ino, &[], most)?),
                Kind::File(_) => {
                    *most = most.checked_sub(self.len(ino)).ok_or(Errno::EFBIG)?;
                    Item::File(self.read(ino, 0, usize::MAX)?)
                }
                Kind::Link(target) => Item::Link(target.clone()),
                _ => continue,
            };
            entries.push(Entry { name, item: Some((item, self.inode(ino).attributes.clone())) });
        }
        Ok(entries)
    }

    /// Adds the files of a snapshot. Only installed ones may exist already.
    pub(crate) fn restore(&mut self, snapshot: &Snapshot) -> Result<(), Errno> {
        self.create_all(ROOT, &snapshot.0)
    }

    fn create_all(&mut self, folder: Ino, entries: &[Entry]) -> Result<(), Errno> {
        for Entry { name, item } in entries {
            let kept = match (item, self.child(folder, name)) {
                (Some((Item::Folder(_), _)), Some(old)) if self.inode(old).is_folder() => Some(old),
                (_, Some(old)) if self.inode(old).is_installed => {
                    self.remove_all(folder, name).map(|()| None)?
                }
                (_, Some(_)) => return Err(Errno::EEXIST),
                (_, None) => None,
            };
            let Some((item, attributes)) = item else { continue };
            let kind = match item {
                Item::Folder(_) => Kind::Folder(Folder::default()),
                Item::File(_) => Kind::File(Content::Bytes(Vec::new())),
                Item::Link(target) => Kind::Link(target.clone()),
            };
            let ino = kept.map_or_else(|| self.create((folder, name), kind, attributes.permissions), Ok)?;
            match item {
                Item::Folder(inside) => self.create_all(ino, inside)?,
                Item::File(bytes) => self.write(ino, 0, bytes)?,
                Item::Link(_) => {}
            }
            let (own, Attributes { permissions, owners, extended, .. }) =
                (&self.inode(ino).attributes, attributes);
            if (own.permissions, own.owners) != (*permissions, *owners) {
                self.change(ino, Change::Owners(Some(owners.user), Some(owners.group)))?;
                self.change(ino, Change::Permissions(*permissions))?;
            }
            for (name, value) in extended {
                self.change(ino, Change::Extended(name.clone(), Some(value.clone())))?;
            }
        }
        Ok(())
    }

    fn remove_all(&mut self, folder: Ino, name: &[u8]) -> Result<(), Errno> {
        let ino = self.child(folder, name).ok_or(Errno::ENOENT)?;
        self.list(ino).into_iter().try_for_each(|(name, _)| self.remove_all(ino, &name))?;
        self.remove((folder, name), self.inode(ino).is_folder())
    }
}
