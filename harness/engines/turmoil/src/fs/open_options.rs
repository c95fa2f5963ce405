//! Opens and creates files.

use std::io::{self, ErrorKind};
use std::path::Path;

use super::File;
use super::tree::{Entry, Resolved};
use super::volume::{Files, Volume, change, inspect};

/// How a file is opened.
#[derive(Clone, Debug, Default)]
pub struct OpenOptions {
    pub(super) read: bool,
    write: bool,
    pub(super) append: bool,
    truncate: bool,
    create: bool,
    create_new: bool,
}

impl OpenOptions {
    /// All options are off.
    pub fn new() -> OpenOptions {
        OpenOptions::default()
    }

    /// Allows reads.
    pub fn read(&mut self, read: bool) -> &mut OpenOptions {
        self.read = read;
        self
    }

    /// Allows writes.
    pub fn write(&mut self, write: bool) -> &mut OpenOptions {
        self.write = write;
        self
    }

    /// Allows writes, and makes each of them go to the end of the file.
    pub fn append(&mut self, append: bool) -> &mut OpenOptions {
        self.append = append;
        self
    }

    /// Empties an existing file.
    pub fn truncate(&mut self, truncate: bool) -> &mut OpenOptions {
        self.truncate = truncate;
        self
    }

    /// Creates the file if it does not exist.
    pub fn create(&mut self, create: bool) -> &mut OpenOptions {
        self.create = create;
        self
    }

    /// Creates the file, and fails if it exists.
    pub fn create_new(&mut self, create_new: bool) -> &mut OpenOptions {
        self.create_new = create_new;
        self
    }

    /// Opens a file. A directory can be opened for reading, to sync it.
    pub async fn open(&self, path: impl AsRef<Path>) -> io::Result<File> {
        let path = path.as_ref();
        let entry = match self.changes_disk() {
            true => change(path, |files| self.open_in(files, path)).await?,
            false => inspect(path, |files| self.open_in(files, path)).await?,
        };
        Ok(File::new(Volume::current()?, entry, self.clone()))
    }

    pub(super) fn writes(&self) -> bool {
        self.write || self.append
    }

    fn changes_disk(&self) -> bool {
        self.truncate || self.create || self.create_new
    }

    fn check(&self) -> Result<(), &'static str> {
        match self.writes() {
            false if self.changes_disk() => Err("creating or truncating a file needs `write` or `append`"),
            false if !self.read => Err("opening a file needs `read`, `write` or `append`"),
            true if self.append && self.truncate && !self.create_new => Err("`append` excludes `truncate`"),
            _ => Ok(()),
        }
    }

    fn open_in(&self, files: &mut dyn Files, path: &Path) -> io::Result<Entry> {
        self.check().map_err(|why| io::Error::new(ErrorKind::InvalidInput, why))?;
        let found = Resolved::of(files, path)?;
        let creates = self.create || self.create_new;
        match found.entry {
            _ if creates && found.needs_directory => Err(ErrorKind::IsADirectory.into()),
            None if creates => files.open(&found.name).map(Entry::File),
            Some(_) if self.create_new => Err(ErrorKind::AlreadyExists.into()),
            _ if self.writes() => {
                let file = found.existing()?.file()?;
                if self.truncate {
                    files.set_len(file, 0)?;
                }
                Ok(Entry::File(file))
            }
            _ => found.existing(),
        }
    }
}
