//! The files that the programs of one machine see.
//!
//! | place | has | lasts |
//! |---|---|---|
//! | memory | `/dev/shm`, and outside of images `/tmp` and `/run` | until the machine loses power |
//! | shared volumes | what several hosts have mounted | until the run ends |
//! | the simulated disk | everything else, as far as programs have created or changed it | as the disk decides |
//! | installed | the files of the scenario, of layers and of the real computer | until a program changes them, which copies them to the disk |
//!
//! All paths are resolved here. Linux opens real files only for reading, and only for the supervisor.

mod acl;
mod attributes;
mod content;
mod extended;
mod image;
mod installed;
mod layout;
mod listings;
pub mod looked_up;
mod locks;
mod names;
mod records;
mod reset;
mod paths;
mod save;
mod shared;
mod snapshot;
mod syncs;
mod tmpfs;
mod volumes;
mod watches;

use std::collections::{BTreeMap, BTreeSet};
use std::path::PathBuf;
use std::rc::Rc;

use nix::errno::Errno;
use stormglass_core::disk::{Disk, DiskError};
use stormglass_tracer::arch::Stat;

pub(crate) use attributes::{Attributes, Change};
pub(crate) use content::{Content, PAGE};
pub use extended::is_extended_attribute;
pub use image::{FileDetails, ImageDetails, SpecialFile};
pub(crate) use installed::Given;
pub use layout::is_visible;
pub(crate) use layout::{Device, PROC, ROOT, TERMINALS};
pub use listings::Listings;
pub(crate) use locks::{Lock, Locks, Owner};
pub(crate) use names::Renaming;
pub use paths::paths_on;
pub use save::save_files;
pub use shared::SharedFiles;
pub(crate) use shared::is_shared;
pub use snapshot::Snapshot;
pub(crate) use syncs::Scope;
pub(crate) use watches::Watches;

use crate::clock::Nanos;
use crate::credentials::{Capability, Credentials, Owners};
use crate::interface::{Failure, HostConfig};

/// The number of a file. That of a file on the disk stays the same across boots.
pub(crate) type Ino = u64;

/// The folders of the root that are in memory, or that have no stored files.
pub(crate) const VOLATILE: [&str; 5] = ["tmp", "run", "dev", "proc", "sys"];

/// The first numbers of files that programs create on the disk, and in memory.
const FIRST_ON_DISK: Ino = 100;
const FIRST_IN_MEMORY: Ino = 1 << 30;

#[derive(Clone, Debug)]
pub(crate) struct FileSystem {
    /// The disk of the host, while the machine runs a step.
    pub(crate) disk: Disk,
    /// The wall clock, for the times of files.
    pub(crate) now: Nanos,
    /// Who makes the current call.
    pub(crate) actor: Rc<Credentials>,
    config: Rc<HostConfig>,
    inodes: shared::Inodes,
    mounts: Vec<volumes::Mount>,
    installed: installed::Installed,
    pub(crate) watches: Watches,
    next_on_disk: Ino,
    next_in_memory: Ino,
    /// The bytes that programs have written, apart from shared files.
    used: u64,
    most_used: u64,
    has_disk: bool,
    pub(crate) locks: Locks,
    syncs: syncs::Syncs,
    pub(crate) events: Events,
}

/// What has happened since the machine last looked.
#[derive(Clone, Debug, Default)]
pub(crate) struct Events {
    pub(crate) disk_changed: bool,
    pub(crate) disk_failed: bool,
    pub(crate) saw_full_disk: bool,
    /// The new name of a file on the disk.
    pub(crate) renamed: Option<String>,
    /// The memory folder whose files have become larger than it.
    pub(crate) overbooked: Option<String>,
    /// The volume in which a program was not allowed to create a file.
    pub(crate) unwritable: Option<String>,
    /// The real folder in which a user has created a file, although it may not own that folder under Docker.
    pub(crate) written_to_real: Option<String>,
    /// The real files that were opened for the first time, with their paths for programs.
    pub(crate) opened: Vec<(String, PathBuf)>,
    /// The same for the real folders that were listed.
    pub(crate) listed: Vec<(String, PathBuf)>,
    /// A program has looked into a mounted folder that the supervisor cannot read.
    pub(crate) unreadable: Option<Failure>,
}

#[derive(Clone, Debug)]
pub(crate) struct Inode {
    pub(crate) kind: Kind,
    pub(crate) place: Place,
    pub(crate) attributes: Attributes,
    /// Whether it is as the machine has begun with it, and not stored. Such a folder stays installed when its content changes.
    is_installed: bool,
    /// The number of its names.
    pub(crate) links: u64,
    /// The number of open files, working directories and sockets that use it.
    users: u32,
    /// The folder and the name that it was last given.
    pub(crate) parent: Ino,
    pub(crate) name: Vec<u8>,
    /// Its share of [`FileSystem::used`].
    used: u64,
    identity: Option<Identity>,
}

