//! Changes of a disk as text.

use super::file::ChangeKind;
use super::{Disk, FileId, NameChange, Paths, SyncId, SyncTarget, WriteMark};

impl Disk {
    /// Describes a change. `None` if it is already durable or lost.
    #[must_use]
    pub fn describe(&self, mark: WriteMark) -> Option<String> {
        if let Ok(index) = self.pending_names.binary_search_by_key(&mark, |(at, _)| *at) {
            return Some(match &self.pending_names[index].1 {
                NameChange::Create(name, _) => format!("create {name}"),
                NameChange::Rename(from, to) | NameChange::RenameFolder(from, to) => {
                    format!("rename {from} to {to}")
                }
                NameChange::Remove(name) => format!("remove {name}"),
                NameChange::Metadata(_) => "change the folder entries".to_owned(),
            });
        }
        self.describe_write(mark, &self.paths())
    }

    /// The same for a change of a file's content.
    #[doc(hidden)]
    #[must_use]
    pub fn describe_write(&self, mark: WriteMark, paths: &Paths) -> Option<String> {
        (0..).zip(&self.files).find_map(|(index, file)| {
            let earlier = &file.pending[..file.pending.partition_point(|change| change.mark <= mark)];
            let change = earlier.last().filter(|change| change.mark == mark)?;
            let name = path_of(FileId(index), paths);
            Some(match change.kind {
                ChangeKind::Write { offset, len, .. } => {
                    format!("write bytes {offset}..{} of {name}", offset + len)
                }
                ChangeKind::SetLen { len } => format!("set the length of {name} to {len}"),
            })
        })
    }

    /// What a sync in progress covers.
    #[doc(hidden)]
    #[must_use]
    pub fn describe_sync<'p>(&self, id: SyncId, paths: &'p Paths) -> Option<&'p str> {
        self.syncs.iter().find(|sync| sync.id == id).map(|sync| match sync.target {
            SyncTarget::File(file) => path_of(file, paths),
            SyncTarget::Directory => "the names",
        })
    }
}

fn path_of(file: FileId, paths: &Paths) -> &str {
    paths.iter().find(|(_, entry)| entry.content == Some(file)).map_or("a removed file", |(path, _)| path)
}
