//! Who may read and change which extended attributes, and what they mean for new files and for programs.
//!
//! | names | read by | changed by |
//! |---|---|---|
//! | `user.…` | users that may read the file | users that may write it |
//! | `trusted.…` | `CAP_SYS_ADMIN` | `CAP_SYS_ADMIN` |
//! | `security.capability` | all users | `CAP_SETFCAP` |
//! | other `security.…` | all users | `CAP_SYS_ADMIN` |
//! | the two [access control lists](super::acl) | all users | the owner |

use nix::errno::Errno;

use super::acl::{ACCESS, Acl, DEFAULT};
use super::{Attributes, Change, FileSystem, Ino, Kind, Place};
use crate::credentials::{Capability, Credentials, FileCapabilities, Privileges};

pub(super) const CAPABILITIES: &[u8] = b"security.capability";
const USER: &[u8] = b"user.";
const TRUSTED: &[u8] = b"trusted.";
const SECURITY: &[u8] = b"security.";

/// Whether a file can have this extended attribute.
#[must_use]
pub fn is_extended_attribute(name: &[u8], value: &[u8]) -> bool {
    match name {
        ACCESS | DEFAULT => Acl::parse(value).is_ok_and(|acl| acl.is_none_or(|acl| acl.is_valid())),
        CAPABILITIES => FileCapabilities::parse(value).is_some(),
        _ => check_name(name).is_ok(),
    }
}

fn check_name(name: &[u8]) -> Result<(), Errno> {
    match [USER, TRUSTED, SECURITY].into_iter().find_map(|prefix| name.strip_prefix(prefix)) {
        Some([]) => Err(Errno::EINVAL),
        None if name != ACCESS && name != DEFAULT => Err(Errno::EOPNOTSUPP),
        _ => Ok(()),
    }
}

impl Attributes {
    pub(super) fn acl(&self, name: &[u8]) -> Option<Acl> {
        Acl::parse(self.extended.get(name)?).ok()?
    }

    /// Sets or removes an extended attribute. The permissions follow the list for access.
    pub(super) fn set_extended(&mut self, name: Vec<u8>, mut value: Option<Vec<u8>>) {
        if name == ACCESS || name == DEFAULT {
            let acl = value.and_then(|value| Acl::parse(&value).ok()?);
            if let Some(acl) = acl.as_ref().filter(|_| name == ACCESS) {
                self.permissions = self.permissions & !0o777 | acl.permissions();
            }
            value = acl.filter(|acl| name == DEFAULT || acl.is_extended()).map(|acl| acl.bytes());
        }
        match value {
            Some(value) => drop(self.extended.insert(name, value)),
            None => drop(self.extended.remove(&name)),
        }
    }

    /// A new file gets the default list of its folder, as far as its own permissions allow.
    pub(super) fn inherit(&mut self, default: Acl, is_folder: bool) {
        self.extended.extend(is_folder.then(|| (DEFAULT.to_vec(), default.bytes())));
        let permissions = default.permissions() & self.permissions;
        self.set_extended(ACCESS.to_vec(), Some(default.with_permissions(permissions).bytes()));
    }

    /// The bits with which a program runs as the owner or the group of its file.
    const fn set_id_bits(&self) -> u32 {
        let group = if self.permissions & libc::S_IXGRP == 0 { 0 } else { libc::S_ISGID };
        self.permissions & (libc::S_ISUID | group)
    }
}

impl FileSystem {
    pub(crate) fn extended(&self, ino: Ino, name: &[u8]) -> Result<&[u8], Errno> {
        self.check_extended(ino, name, libc::R_OK)?;
        self.inode(ino).attributes.extended.get(name).map(Vec::as_slice).ok_or(Errno::ENODATA)
    }

    pub(crate) fn extended_names(&self, ino: Ino) -> impl Iterator<Item = &Vec<u8>> {
        let is_visible =
            |name: &&Vec<u8>| !name.starts_with(TRUSTED) || self.actor.has(Capability::Administer);
        self.inode(ino).attributes.extended.keys().filter(is_visible)
    }

