//! Folders for unfinished work. Each one is locked by its process, so a later process can tell which ones a killed process has left.

use std::cell::OnceCell;
use std::fs::{self, File, Permissions, TryLockError};
use std::io;
use std::os::unix::fs::PermissionsExt;
use std::path::{Path, PathBuf};

use tempfile::TempDir;

use super::{ALL_IMAGES, IMAGES, is_read_only, sorted};

const PREFIX: &str = ".unpacking-";

/// A folder that is created when it is first needed, and removed with this value.
pub(crate) struct Work {
    parent: PathBuf,
    created: OnceCell<(PathBuf, File)>,
}

impl Work {
    pub(crate) fn inside(parent: &Path) -> Work {
        Work { parent: parent.to_owned(), created: OnceCell::new() }
    }

    pub(crate) fn path(&self) -> io::Result<&Path> {
        if let Some((path, _)) = self.created.get() {
            return Ok(path);
        }
        let created = create(&self.parent).map_err(|error| match is_read_only(&error) {
            true => {
                let remedy =
                    "run `stormglass unpack` as a user that may write it, or set STORMGLASS_PACKAGES";
                io::Error::new(error.kind(), format!("{} is read-only; {remedy}", self.parent.display()))
            }
            false => error,
        })?;
        Ok(&self.created.get_or_init(|| created).0)
    }

    /// A new empty folder inside.
    pub(crate) fn folder(&self) -> io::Result<PathBuf> {
        Ok(TempDir::new_in(self.path()?)?.keep())
    }

    /// Takes an entry out of the cache in one step, unless a process uses it. Returns whether it is gone.
    pub(crate) fn discard(&self, entry: &Path) -> io::Result<bool> {
        let lock = File::open(entry)?;
        if let Err(TryLockError::WouldBlock) = lock.try_lock() {
            return Ok(false);
        }
        fs::rename(entry, self.folder()?.join("old")).map(|()| true)
    }
}

impl Drop for Work {
    fn drop(&mut self) {
        self.created.get().into_iter().for_each(|(path, _)| remove_all(path));
    }
}

fn create(parent: &Path) -> io::Result<(PathBuf, File)> {
    fs::create_dir_all(parent)?;
    // Until it is locked, another process can take it for an abandoned one.
    loop {
        let path = TempDir::with_prefix_in(PREFIX, parent)?.keep();
        let lock = match File::open(&path) {
            Err(error) if error.kind() == io::ErrorKind::NotFound => continue,
            lock => lock?,
        };
        // On a file system without locks, no process removes the folders of others.
        _ = lock.lock();
        if path.is_dir() {
            return Ok((path, lock));
        }
    }
}

/// Removes the work folders in a cache whose processes have ended, as far as this user may.
pub(crate) fn remove_abandoned(cache: &Path) {
    let is_work = |path: &PathBuf| {
        !path.is_symlink()
            && path.file_name().is_some_and(|it| it.as_encoded_bytes().starts_with(PREFIX.as_bytes()))
    };
    for path in
        ["", ALL_IMAGES, IMAGES].into_iter().flat_map(|inside| sorted(&cache.join(inside))).filter(is_work)
    {
        if let Ok(lock) = File::open(&path)
            && lock.try_lock().is_ok()
            && nix::unistd::access(&path.with_file_name(""), nix::unistd::AccessFlags::W_OK).is_ok()
        {
            remove_all(&path);
        }
    }
}

fn remove_all(folder: &Path) {
    // A package can have folders that their owner may not change.
    if fs::remove_dir_all(folder).is_err() {
        make_writable(folder);
        _ = fs::remove_dir_all(folder);
    }
}

fn make_writable(path: &Path) {
    if path.symlink_metadata().is_ok_and(|about| about.is_dir()) {
        _ = fs::set_permissions(path, Permissions::from_mode(0o700));
        sorted(path).iter().for_each(|inner| make_writable(inner));
    }
}
