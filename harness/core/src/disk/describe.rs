//! Changes of a disk as text.

use super::file::ChangeKind;
use super::{Disk, NameChange, WriteMark};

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
        (0..).zip(&self.files).find_map(|(index, file)| {
            let earlier = &file.pending[..file.pending.partition_point(|change| change.mark <= mark)];
            let change = earlier.last().filter(|change| change.mark == mark)?;
            let name =
                self.names.iter().find(|(_, id)| id.0 == index).map_or("a removed file", |(name, _)| name);
            Some(match change.kind {
                ChangeKind::Write { offset, len, .. } => {
                    format!("write bytes {offset}..{} of {name}", offset + len)
                }
                ChangeKind::SetLen { len } => format!("set the length of {name} to {len}"),
            })
        })
    }
}
