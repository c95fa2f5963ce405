//! The files that a machine begins with: those of the scenario, of layers and of the real computer.
//!
//! Their numbers follow from their paths, so the records of the disk can name them. Before a program changes such a file, it is copied to
//! the disk, where the copy is durable at once.

use std::collections::{BTreeMap, BTreeSet};
use std::ffi::OsStr;
use std::os::unix::ffi::{OsStrExt, OsStringExt};
use std::os::unix::fs::{FileExt, MetadataExt};
use std::path::{Path, PathBuf};
use std::rc::Rc;

use nix::errno::Errno;
use nix::unistd::{AccessFlags, access};
use stormglass_core::random::mix;

use super::image::Image;
use super::shared::SHARED;
use super::{Content, FileSystem, Folder, Ino, Inode, Kind, Place, ROOT, errno, looked_up};
use crate::clock::{Nanos, SECOND};
use crate::credentials::Owners;
use crate::interface::Failure;

/// Real files that differ between computers, and that programs read without being told to.
const HIDDEN: [&str; 10] = [
    "/etc/ld.so.cache",
    "/etc/ld.so.preload",
    "/etc/localtime",
    "/etc/timezone",
    "/etc/gai.conf",
    "/etc/host.conf",
    "/etc/shadow",
    "/etc/gshadow",
    "/etc/subuid",
    "/etc/subgid",
];
const CHUNK: u64 = 1 << 18;

/// A real folder.
#[derive(Clone, Debug)]
pub(super) struct Real {
    pub(super) path: PathBuf,
    /// Whether it is a mount or in a layer. The time of such a file would tell when it was checked out or unpacked.
    pub(super) is_mounted: bool,
    /// The image of which it is a part. Its files have their own times, owners and permissions.
    pub(super) image: Option<Image>,
}

impl Real {
    pub(super) const fn mounted(path: PathBuf) -> Real {
        Real { path, is_mounted: true, image: None }
    }

    fn look_up(&self) -> Option<std::fs::Metadata> {
        if self.image.is_some() {
            return super::image::look_up(&self.path);
        }
        looked_up::note(&self.path);
        self.path.symlink_metadata().ok()
    }
}

/// The number of an installed file. It does not depend on which other files exist.
pub(super) fn number_of(folder: Ino, name: &[u8], salt: u64) -> Ino {
    name.iter().fold(folder ^ salt, |hash, &byte| mix(hash, byte.into())) >> 12 | 1 << 52 | folder & SHARED
}

/// A file of the scenario.
#[derive(Clone, Debug)]
pub(crate) struct Given {
    pub(crate) path: String,
    pub(crate) bytes: Rc<[u8]>,
    pub(crate) permissions: u32,
}

#[derive(Clone, Debug, Default)]
pub(super) struct Installed {
    pub(super) given: Vec<Given>,
    /// The checksum of each given file, by its folder and name.
    pub(super) checksums: BTreeMap<(Ino, Vec<u8>), u32>,
    /// The same for the given files that programs had changed before this boot.
    pub(super) changed: BTreeMap<(Ino, Vec<u8>), u32>,
    /// The folders whose paths the disk has.
    pub(super) recorded: BTreeSet<Ino>,
}

impl FileSystem {
    /// The time of installed files.
    pub(super) fn installed_at(&self) -> Nanos {
        self.config.date.as_nanos() as Nanos - 86_400 * SECOND
    }

    /// Shows a real file or folder at a path.
    pub(super) fn mount(&mut self, path: &str, real: &Path) -> Result<(), Failure> {
        let failed = |errno: Errno| {
            Failure::new(format!("cannot show {} as {path}: {}", real.display(), errno.desc()))
        };
        looked_up::note(real);
        let real = Real::mounted(real.canonicalize().map_err(|error| failed(errno(&error)))?);
        let inode = self.real_inode([real].into_iter()).ok_or_else(|| failed(Errno::EINVAL))?;
        self.install_at(path, inode).map(drop).map_err(failed)
    }

