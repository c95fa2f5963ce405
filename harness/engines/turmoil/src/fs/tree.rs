//! Directories on a disk that has only names. The directory `a/b` is an empty file with the name `a/b/`.

use std::io::{self, ErrorKind};
use std::path::{Path, is_separator};

use stormglass_core::disk::FileId;

use super::volume::Files;

/// The most bytes in one part of a path, as on Linux.
const NAME_MAX: usize = 255;

/// What a path names.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Entry {
    File(FileId),
    Directory,
}

/// A path whose parent exists.
pub(super) struct Resolved {
    /// The path from the root, without a slash at either end.
    pub(super) name: String,
    pub(super) entry: Option<Entry>,
    /// Whether the path ends with a slash.
    pub(super) needs_directory: bool,
}

impl Resolved {
    pub(super) fn of(files: &mut dyn Files, path: &Path) -> io::Result<Resolved> {
        let invalid =
            || io::Error::new(ErrorKind::InvalidInput, "a simulated path must be UTF-8 without NUL");
        let path = path.to_str().filter(|path| !path.contains('\0')).ok_or_else(invalid)?;
        if path.is_empty() {
            return Err(ErrorKind::NotFound.into());
        }
        let needs_directory = path.ends_with(is_separator);
        let mut at = Resolved { name: String::new(), entry: Some(Entry::Directory), needs_directory };
        for part in path.split(is_separator).filter(|part| !part.is_empty()) {
            let parent = at.directory()?;
            match part {
                "." => {}
                ".." => at.name.truncate(at.name.rfind('/').unwrap_or(0)),
                _ if part.len() > NAME_MAX => return Err(ErrorKind::InvalidFilename.into()),
                _ => {
                    at.name = parent + part;
                    at.entry = match files.exists(&at.name) {
                        true => Some(Entry::File(files.open(&at.name)?)),
                        false => files.exists(&at.prefix()).then_some(Entry::Directory),
                    };
                }
            }
        }
        Ok(at)
    }

    pub(super) fn existing(&self) -> io::Result<Entry> {
        match self.entry.ok_or(ErrorKind::NotFound)? {
            Entry::File(_) if self.needs_directory => Err(ErrorKind::NotADirectory.into()),
            entry => Ok(entry),
        }
    }

    /// The [prefix](Resolved::prefix), if this is a directory.
    pub(super) fn directory(&self) -> io::Result<String> {
        match self.existing()? {
            Entry::Directory => Ok(self.prefix()),
            Entry::File(_) => Err(ErrorKind::NotADirectory.into()),
        }
    }

    /// What all names in a directory at this path begin with.
    pub(super) fn prefix(&self) -> String {
        if self.name.is_empty() { String::new() } else { format!("{}/", self.name) }
    }

    /// The prefix, if this is a directory that can be removed or replaced.
    pub(super) fn empty_directory(&self, files: &dyn Files) -> io::Result<String> {
        match self.directory()? {
            root if root.is_empty() => Err(ErrorKind::ResourceBusy.into()),
            prefix if files.names_with_prefix(&prefix).len() > 1 => Err(ErrorKind::DirectoryNotEmpty.into()),
            prefix => Ok(prefix),
        }
    }
}

impl Entry {
    pub(super) fn file(self) -> io::Result<FileId> {
        match self {
            Entry::File(file) => Ok(file),
            Entry::Directory => Err(ErrorKind::IsADirectory.into()),
        }
    }
}

pub(super) fn create_dir(files: &mut dyn Files, path: &Path) -> io::Result<()> {
    match Resolved::of(files, path)? {
        Resolved { entry: Some(_), .. } => Err(ErrorKind::AlreadyExists.into()),
        new => files.open(&new.prefix()).map(drop),
    }
}

pub(super) fn rename(files: &mut dyn Files, from: &Path, to: &Path) -> io::Result<()> {
    let (from, to) = (Resolved::of(files, from)?, Resolved::of(files, to)?);
    match (from.existing()?, to.entry) {
        _ if to.name.starts_with(&from.prefix()) => Err(ErrorKind::InvalidInput.into()),
        _ if from.name.starts_with(&to.prefix()) => Err(ErrorKind::DirectoryNotEmpty.into()),
        (Entry::File(_), _) if to.needs_directory => Err(ErrorKind::NotADirectory.into()),
        _ if from.name == to.name => Ok(()),
        (Entry::File(_), Some(Entry::Directory)) => Err(ErrorKind::IsADirectory.into()),
        (Entry::File(_), _) => files.rename(&from.name, &to.name),
        (Entry::Directory, replaced) => {
            let prefix = if replaced.is_some() { to.empty_directory(files)? } else { to.prefix() };
            files.rename_folder(&from.prefix(), &prefix);
            Ok(())
        }
    }
}