/// What programs see of a file that has several inodes here: one for each name of a hard link in an image, or for each reader in `/proc`.
#[derive(Clone, Copy, Debug)]
struct Identity {
    number: Ino,
    links: u64,
    /// Such a file claims to be empty.
    is_generated: bool,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Place {
    Disk = 1,
    Memory,
    /// Built in, such as `/proc`.
    ReadOnly,
}

#[derive(Clone, Debug)]
pub(crate) enum Kind {
    Folder(Folder),
    File(Content),
    Link(Vec<u8>),
    Device(Device),
    Socket,
    Fifo,
    /// An entry of `/proc` that depends on a process.
    Proc(crate::proc::Entry),
}

#[derive(Clone, Debug, Default)]
pub(crate) struct Folder {
    pub(crate) entries: BTreeMap<Vec<u8>, Ino>,
    /// The real folders that have more entries. The first one with a name decides what that name is.
    real: Vec<installed::Real>,
    /// The names whose installed files have been removed, replaced or changed.
    covered: BTreeSet<Vec<u8>>,
    /// Whether programs have changed its names, and whether they have listed them.
    pub(crate) is_changed: bool,
    is_listed: bool,
    /// Whether it is a mounted folder that the supervisor cannot read.
    is_unreadable: bool,
}

impl Inode {
    /// A file of root.
    pub(crate) fn new(kind: Kind, place: Place, permissions: u32, created: Nanos) -> Inode {
        let attributes = Attributes::new(permissions, Owners::default(), created);
        Inode {
            kind,
            place,
            attributes,
            is_installed: false,
            links: 0,
            users: 0,
            parent: ROOT,
            name: Vec::new(),
            used: 0,
            identity: None,
        }
    }

    pub(crate) const fn owned_by(mut self, owners: Owners) -> Inode {
        self.attributes.owners = owners;
        self
    }

    /// The bits of its type in `st_mode`.
    pub(crate) const fn file_type(&self) -> u32 {
        match &self.kind {
            Kind::Folder(_) => libc::S_IFDIR,
            Kind::File(_) => libc::S_IFREG,
            Kind::Link(_) => libc::S_IFLNK,
            Kind::Device(_) => libc::S_IFCHR,
            Kind::Socket => libc::S_IFSOCK,
            Kind::Fifo => libc::S_IFIFO,
            Kind::Proc(entry) => entry.file_type(),
        }
    }

    pub(crate) const fn is_folder(&self) -> bool {
        matches!(self.kind, Kind::Folder(_))
    }
}

impl FileSystem {
    /// Checks `R_OK`, `W_OK` and `X_OK`.
    pub(crate) fn allows(&self, ino: Ino, access: i32) -> Result<(), Errno> {
        let inode = self.inode(ino);
        let Attributes { permissions, owners, .. } = inode.attributes;
        let is_stored = matches!(inode.kind, Kind::File(_) | Kind::Folder(_));
        if access & libc::W_OK != 0 && is_stored && self.is_read_only(ino) {
            return Err(Errno::EROFS);
        }
        if access & libc::X_OK != 0 && !inode.is_folder() && self.forbids_code(ino) {
            return Err(Errno::EACCES);
        }
        let only_reads = access & (libc::W_OK | if inode.is_folder() { 0 } else { libc::X_OK }) == 0;
        if only_reads && self.actor.has(Capability::ReadAll) {
            return Ok(());
        }
        let allowed = match self.actor.has(Capability::OverridePermissions) {
            true => 0o6 | u32::from(inode.is_folder() || permissions & 0o111 != 0),
            false if self.actor.users[1] == owners.user => permissions >> 6,
            // Linux ignores a list whose mask is empty.
            false
                if permissions & 0o070 != 0
                    && let Some(acl) = inode.attributes.acl(acl::ACCESS) =>
            {
                if acl.allows(&self.actor, owners, access as u32) { 0o7 } else { 0 }
            }
            false if self.actor.is_in(owners.group) => permissions >> 3,
            false => permissions,
        };
        if access as u32 & !allowed == 0 { Ok(()) } else { Err(Errno::EACCES) }
    }

    pub(crate) fn inode(&self, ino: Ino) -> &Inode {
        self.inodes.get(ino).unwrap_or_else(|| panic!("file {ino} is in use, but does not exist"))
    }

    pub(crate) fn inode_mut(&mut self, ino: Ino) -> &mut Inode {
        self.inodes.get_mut(ino).unwrap_or_else(|| panic!("file {ino} is in use, but does not exist"))
    }

    /// Keeps a file even if it loses its names.
    pub(crate) fn hold(&mut self, ino: Ino) {
        self.inode_mut(ino).users += 1;
    }

    /// Whether anything uses a file besides the caller that holds it.
    pub(crate) fn is_used_twice(&self, ino: Ino) -> bool {
        self.inode(ino).users > 1
    }

    pub(crate) fn release(&mut self, ino: Ino) {
        let inode = self.inode_mut(ino);
        inode.users -= 1;
        if let (0, Kind::File(content)) = (inode.users, &mut inode.kind) {
            content.close();
        }
        self.drop_if_unused(ino);
    }

