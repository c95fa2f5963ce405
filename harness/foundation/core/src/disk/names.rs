//! The journal of the file system: changes of names and of metadata, which become durable in order.

use std::collections::BTreeMap;

use super::{Disk, FileId, WriteMark};

/// Keys with their new values. `None` removes a key.
type Updates = Vec<(Vec<u8>, Option<Vec<u8>>)>;

/// One entry of the journal.
#[derive(Clone, Debug)]
pub(super) enum NameChange {
    Create(String, FileId),
    Rename(String, String),
    RenameFolder(String, String),
    Remove(String),
    Metadata(Updates),
}

#[derive(Clone, Debug, Default)]
pub(super) struct Metadata {
    pub(super) cached: BTreeMap<Vec<u8>, Vec<u8>>,
    pub(super) durable: BTreeMap<Vec<u8>, Vec<u8>>,
}

impl Disk {
    /// Sets keys of the metadata, or removes those whose value is `None`. A file system can keep its folders and links there.
    ///
    /// The update is atomic, and it is ordered with the changes of names: a sync of the directory makes it durable.
    pub fn update_metadata(&mut self, changes: Vec<(Vec<u8>, Option<Vec<u8>>)>) {
        self.change_names(NameChange::Metadata(changes));
    }

    /// The keys of the metadata in order, with their values. They may not be durable.
    pub fn metadata(&self) -> impl Iterator<Item = (&[u8], &[u8])> {
        let entries = self.metadata.iter().flat_map(|metadata| &metadata.cached);
        entries.map(|(key, value)| (&key[..], &value[..]))
    }

    /// See [`DiskHandle::rename_folder`](crate::context::DiskHandle::rename_folder).
    pub(crate) fn rename_folder(&mut self, from: &str, to: &str) -> WriteMark {
        assert!(self.names().all(|name| name == to || !name.starts_with(to)), "`{to}` is not empty");
        self.change_names(NameChange::RenameFolder(from.to_owned(), to.to_owned()))
    }

    /// Adds an entry to the journal.
    pub(super) fn change_names(&mut self, change: NameChange) -> WriteMark {
        let mark = self.next_mark();
        self.apply_to_cache(&change);
        self.pending_names.push((mark, change));
        mark
    }

    pub(crate) fn close(&mut self, file: FileId) {
        self.files[file.0 as usize].is_closed = true;
    }

    /// Makes the first `count` entries of the journal durable.
    pub(super) fn commit_names(&mut self, count: usize) {
        for (_, change) in self.pending_names.drain(..count) {
            if let NameChange::Metadata(updates) = &change {
                update(&mut self.metadata.get_or_insert_default().durable, updates);
            } else if let Some(deleted) = apply(&mut self.durable_names, &change) {
                self.files[deleted.0 as usize].free();
            }
        }
    }

    /// Computes the cached names and metadata again, after the journal has lost entries.
    pub(super) fn replay_names(&mut self) {
        for file in self.names.values() {
            self.files[file.0 as usize].has_name = false;
        }
        self.names.clone_from(&self.durable_names);
        for file in self.names.values() {
            self.files[file.0 as usize].has_name = true;
        }
        if let Some(metadata) = &mut self.metadata {
            metadata.cached.clone_from(&metadata.durable);
        }
        let journal = std::mem::take(&mut self.pending_names);
        for (_, change) in &journal {
            self.apply_to_cache(change);
        }
        self.pending_names = journal;
    }

    /// Whether a file has a name. A node cannot find the others after a restart.
    pub(super) fn is_live(&self, file: FileId) -> bool {
        self.files[file.0 as usize].has_name
    }

    fn apply_to_cache(&mut self, change: &NameChange) {
        match change {
            NameChange::Create(_, file) => self.files[file.0 as usize].has_name = true,
            NameChange::Metadata(updates) => {
                update(&mut self.metadata.get_or_insert_default().cached, updates);
            }
            NameChange::Rename(..) | NameChange::RenameFolder(..) | NameChange::Remove(_) => {}
        }
        if let Some(deleted) = apply(&mut self.names, change) {
            self.files[deleted.0 as usize].has_name = false;
        }
    }
}

/// Changes the names. Returns the file that has lost its name, if any.
fn apply(names: &mut BTreeMap<String, FileId>, change: &NameChange) -> Option<FileId> {
    match change {
        NameChange::Create(name, file) => names.insert(name.clone(), *file),
        NameChange::Rename(from, to) => names.remove(from).and_then(|file| names.insert(to.clone(), file)),
        NameChange::RenameFolder(from, to) => {
            let moved: Vec<_> = names.extract_if(.., |name, _| name.starts_with(from)).collect();
            let replaced = names.remove(to);
            names.extend(moved.into_iter().map(|(name, file)| (name.replacen(from, to, 1), file)));
            replaced
        }
        NameChange::Remove(name) => names.remove(name),
        NameChange::Metadata(_) => None,
    }
}

fn update(entries: &mut BTreeMap<Vec<u8>, Vec<u8>>, updates: &Updates) {
    for (key, value) in updates {
        match value {
            Some(value) => entries.insert(key.clone(), value.clone()),
            None => entries.remove(key),
        };
    }
}