    /// Installs a file, and the folders above it.
    pub(super) fn install_at(&mut self, path: &str, inode: Inode) -> Result<Ino, Errno> {
        let (above, name) = path.trim_end_matches('/').rsplit_once('/').ok_or(Errno::EBUSY)?;
        let folder = self.install_folders(above.as_bytes())?;
        Ok(self.install(folder, name.as_bytes(), inode, 0))
    }

    /// The folder with this path, which has no links. Missing folders are installed.
    pub(super) fn install_folders(&mut self, path: &[u8]) -> Result<Ino, Errno> {
        let mut names = path.split(|&byte| byte == b'/').filter(|name| !name.is_empty());
        names.try_fold(ROOT, |folder, name| match self.child(folder, name) {
            Some(child) if self.inode(child).is_folder() => Ok(child),
            Some(_) => Err(Errno::ENOTDIR),
            None => Ok(self.install_folder(folder, name)),
        })
    }

    pub(crate) fn install_folder(&mut self, parent: Ino, name: &[u8]) -> Ino {
        let folder = self.installed_inode(Kind::Folder(Folder::default()), 0o755);
        self.install(parent, name, folder, 0)
    }

    /// Installs a folder for the scenario. It is in memory if programs cannot change the one above it.
    pub(crate) fn give_folder(&mut self, parent: Ino, name: &[u8]) -> Ino {
        let ino = self.install_folder(parent, name);
        self.make_writable(ino);
        ino
    }

    /// Installs a file of the scenario, unless a program has changed or removed the same one.
    pub(crate) fn give(&mut self, folder: Ino, name: &[u8], given: Given) -> Result<(), Errno> {
        let (key, checksum) = ((folder, name.to_vec()), crc32fast::hash(&given.bytes));
        let inode = self.installed_inode(Kind::File(Content::Bytes(given.bytes.to_vec())), given.permissions);
        let inode = inode.owned_by(self.owners_of_given());
        self.installed.given.push(given);
        self.installed.checksums.insert(key.clone(), checksum);
        if self.installed.changed.get(&key) == Some(&checksum) {
            self.cover(folder, name);
            return Ok(());
        }
        let old = self.child(folder, name);
        if old.is_some_and(|old| self.inode(old).is_folder()) {
            return Err(Errno::EISDIR);
        }
        self.detach(folder, name);
        if self.installed.changed.remove(&key).is_some()
            || old.is_some_and(|old| !self.inode(old).is_installed)
        {
            self.forget_records((folder, name), old);
        }
        old.into_iter().for_each(|old| self.drop_if_unused(old));
        let ino = self.install(folder, name, inode, checksum.into());
        self.make_writable(ino);
        Ok(())
    }

    pub(crate) fn take_given(&mut self) -> Vec<Given> {
        std::mem::take(&mut self.installed.given)
    }

    fn make_writable(&mut self, ino: Ino) {
        if let place @ Place::ReadOnly = &mut self.inode_mut(ino).place {
            *place = Place::Memory;
        }
    }

    pub(super) fn installed_inode(&self, kind: Kind, permissions: u32) -> Inode {
        let owners = if self.config.image.is_some() { Owners::default() } else { self.owners_of_given() };
        Inode::new(kind, Place::ReadOnly, permissions, self.installed_at()).owned_by(owners)
    }

    /// The files of the scenario belong to its user.
    pub(super) fn owners_of_given(&self) -> Owners {
        Owners { user: self.config.user.id, group: self.config.user.group }
    }

