//! The entries of a directory, and their metadata.

use std::ffi::OsString;
use std::io;
use std::path::{Path, PathBuf};
use std::task::{Context, Poll};

use super::tree::{Entry, Resolved};
use super::volume::{Files, inspect};
use crate::journal::checksum;

/// Lists a directory. As on ext4, the order is that of a hash of the names, so a program that needs another order must sort them.
pub async fn read_dir(path: impl AsRef<Path>) -> io::Result<ReadDir> {
    let path = path.as_ref();
    inspect(path, |files| {
        let prefix = Resolved::of(files, path)?.directory()?;
        let mut names = files.names_with_prefix(&prefix);
        names.sort_by_cached_key(|name| checksum(name.as_bytes()).reverse_bits());
        let entries = names.iter().filter_map(|name| {
            let file_type = FileType { is_dir: name.ends_with('/') };
            let name = name[prefix.len()..].trim_end_matches('/');
            (!name.is_empty() && !name.contains('/')).then(|| DirEntry { path: path.join(name), file_type })
        });
        Ok(ReadDir(entries.collect()))
    })
    .await
}

/// The entries that a directory had when [`read_dir`] was called.
#[derive(Debug)]
pub struct ReadDir(Vec<DirEntry>);

impl ReadDir {
    /// The next entry; `None` after the last.
    pub async fn next_entry(&mut self) -> io::Result<Option<DirEntry>> {
        Ok(self.0.pop())
    }

    /// Polls for the next entry.
    pub fn poll_next_entry(&mut self, _: &mut Context<'_>) -> Poll<io::Result<Option<DirEntry>>> {
        Poll::Ready(Ok(self.0.pop()))
    }
}

/// A file or directory in a directory.
#[derive(Debug)]
pub struct DirEntry {
    path: PathBuf,
    file_type: FileType,
}

impl DirEntry {
    /// The path that was passed to [`read_dir`], joined with the name.
    pub fn path(&self) -> PathBuf {
        self.path.clone()
    }

    /// The name in its directory.
    pub fn file_name(&self) -> OsString {
        self.path.file_name().unwrap_or_default().to_owned()
    }

    /// The current metadata.
    pub async fn metadata(&self) -> io::Result<Metadata> {
        super::metadata(&self.path).await
    }

    /// Whether it is a file or a directory.
    pub async fn file_type(&self) -> io::Result<FileType> {
        Ok(self.file_type)
    }
}

/// Replaces `std::fs::Metadata`, which only the operating system can create.
#[derive(Clone, Debug)]
pub struct Metadata {
    file_type: FileType,
    len: u64,
}

#[allow(clippy::len_without_is_empty, reason = "the methods are those of std")]
impl Metadata {
    pub(super) fn of(entry: Entry, files: &dyn Files) -> Metadata {
        let len = entry.file().map_or(0, |file| files.len(file));
        Metadata { file_type: FileType { is_dir: entry == Entry::Directory }, len }
    }

    /// The length of a file in bytes; 0 for a directory.
    pub fn len(&self) -> u64 {
        self.len
    }

    /// Whether it is a file or a directory.
    pub fn file_type(&self) -> FileType {
        self.file_type
    }

    /// Whether it is a directory.
    pub fn is_dir(&self) -> bool {
        self.file_type.is_dir()
    }

    /// Whether it is a file.
    pub fn is_file(&self) -> bool {
        self.file_type.is_file()
    }

    /// Always `false`: a simulated disk has no links.
    pub fn is_symlink(&self) -> bool {
        self.file_type.is_symlink()
    }
}

/// Replaces `std::fs::FileType`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct FileType {
    is_dir: bool,
}

impl FileType {
    /// Whether it is a directory.
    pub fn is_dir(&self) -> bool {
        self.is_dir
    }

    /// Whether it is a file.
    pub fn is_file(&self) -> bool {
        !self.is_dir
    }

    /// Always `false`: a simulated disk has no links.
    pub fn is_symlink(&self) -> bool {
        false
    }
}
