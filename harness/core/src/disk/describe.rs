//! Changes of a disk as text.

use super::file::ChangeKind;
use super::{Disk, NameChange, WriteMark};

impl Disk {
    /// Describes a change. `None` if it is already durable or lost.
    #[must_use]
    pub fn describe(&self, mark: WriteMark) -> Option<String> {
        if let Some((_, change)) = self.pending_names.iter().rfind(|(at, _)| *at == mark) {
            return Some(match change {
                NameChange::Create(name, _) => format!("create {name}"),
                NameChange::Rename(from, to) => format!("rename {from} to {to}"),
                NameChange::Remove(name) => format!("remove {name}"),
            });
        }
        (0..).zip(&self.files).find_map(|(index, file)| {
            let change = file.pending.iter().rfind(|change| change.mark == mark)?;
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