    /// Enters a file into a folder, whose place it gets. `salt` tells it from other files that have had its name.
    fn install(&mut self, folder: Ino, name: &[u8], inode: Inode, salt: u64) -> Ino {
        let ino = number_of(folder, name, salt);
        let inode = Inode { place: self.inode(folder).place, is_installed: true, ..inode };
        self.detach(folder, name);
        match self.inodes.get(ino) {
            Some(known) if known.users > 0 || self.installed.recorded.contains(&ino) => {}
            _ => self.inodes.insert(ino, inode),
        }
        self.attach(folder, name, ino);
        if !self.config.attributes.is_empty()
            && let Some(&[user, group, permissions]) = self.config.attributes.get(&self.path_text(ino))
        {
            let attributes = &mut self.inode_mut(ino).attributes;
            (attributes.owners, attributes.permissions) = (Owners { user, group }, permissions);
        }
        ino
    }

    /// The file with a name in a folder.
    pub(crate) fn child(&mut self, parent: Ino, name: &[u8]) -> Option<Ino> {
        let Kind::Folder(folder) = &self.inode(parent).kind else { return None };
        if let Some(ino) = self.mounted(parent, name).or_else(|| folder.entries.get(name).copied()) {
            return Some(ino);
        }
        let inode = self.real_child(folder, name).filter(|_| !folder.covered.contains(name));
        self.check_readable(parent);
        Some(self.install(parent, name, inode?, 0))
    }

    /// Stops the machine if programs would take an unreadable folder of a volume for an empty one.
    fn check_readable(&mut self, ino: Ino) {
        if let Kind::Folder(Folder { is_unreadable: true, real, .. }) = &self.inode(ino).kind
            && self.volume_of(ino) != ROOT
        {
            self.events.unreadable = Some(unreadable(&real[0].path, &self.path_text(ino)));
        }
    }

    pub(super) fn real_child(&self, folder: &Folder, name: &[u8]) -> Option<Inode> {
        let inside = |real: &Real| Real {
            path: real.path.join(OsStr::from_bytes(name)),
            image: real.image.clone(),
            ..*real
        };
        let special = || self.special_inode(&inside(folder.real.first().filter(|it| it.image.is_some())?));
        self.real_inode(folder.real.iter().map(inside)).or_else(special)
    }

    /// The entries of a folder, ordered by name.
    pub(crate) fn list(&mut self, ino: Ino) -> Vec<(Vec<u8>, Ino)> {
        let Kind::Folder(folder) = &mut self.inode_mut(ino).kind else { return Vec::new() };
        let unlisted =
            if std::mem::replace(&mut folder.is_listed, true) { Vec::new() } else { folder.real.clone() };
        for real in unlisted {
            for name in &*self.config.listings.of(&real.path) {
                self.child(ino, name.as_bytes());
            }
            for name in real.image.iter().flat_map(|image| image.special_names(&real.path)) {
                self.child(ino, &name);
            }
            self.check_readable(ino);
            self.events.listed.push((self.path_text(ino), real.path));
        }
        let Kind::Folder(folder) = &self.inode(ino).kind else { return Vec::new() };
        let mut entries = folder.entries.clone();
        let mounts = self.mounts.iter().filter(|mount| mount.folder == ino && mount.root != ROOT);
        entries.extend(mounts.map(|mount| (mount.name.clone(), mount.root)));
        entries.into_iter().collect()
    }

    /// What is installed under this name no longer counts.
    pub(super) fn cover(&mut self, folder: Ino, name: &[u8]) {
        if self.mounted(folder, name).is_none()
            && let Kind::Folder(folder) = &mut self.inode_mut(folder).kind
        {
            folder.covered.insert(name.to_vec());
        }
    }

    /// Lets programs change an installed file.
    pub(crate) fn copy_up(&mut self, ino: Ino) -> Result<(), Errno> {
        let inode = self.inode(ino);
        if !inode.is_installed || inode.is_folder() {
            return Ok(());
        }
        let (folder, name, is_named) = (inode.parent, inode.name.clone(), inode.links > 0);
        if !is_named {
            self.inode_mut(ino).place = Place::Memory;
        }
        if let Kind::File(_) = self.inode(ino).kind {
            let (content, len) = (self.copy_of(ino)?, self.len(ino));
            let inode = self.inode_mut(ino);
            (inode.kind, inode.used) = (Kind::File(content), len);
            *self.used_with(ino) += len;
        }
        let inode = self.inode_mut(ino);
        (inode.is_installed, inode.identity) = (false, None);
        if is_named {
            self.cover(folder, &name);
            self.record_durably((folder, &name), ino);
        }
        Ok(())
    }

