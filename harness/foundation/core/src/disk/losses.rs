//! What a loss of power has taken, in words. It is found by comparing the disk with a copy from before.

use std::collections::BTreeMap;
use std::ops::Range;

use super::file::ChangeKind;
use super::{Disk, FileId, NameChange, SyncId, SyncTarget, WriteMark};

/// The files and folders of a disk, by the names that its node knows.
pub type Paths = BTreeMap<String, Entry>;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Entry {
    /// It stays the same when the entry is renamed.
    pub identity: u64,
    pub content: Option<FileId>,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Loss {
    /// `bytes 512..600 of wal`, `the name wal`.
    pub what: String,
    pub is_name: bool,
    /// The changes that are lost, in order. They are unknown if a failed sync has left them out.
    pub changes: Vec<WriteMark>,
    /// The sync in progress that covers the first of them.
    pub sync: Option<SyncId>,
}

/// What `before` has and `after` lacks, each with its path.
#[must_use]
pub fn losses_by_path(before: &Disk, after: &Disk, paths: fn(&Disk) -> Paths) -> Vec<(String, Loss)> {
    let (old, new) = (paths(before), paths(after));
    let mut losses = before.lost_names(&old, &new);
    for (path, entry) in old.iter().filter(|(path, entry)| new.get(*path) == Some(entry)) {
        let loss = entry.content.and_then(|file| before.lost_content(after, file, path));
        losses.extend(loss.map(|loss| (path.clone(), loss)));
    }
    losses
}

impl Disk {
    /// The paths of a node that uses the names of the disk as they are.
    #[doc(hidden)]
    #[must_use]
    pub fn paths(&self) -> Paths {
        let entry = |file: &FileId| Entry { identity: file.0.into(), content: Some(*file) };
        self.names.iter().map(|(name, file)| (name.clone(), entry(file))).collect()
    }

    /// The oldest change that is not durable.
    #[doc(hidden)]
    #[must_use]
    pub fn oldest_unsynced(&self) -> Option<WriteMark> {
        let of_files = self.files.iter().filter_map(|file| Some(file.pending.first()?.mark));
        of_files.chain(self.pending_names.first().map(|(mark, _)| *mark)).min()
    }

    /// Whether the latest change is not durable yet.
    #[doc(hidden)]
    #[must_use]
    pub fn is_last_change_unsynced(&self) -> bool {
        let of_files = self.files.iter().filter_map(|file| Some(file.pending.last()?.mark));
        of_files
            .chain(self.pending_names.last().map(|(mark, _)| *mark))
            .any(|mark| mark.0 + 1 == self.changes)
    }

    /// What this disk has, and `after` lacks.
    #[doc(hidden)]
    #[must_use]
    pub fn losses(&self, after: &Disk, paths: fn(&Disk) -> Paths) -> Vec<Loss> {
        losses_by_path(self, after, paths).into_iter().map(|(_, loss)| loss).collect()
    }

    fn lost_names(&self, old: &Paths, new: &Paths) -> Vec<(String, Loss)> {
        let moved = |from: &Paths, to: &Paths, path: &str| {
            from.get(path).is_some_and(|entry| to.get(path).is_none_or(|it| it.identity != entry.identity))
        };
        // The entries of a folder go with it.
        let changed = |from: &Paths, to: &Paths| -> Vec<String> {
            let is_topmost =
                |path: &str| path.rsplit_once('/').is_none_or(|(above, _)| !moved(from, to, above));
            from.keys().filter(|path| moved(from, to, path) && is_topmost(path)).cloned().collect()
        };
        let (mut losses, mut back) = (Vec::new(), changed(new, old));
        for path in changed(old, new) {
            let former = back.iter().position(|it| new[it].identity == old[&path].identity);
            let what = match former.map(|index| back.remove(index)) {
                Some(former) => format!("the renaming of {former} to {path}"),
                None if new.contains_key(&path) => format!("the replacement of {path}"),
                None => format!("the name {path}"),
            };
            losses.push(self.lost_name(what, &path));
        }
        let removed = back.iter().filter(|path| !old.contains_key(*path));
        losses.extend(removed.map(|path| self.lost_name(format!("the removal of {path}"), path)));
        losses
    }

    fn lost_name(&self, what: String, path: &str) -> (String, Loss) {
        let key_end = format!(" {}", path.rsplit('/').next().unwrap_or(path));
        let change = self.pending_names.iter().rfind(|(_, change)| match change {
            NameChange::Create(name, _) | NameChange::Remove(name) => name == path,
            NameChange::Rename(from, to) => from == path || to == path,
            NameChange::RenameFolder(from, to) => path.starts_with(from) || path.starts_with(to),
            NameChange::Metadata(updates) => updates.iter().any(|(key, _)| key.ends_with(key_end.as_bytes())),
        });
        let changes = Vec::from_iter(change.map(|(mark, _)| *mark));
        (
            path.to_owned(),
            Loss { what, is_name: true, sync: self.covering(SyncTarget::Directory, &changes), changes },
        )
    }

    fn lost_content(&self, after: &Disk, id: FileId, path: &str) -> Option<Loss> {
        let file = &self.files[id.0 as usize];
        let read = |disk: &Disk, range: &Range<usize>| {
            let mut bytes = vec![0; range.len()];
            let len = disk.peek_at(id, range.start as u64, &mut bytes);
            bytes.truncate(len);
            bytes
        };
        // A write can repeat bytes that are durable.
        let lost_part = |range: Range<usize>| {
            let (old, new) = (read(self, &range), read(after, &range));
            let mut differing = (0..old.len()).filter(|&index| old.get(index) != new.get(index));
            let first = differing.next()?;
            Some(range.start + first..range.start + differing.next_back().unwrap_or(first) + 1)
        };
        let failed: Vec<_> =
            file.failed.iter().flat_map(|pages| pages.ranges()).filter_map(lost_part).collect();
        let (ranges, mut changes): (Vec<_>, Vec<_>) = match failed.is_empty() {
            true => file.pending.iter().filter_map(|it| Some((lost_part(it.range())?, it.mark))).unzip(),
            false => (failed, Vec::new()),
        };
        let what = match ranges.iter().map(|it| it.start).min().zip(ranges.iter().map(|it| it.end).max()) {
            Some((start, end)) => format!("bytes {start}..{end} of {path}"),
            None if self.len(id) == after.len(id) => return None,
            None => {
                let resized = file.pending.iter().rfind(|it| matches!(it.kind, ChangeKind::SetLen { .. }));
                changes.push(resized?.mark);
                format!("the length {} of {path}", self.len(id))
            }
        };
        Some(Loss { what, is_name: false, sync: self.covering(SyncTarget::File(id), &changes), changes })
    }

    fn covering(&self, target: SyncTarget, changes: &[WriteMark]) -> Option<SyncId> {
        let first = *changes.first()?;
        self.syncs.iter().find(|sync| sync.target == target && first < sync.before).map(|sync| sync.id)
    }
}

#[cfg(test)]
mod tests {
    use super::super::{CrashLoss, SyncFate};
    use super::*;
    use crate::random::{CausalId, Draws, Purpose};

    fn lost(disk: &Disk) -> Vec<(String, usize, bool)> {
        let mut after = disk.clone();
        after.crash(CrashLoss::Everything, 512, &mut Draws::new(CausalId::from_u64(1), Purpose::Disk));
        let losses = disk.losses(&after, Disk::paths).into_iter();
        losses.map(|loss| (loss.what, loss.changes.len(), loss.sync.is_some())).collect()
    }

    fn durable(names: &[&str]) -> (Disk, Vec<FileId>) {
        let mut disk = Disk::new();
        let files: Vec<FileId> = names.iter().map(|name| disk.open(name).unwrap().0).collect();
        for &file in &files {
            disk.write(file, 0, b"old").unwrap();
        }
        for target in files.iter().map(|&file| SyncTarget::File(file)).chain([SyncTarget::Directory]) {
            let sync = disk.begin_sync(target);
            disk.finish_sync(sync, SyncFate::Durable);
        }
        (disk, files)
    }

    #[test]
    fn only_what_differs_after_the_crash_is_lost() {
        let (mut disk, files) = durable(&["failed", "pending", "same", "short", "unsynced"]);
        disk.write(files[0], 3, b"new").unwrap();
        let sync = disk.begin_sync(SyncTarget::File(files[0]));
        disk.finish_sync(sync, SyncFate::Failed);
        disk.write(files[1], 3, b"new").unwrap();
        disk.begin_sync(SyncTarget::File(files[1]));
        disk.write(files[2], 0, b"old").unwrap();
        disk.set_len(files[3], 1).unwrap();
        disk.begin_sync(SyncTarget::File(files[4]));
        disk.write(files[4], 3, b"a").unwrap();
        disk.write(files[4], 4, b"b").unwrap();
        let expected = [
            ("bytes 3..6 of failed", 0, false),
            ("bytes 3..6 of pending", 1, true),
            ("the length 1 of short", 1, false),
            ("bytes 3..5 of unsynced", 2, false),
        ];
        assert_eq!(lost(&disk), expected.map(|(what, changes, sync)| (what.to_owned(), changes, sync)));
    }

    #[test]
    fn each_lost_change_of_a_name_is_told_once() {
        let (mut disk, _) = durable(&["a", "b", "gone", "state"]);
        disk.rename("a", "b").unwrap();
        disk.remove("gone").unwrap();
        for name in ["new", "state.tmp"] {
            disk.open(name).unwrap();
        }
        disk.rename("state.tmp", "state").unwrap();
        let told: Vec<String> = lost(&disk).into_iter().map(|loss| loss.0).collect();
        assert_eq!(
            told,
            ["the renaming of a to b", "the name new", "the replacement of state", "the removal of gone"]
        );
    }
}
