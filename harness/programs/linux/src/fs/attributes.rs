//! The permissions, owners, times and extended attributes of files.

use nix::errno::Errno;
use stormglass_core::sorted::SortedMap;

use super::acl::ACCESS;
use super::extended::CAPABILITIES;
use super::{FileSystem, Ino, Kind};
use crate::clock::{Nanos, SECOND};
use crate::credentials::{Capability, Owners};

const DAY: Nanos = 86_400 * SECOND;

#[derive(Clone, Debug)]
pub(crate) struct Attributes {
    pub(crate) permissions: u32,
    pub(crate) owners: Owners,
    /// The times of the last access, of the last modification, and of the last change of anything.
    pub(crate) times: [Nanos; 3],
    pub(crate) extended: SortedMap<Vec<u8>, Vec<u8>>,
    /// Counts its changes, so that the later one of two records wins.
    pub(super) version: u64,
}

#[derive(Clone, Debug)]
pub(crate) enum Change {
    Permissions(u32),
    Owners(Option<u32>, Option<u32>),
    /// The times of the last access and modification. Only the owner may set other ones than the present.
    Times([Option<Nanos>; 2]),
    /// An extended attribute with its new value.
    Extended(Vec<u8>, Option<Vec<u8>>),
}

impl Attributes {
    pub(super) fn new(permissions: u32, owners: Owners, created: Nanos) -> Attributes {
        Attributes { permissions, owners, times: [created; 3], extended: SortedMap::new(), version: 0 }
    }

    /// Makes a change without any check, and without a new time.
    pub(super) fn apply(&mut self, change: Change) {
        match change {
            Change::Permissions(permissions) => {
                self.permissions = permissions & 0o7777;
                if let Some(acl) = self.acl(ACCESS) {
                    self.extended.insert(ACCESS.to_vec(), acl.with_permissions(permissions).bytes());
                }
            }
            Change::Owners(user, group) => {
                let old = self.owners;
                self.owners = Owners { user: user.unwrap_or(old.user), group: group.unwrap_or(old.group) };
            }
            Change::Times(times) => {
                self.times.iter_mut().zip(times).for_each(|(old, new)| *old = new.unwrap_or(*old));
            }
            Change::Extended(name, value) => self.set_extended(name, value),
        }
    }

    pub(super) const fn modify(&mut self, now: Nanos) {
        self.times[1] = now;
        self.change(now);
    }

    pub(super) const fn change(&mut self, now: Nanos) {
        (self.times[2], self.version) = (now, self.version + 1);
    }
}

impl FileSystem {
    pub(crate) fn change(&mut self, ino: Ino, change: Change) -> Result<(), Errno> {
        self.check_change(ino, &change)?;
        self.copy_up(ino)?;
        let (now, inode) = (self.now, self.inode_mut(ino));
        let is_file = matches!(inode.kind, Kind::File(_));
        let attributes = &mut inode.attributes;
        if is_file && matches!(change, Change::Owners(..)) {
            attributes.permissions &= !(libc::S_ISUID | libc::S_ISGID);
            attributes.extended.remove(CAPABILITIES);
        }
        attributes.apply(change);
        attributes.change(now);
        self.record(&[], &[ino]);
        self.announce(ino, libc::IN_ATTRIB);
        Ok(())
    }

    fn check_change(&self, ino: Ino, change: &Change) -> Result<(), Errno> {
        let (inode, actor) = (self.inode(ino), &self.actor);
        let owners = inode.attributes.owners;
        let is_allowed = match *change {
            _ if self.is_read_only(ino) => return Err(Errno::EROFS),
            Change::Owners(None, None) | Change::Times([None, None]) => true,
            Change::Owners(..) if actor.has(Capability::ChangeOwner) => true,
            Change::Owners(user, group) => {
                let keeps_user = actor.users[1] == owners.user && user.is_none_or(|user| user == owners.user);
                keeps_user && group.is_none_or(|group| group == owners.group || actor.is_in(group))
            }
            Change::Times(times) if times == [Some(self.now); 2] && !actor.owns(owners) => {
                return self.allows(ino, libc::W_OK);
            }

            // Each kind of name has rules of its own, which `change_extended` checks.
            Change::Extended(..) => true,
            Change::Permissions(_) | Change::Times(_) => actor.owns(owners),
        };
        if is_allowed { Ok(()) } else { Err(Errno::EPERM) }
    }

    /// A program has read the file. Its time of access follows the rule `relatime`.
    pub(crate) fn note_access(&mut self, ino: Ino) {
        let (now, inode) = (self.now, self.inode_mut(ino));
        let [accessed, modified, changed] = &mut inode.attributes.times;
        if !inode.is_installed && (*accessed <= *modified || *accessed <= *changed || *accessed + DAY <= now)
        {
            *accessed = now;
        }
        self.announce(ino, libc::IN_ACCESS);
    }
}