    /// Sets or removes an extended attribute. `must_exist` is what the caller demands of the old one.
    pub(crate) fn change_extended(
        &mut self,
        ino: Ino,
        (name, value): (Vec<u8>, Option<Vec<u8>>),
        must_exist: Option<bool>,
    ) -> Result<(), Errno> {
        if name == ACCESS || name == DEFAULT {
            return self.change_acl(ino, name, value);
        }
        if name == CAPABILITIES && value.as_ref().is_some_and(|it| FileCapabilities::parse(it).is_none()) {
            return Err(Errno::EINVAL);
        }
        self.check_extended(ino, &name, libc::W_OK)?;
        match (must_exist, self.inode(ino).attributes.extended.contains_key(&name)) {
            (Some(false), true) => Err(Errno::EEXIST),
            (Some(true), false) => Err(Errno::ENODATA),
            _ => self.change(ino, Change::Extended(name, value)),
        }
    }

    fn change_acl(&mut self, ino: Ino, name: Vec<u8>, value: Option<Vec<u8>>) -> Result<(), Errno> {
        let (acl, inode) = (Acl::parse(value.as_deref().unwrap_or_default())?, self.inode(ino));
        self.check_extended(ino, &name, libc::W_OK)?;
        match acl {
            Some(_) if name == DEFAULT && !inode.is_folder() => Err(Errno::EACCES),
            None if name == DEFAULT && !inode.is_folder() => Ok(()),
            _ if !self.actor.owns(inode.attributes.owners) => Err(Errno::EPERM),
            Some(acl) if !acl.is_valid() => Err(Errno::EINVAL),
            _ => self.change(ino, Change::Extended(name, value)),
        }
    }

    /// Checks `R_OK` or `W_OK` for an extended attribute.
    fn check_extended(&self, ino: Ino, name: &[u8], access: i32) -> Result<(), Errno> {
        let (inode, writes) = (self.inode(ino), access == libc::W_OK);
        let denied = if writes { Errno::EPERM } else { Errno::ENODATA };
        let is_sticky = inode.is_folder() && inode.attributes.permissions & libc::S_ISVTX != 0;
        match name {
            [] => return Err(Errno::ERANGE),
            _ if inode.place == Place::ReadOnly => return Err(Errno::EOPNOTSUPP),
            _ if writes && self.is_read_only(ino) => return Err(Errno::EROFS),
            ACCESS | DEFAULT if matches!(inode.kind, Kind::Link(_)) => return Err(Errno::EOPNOTSUPP),
            CAPABILITIES if writes => self.actor.need(Capability::SetFileCapabilities)?,
            _ if name.starts_with(TRUSTED) || writes && name.starts_with(SECURITY) => {
                self.actor.need(Capability::Administer).map_err(|_| denied)?;
            }
            _ if !name.starts_with(USER) => {}
            _ if !matches!(inode.kind, Kind::File(_) | Kind::Folder(_)) => return Err(denied),
            _ if writes && is_sticky && !self.actor.owns(inode.attributes.owners) => return Err(denied),
            _ => self.allows(ino, access)?,
        }
        check_name(name)
    }

    /// The permissions of a new file in a folder. A default list takes the place of the umask.
    pub(crate) fn masked(&self, folder: Ino, permissions: u32, umask: u32) -> u32 {
        permissions & if self.inode(folder).attributes.extended.contains_key(DEFAULT) { !0 } else { !umask }
    }

    /// The caller has changed the content of a file, which therefore loses its privileges.
    pub(super) fn remove_privileges(&mut self, ino: Ino) {
        let keeps_ids = self.actor.has(Capability::KeepSetId);
        let attributes = &mut self.inode_mut(ino).attributes;
        let lost = if keeps_ids { 0 } else { attributes.set_id_bits() };
        attributes.permissions &= !lost;
        if attributes.extended.remove(CAPABILITIES).is_some() || lost != 0 {
            self.record(&[], &[ino]);
        }
    }

    /// The credentials with which the caller would run the program in a file, and whether its loader must distrust the environment.
    pub(crate) fn credentials_for(&self, ino: Ino, may_gain: bool) -> Result<(Credentials, bool), Errno> {
        let (attributes, mut credentials) = (&self.inode(ino).attributes, Credentials::clone(&self.actor));

        let bits = if may_gain { attributes.set_id_bits() } else { 0 };
        let privileges = Privileges {
            user: (bits & libc::S_ISUID != 0).then_some(attributes.owners.user),
            group: (bits & libc::S_ISGID != 0).then_some(attributes.owners.group),
            capabilities: attributes.extended.get(CAPABILITIES).and_then(|it| FileCapabilities::parse(it)),
            is_limited: !may_gain,
        };
        credentials.check_exec(privileges)?;
        let is_secure = credentials.exec(privileges);
        Ok((credentials, is_secure))
    }
}
