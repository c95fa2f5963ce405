//! Advisory locks of files.

use std::ops::Range;

use super::Ino;
use crate::descriptors::FileId;
use crate::tasks::Id;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Owner {
    /// A POSIX lock.
    Process(Id),
    /// A lock of an open file description.
    File(FileId),
    /// A lock of `flock`. It conflicts only with its own kind.
    WholeFile(FileId),
    /// A process of another host, and whether it has used `flock`.
    Foreign(bool),
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Lock {
    pub(crate) file: Ino,
    pub(crate) owner: Owner,
    pub(crate) bytes: Range<u64>,
    pub(crate) is_exclusive: bool,
}

#[derive(Clone, Debug, Default)]
pub(crate) struct Locks(Vec<Lock>);

impl Lock {
    const fn is_whole(&self) -> bool {
        matches!(self.owner, Owner::WholeFile(_) | Owner::Foreign(true))
    }
}

impl Locks {
    /// Those of the processes of this host.
    pub(super) fn own(&self) -> impl Iterator<Item = &Lock> {
        self.0.iter().filter(|lock| !matches!(lock.owner, Owner::Foreign(_)))
    }

    /// Replaces the locks that other hosts hold.
    pub(super) fn set_foreign<'l>(&mut self, locks: impl Iterator<Item = &'l Lock>) {
        self.0.retain(|lock| !matches!(lock.owner, Owner::Foreign(_)));
        self.0.extend(locks.map(|lock| Lock { owner: Owner::Foreign(lock.is_whole()), ..lock.clone() }));
    }

    /// The lock that keeps `wanted` from being granted.
    pub(crate) fn conflict(&self, wanted: &Lock) -> Option<&Lock> {
        let conflicts = |held: &&Lock| {
            let overlaps = held.bytes.start < wanted.bytes.end && wanted.bytes.start < held.bytes.end;
            let competes = held.file == wanted.file
                && held.owner != wanted.owner
                && held.is_whole() == wanted.is_whole();
            competes && overlaps && (held.is_exclusive || wanted.is_exclusive)
        };
        self.0.iter().filter(conflicts).min_by_key(|held| held.bytes.start)
    }

    /// Whether a process would wait for itself, through the locks for which `waiting` processes wait.
    pub(crate) fn would_deadlock(&self, wanted: &Lock, waiting: &[&Lock]) -> bool {
        let holder = |lock: &Lock| self.conflict(lock).map(|held| held.owner);
        let next =
            |owner: &Owner| waiting.iter().find(|lock| lock.owner == *owner).and_then(|lock| holder(lock));
        let mut holders = std::iter::successors(holder(wanted), next).take(waiting.len() + 1);
        matches!(wanted.owner, Owner::Process(_)) && holders.any(|owner| owner == wanted.owner)
    }

    /// Grants a lock without a conflict. It replaces the owner's locks of these bytes, and joins equal ones beside them.
    pub(crate) fn grant(&mut self, mut lock: Lock) {
        self.release(lock.file, lock.owner, &lock.bytes);
        self.0.retain(|held| {
            let is_alike =
                (held.file, held.owner, held.is_exclusive) == (lock.file, lock.owner, lock.is_exclusive);
            let joins =
                is_alike && (held.bytes.end == lock.bytes.start || held.bytes.start == lock.bytes.end);
            if joins {
                lock.bytes = held.bytes.start.min(lock.bytes.start)..held.bytes.end.max(lock.bytes.end);
            }
            !joins
        });
        self.0.push(lock);
    }

    pub(crate) fn release(&mut self, file: Ino, owner: Owner, bytes: &Range<u64>) {
        let held: Vec<Lock> =
            self.0.extract_if(.., |held| held.file == file && held.owner == owner).collect();
        for held in held {
            let Range { start, end } = held.bytes;
            let rest = [start..end.min(bytes.start), start.max(bytes.end)..end];
            self.0.extend(rest.into_iter().filter(|it| !it.is_empty()).map(|bytes| Lock { bytes, ..held }));
        }
    }

    pub(crate) fn release_all(&mut self, file: Ino, owner: Owner) {
        self.release(file, owner, &(0..u64::MAX));
    }
}
