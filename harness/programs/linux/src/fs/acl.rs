//! Access control lists, in the form that they have as extended attributes.

use nix::errno::Errno;

use crate::credentials::{Credentials, Owners};

/// The list that decides who may use a file.
pub(crate) const ACCESS: &[u8] = b"system.posix_acl_access";
/// The list that new files in a folder begin with.
pub(crate) const DEFAULT: &[u8] = b"system.posix_acl_default";

const VERSION: u32 = 2;
/// The kinds of entries, in the order that they must have.
const OWNER: u16 = 1;
const USER: u16 = 2;
const OWN_GROUP: u16 = 4;
const GROUP: u16 = 8;
const MASK: u16 = 0x10;
const OTHERS: u16 = 0x20;
const NO_ID: u32 = u32::MAX;

#[derive(Clone, Debug)]
pub(super) struct Acl(Vec<Entry>);

#[derive(Clone, Copy, Debug)]
struct Entry {
    kind: u16,
    permissions: u32,
    id: u32,
}

impl Acl {
    /// `None` if the value has no entries, which removes the list.
    pub(super) fn parse(value: &[u8]) -> Result<Option<Acl>, Errno> {
        if value.is_empty() {
            return Ok(None);
        }
        let (version, rest) = value.split_first_chunk().ok_or(Errno::EINVAL)?;
        if u32::from_le_bytes(*version) != VERSION {
            return Err(Errno::EOPNOTSUPP);
        }
        let (entries, []) = rest.as_chunks::<8>() else { return Err(Errno::EINVAL) };
        let entry = |&[a, b, c, d, id @ ..]: &[u8; 8]| {
            let (kind, permissions) = (u16::from_le_bytes([a, b]), u16::from_le_bytes([c, d]).into());
            match (kind, u32::from_le_bytes(id)) {
                (OWNER | OWN_GROUP | MASK | OTHERS, _) => Ok(Entry { kind, permissions, id: NO_ID }),
                (USER | GROUP, id) if id != NO_ID => Ok(Entry { kind, permissions, id }),
                _ => Err(Errno::EINVAL),
            }
        };
        let entries = entries.iter().map(entry).collect::<Result<Vec<_>, _>>()?;
        Ok((!entries.is_empty()).then_some(Acl(entries)))
    }

    /// Whether it has each necessary entry once, and all in their order.
    pub(super) fn is_valid(&self) -> bool {
        let count = |kind| self.0.iter().filter(|entry| entry.kind == kind).count();
        self.0.is_sorted_by_key(|entry| entry.kind)
            && self.0.iter().all(|entry| entry.permissions <= 0o7)
            && [OWNER, OWN_GROUP, OTHERS].map(count) == [1; 3]
            && (count(MASK) == 1 || count(MASK) + count(USER) + count(GROUP) == 0)
    }

    pub(super) fn bytes(&self) -> Vec<u8> {
        let entry =
            |it: &Entry| u64::from(it.kind) | u64::from(it.permissions) << 16 | u64::from(it.id) << 32;
        VERSION.to_le_bytes().into_iter().chain(self.0.iter().map(entry).flat_map(u64::to_le_bytes)).collect()
    }

    /// Whether it says more than the permissions of a file can.
    pub(super) fn is_extended(&self) -> bool {
        self.0.iter().any(|entry| entry.kind == MASK)
    }

    /// The kinds of entries that are also the permissions of the file, each with the position of its bits.
    fn classes(&self) -> [(u16, u32); 3] {
        [(OWNER, 6), (if self.is_extended() { MASK } else { OWN_GROUP }, 3), (OTHERS, 0)]
    }

    fn of_kind(&self, kind: u16) -> Option<u32> {
        self.0.iter().find(|entry| entry.kind == kind).map(|entry| entry.permissions)
    }

    pub(super) fn permissions(&self) -> u32 {
        self.classes().into_iter().map(|(kind, shift)| self.of_kind(kind).unwrap_or(0) << shift).sum()
    }

    pub(super) fn with_permissions(mut self, permissions: u32) -> Acl {
        for (kind, shift) in self.classes() {
            for entry in self.0.iter_mut().filter(|entry| entry.kind == kind) {
                entry.permissions = permissions >> shift & 0o7;
            }
        }
        self
    }

    /// Whether it grants this access to a user that does not own the file.
    pub(super) fn allows(&self, actor: &Credentials, owners: Owners, access: u32) -> bool {
        let mask = self.of_kind(MASK).unwrap_or(0o7);
        let grants = |entry: &Entry| access & !(entry.permissions & mask) == 0;
        if let Some(own) = self.0.iter().find(|entry| entry.kind == USER && entry.id == actor.users[1]) {
            return grants(own);
        }
        let is_member = |entry: &&Entry| {
            entry.kind == OWN_GROUP && actor.is_in(owners.group)
                || entry.kind == GROUP && actor.is_in(entry.id)
        };
        let mut groups = self.0.iter().filter(is_member).peekable();
        match groups.peek() {
            Some(_) => groups.any(grants),
            None => access & !self.of_kind(OTHERS).unwrap_or(0) == 0,
        }
    }
}