    fn copy_of(&mut self, ino: Ino) -> Result<Content, Errno> {
        let (source, len) = (self.mappable(ino)?, self.len(ino));
        if self.used + len > self.most_used {
            // The limit then stops the machine.
            self.used += len;
            return Err(Errno::ENOSPC);
        }
        let mut result = Ok(());
        let chunks = &mut (0..len).step_by(CHUNK as usize).map(|offset| {
            let mut chunk = vec![0; CHUNK.min(len - offset) as usize];
            result = result.and(source.read_exact_at(&mut chunk, offset).map_err(|error| errno(&error)));
            chunk
        });
        let content = if self.inode(ino).place == Place::Disk {
            let name = String::from_utf8_lossy(&self.inode(ino).name).into_owned();
            let mut names = (0..).map(|tries| format!("{name}{}#{ino}", "+".repeat(tries)));
            let name = names.find(|name| !self.disk.exists(name) && self.disk.durable_len(name).is_none());
            let name = name.expect("there are endless names");
            Content::on_disk(self.disk.install(&name, chunks), name)
        } else {
            Content::Bytes(chunks.collect::<Vec<_>>().concat())
        };
        result.map(|()| content)
    }

    /// The first of these files that exists. A folder is merged with the later folders.
    ///
    /// `None` if there is no such file, or if it is a real socket, pipe or device.
    pub(super) fn real_inode(&self, candidates: impl Iterator<Item = Real>) -> Option<Inode> {
        let mut existing = candidates
            .filter(|real| !HIDDEN.iter().any(|path| real.path.as_os_str() == *path))
            .filter(|real| !self.config.hidden.contains(&real.path))
            .filter_map(|real| Some((real.look_up()?, real)));
        let (about, real) = existing.next()?;
        let modified = (!real.is_mounted && about.is_file()).then(|| about.mtime().saturating_mul(SECOND));
        let of_image = real.image.clone().map(|image| (image, real.path.clone()));
        let mut inode = match about.mode() & libc::S_IFMT {
            libc::S_IFDIR => {
                let below = existing.filter(|(about, _)| about.is_dir()).map(|(_, real)| real);
                let is_unreadable =
                    real.is_mounted && access(&real.path, AccessFlags::R_OK | AccessFlags::X_OK).is_err();
                let real = [real].into_iter().chain(below).collect();
                self.installed_inode(Kind::Folder(Folder { real, is_unreadable, ..Folder::default() }), 0o755)
            }
            libc::S_IFLNK => self
                .installed_inode(Kind::Link(real.path.read_link().ok()?.into_os_string().into_vec()), 0o777),
            libc::S_IFREG => {
                // Servers refuse a key of the computer that others can read. In a checkout, this would depend on the umask.
                let is_private = of_image.is_none() && !real.is_mounted && about.mode() & 0o004 == 0;
                let permissions = if about.mode() & 0o111 == 0 { 0o644 } else { 0o755 }
                    & if is_private { 0o700 } else { !0 };
                self.installed_inode(Kind::File(Content::real(real.path, about.len())), permissions)
            }
            _ => return None,
        };
        inode.attributes.times = modified.map_or(inode.attributes.times, |time| [time; 3]);
        match of_image {
            Some((image, path)) => image.describe(&path, &mut inode),
            None => inode.attributes.owners = self.owners_of_given(),
        }
        Some(inode)
    }
}

pub(super) fn unreadable(real: &Path, path: &str) -> Failure {
    let why = "your user may not read it; change its permissions, or mount a copy";
    Failure::new(format!("cannot show {} as {path}: {why}", real.display()))
}
