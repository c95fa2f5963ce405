//! Folders, links and permissions as metadata of the disk. The disk keeps all changes of one call together, and in order.
//!
//! | key | value |
//! |---|---|
//! | `inode 102` | `100644 1600000000000000000 wal#102`: the mode, the time, and the name on the disk or the target of a link |
//! | `name 101 wal` | `102` |

use std::str::FromStr;

use super::names::Name;
use super::{Content, FileSystem, Folder, Ino, Inode, Kind, Place};

impl FileSystem {
    /// Stores the present state of these names and files, as far as they are on the disk.
    pub(super) fn record(&mut self, names: &[Name<'_>], inodes: &[Ino]) {
        let mut changes = Vec::new();
        for &ino in inodes.iter().filter(|&&ino| self.inode(ino).place == Place::Disk) {
            let inode = self.inode(ino);
            let rest = match &inode.kind {
                Kind::File(Content::Disk(file)) => file.name.as_bytes(),
                Kind::Link(target) => target,
                _ => &[],
            };
            let head = format!("{:o} {} ", inode.file_type() | inode.permissions, inode.modified);
            changes.push((
                format!("inode {ino}").into(),
                (inode.links > 0).then(|| [head.as_bytes(), rest].concat()),
            ));
        }
        for &(folder, name) in names {
            self.inode_mut(folder).modified = self.now;
            if self.inode(folder).place == Place::Disk {
                let key = [format!("name {folder} ").as_bytes(), name].concat();
                changes.push((key, self.child(folder, name).map(|ino| ino.to_string().into())));
            }
        }
        if !changes.is_empty() {
            self.disk.update_metadata(changes);
            self.mark_names_unsynced();
        }
    }

    /// Adds the files of the disk to the built-in tree.
    pub(super) fn load_records(&mut self) {
        let records: Vec<(Vec<u8>, Vec<u8>)> =
            self.disk.metadata().map(|(key, value)| (key.into(), value.into())).collect();
        // Inodes sort before names.
        for (key, value) in records {
            let mut key = key.splitn(3, |&byte| byte == b' ');
            match (key.next(), number(key.next()), key.next()) {
                (Some(b"inode"), Some(ino), None) => self.load_inode(ino, &value),
                (Some(b"name"), Some(folder), Some(name)) => {
                    let ino = number(Some(&value)).filter(|ino| self.inodes.contains_key(ino));
                    if let Some(ino) = ino.filter(|_| self.inodes.contains_key(&folder)) {
                        self.attach(folder, name, ino);
                    }
                }
                _ => {}
            }
        }
        // A crash can leave files that were open without a name, or whose name was not written yet.
        let is_named = |name: &str| {
            let ino = name.rsplit('#').next().and_then(|ino| ino.parse().ok());
            ino.is_none_or(|ino| self.inodes.contains_key(&ino))
        };
        for name in self.disk.names().filter(|name| !is_named(name)).map(str::to_owned).collect::<Vec<_>>() {
            _ = self.disk.remove(&name);
        }
    }

    fn load_inode(&mut self, ino: Ino, record: &[u8]) {
        let mut fields = record.splitn(3, |&byte| byte == b' ');
        let mode = fields.next().and_then(|mode| u32::from_str_radix(str::from_utf8(mode).ok()?, 8).ok());
        let (Some(mode), Some(modified), Some(rest)) = (mode, number(fields.next()), fields.next()) else {
            return;
        };
        let mut used = 0;
        let kind = match mode & libc::S_IFMT {
            libc::S_IFDIR => Kind::Folder(Folder::default()),
            libc::S_IFLNK => Kind::Link(rest.to_vec()),
            libc::S_IFSOCK => Kind::Socket,
            libc::S_IFIFO => Kind::Fifo,
            _ => {
                let name = String::from_utf8_lossy(rest).into_owned();
                let Some(id) = self.disk.file(&name) else { return };
                used = self.disk.extents(id).iter().map(|extent| extent.end - extent.start).sum();
                Kind::File(Content::on_disk(id, name))
            }
        };
        (self.used, self.next_on_disk) = (self.used + used, self.next_on_disk.max(ino));
        let loaded = Inode { used, ..Inode::new(kind, Place::Disk, 0, modified) };
        // A built-in folder has a record if a program has changed its permissions.
        self.inodes.entry(ino).or_insert(loaded).permissions = mode & 0o7777;
    }
}

fn number<T: FromStr>(field: Option<&[u8]>) -> Option<T> {
    str::from_utf8(field?).ok()?.parse().ok()
}