    fn drop_if_unused(&mut self, ino: Ino) {
        if let Inode { links: 0, users: 0, .. } = self.inode(ino)
            && let Some(inode) = self.inodes.around(ino).remove(&ino)
        {
            *self.used_with(ino) -= inode.used;
            self.watches.forget(ino);
            if let Kind::File(Content::Disk(file)) = inode.kind {
                _ = self.disk.remove(&file.name);
            }
        }
    }

    /// Adds a file in memory that has no name.
    pub(crate) fn add_anonymous(&mut self, inode: Inode) -> Ino {
        self.next_in_memory += 1;
        self.inodes.insert(self.next_in_memory, inode);
        self.next_in_memory
    }

    /// Adds an empty file in memory that has no name, and that belongs to the caller.
    pub(crate) fn add_memory_file(&mut self, permissions: u32) -> Ino {
        let inode = Inode::new(Kind::File(Content::Bytes(Vec::new())), Place::Memory, permissions, self.now);
        self.add_anonymous(inode.owned_by(self.actor.owners()))
    }

    /// Adds the text that a file of `/proc` has for one reader.
    pub(crate) fn add_generated(&mut self, of: Ino, text: Vec<u8>) -> Ino {
        let (mut inode, source) =
            (Inode::new(Kind::File(Content::Bytes(text)), Place::ReadOnly, 0o444, self.now), self.inode(of));
        (inode.attributes, inode.parent, inode.name) =
            (source.attributes.clone(), source.parent, source.name.clone());
        inode.identity = Some(Identity { number: of, links: source.links, is_generated: true });
        self.add_anonymous(inode)
    }

    /// The file of `/proc` whose text this is.
    pub(crate) fn generated_from(&self, ino: Ino) -> Option<&Inode> {
        self.inodes.get(self.inode(ino).identity.filter(|it| it.is_generated)?.number)
    }

    /// The number by which programs know a file.
    pub(crate) fn number(&self, ino: Ino) -> Ino {
        self.inode(ino).identity.map_or(ino, |identity| identity.number)
    }

    /// The absolute path that a file had last, as text.
    pub(crate) fn path_text(&self, ino: Ino) -> String {
        String::from_utf8_lossy(&self.path_of(ino)).into_owned()
    }

    /// The folder in the root that has a file.
    pub(crate) fn top_folder(&self, mut ino: Ino) -> Ino {
        while let Some(parent) = self.parent(ino).filter(|&parent| parent != ROOT) {
            ino = parent;
        }
        ino
    }

    /// Whether Linux too would have a file in memory.
    pub(crate) fn is_volatile(&self, ino: Ino) -> bool {
        self.inode(ino).place == Place::Memory
            && (self.has_disk
                || VOLATILE.iter().any(|it| it.as_bytes() == self.inode(self.top_folder(ino)).name))
    }

    /// The absolute path that a file had last.
    pub(crate) fn path_of(&self, mut ino: Ino) -> Vec<u8> {
        let mut path = Vec::new();
        while let Some(inode) = self.inodes.get(ino).filter(|_| ino != ROOT) {
            path.splice(..0, b"/".iter().chain(inode.name.iter()).copied());
            ino = inode.parent;
        }
        if path.is_empty() { b"/".to_vec() } else { path }
    }

    pub(crate) fn stat(&self, ino: Ino) -> Stat {
        let inode = self.inode(ino);
        let (len, links, special_device) = match &inode.kind {
            Kind::File(_) => (self.len(ino), inode.links, 0),
            // A count below 2 tells `find` that it does not count the folders inside.
            Kind::Folder(folder) if inode.place == Place::ReadOnly || !folder.real.is_empty() => (4096, 1, 0),
            Kind::Folder(folder) => {
                let inside = folder.entries.values().filter(|&&child| self.inode(child).is_folder()).count();
                (4096, inode.links * (2 + inside as u64), 0)
            }
            Kind::Link(target) => (target.len() as u64, inode.links, 0),
            Kind::Device(device) => (0, 1, device.number()),
            _ => (0, inode.links, 0),
        };
        // Servers may insist on a drive of their own.
        let device = match self
            .mounts
            .iter()
            .position(|mount| mount.root != ROOT && mount.root == self.volume_of(ino))
        {
            Some(index) => 5 + index as u64,
            None if self.config.image.is_none() && self.top_folder(ino) == layout::DATA => 4,
            None => inode.place as u64,
        };
        let Attributes { permissions, owners, times, .. } = inode.attributes;
        let mode = inode.file_type() | permissions;
        let (len, links) =
            inode.identity.map_or((len, links), |it| (if it.is_generated { 0 } else { len }, it.links));
        Stat { device, inode: self.number(ino), links, mode, owner: owners.user, special_device, len, times }
    }

    /// Converts the error of a fault.
    const fn failed(&mut self, error: &DiskError) -> Errno {
        self.events.disk_failed = true;
        match error {
            DiskError::Full => Errno::ENOSPC,
            DiskError::Io | DiskError::NotFound => Errno::EIO,
        }
    }
}

/// The error number of a failed call of the supervisor.
fn errno(error: &std::io::Error) -> Errno {
    error.raw_os_error().map_or(Errno::EIO, Errno::from_raw)
}
