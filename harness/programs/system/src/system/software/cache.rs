//! The cache of packages and images, which several processes may use at once.
//!
//! An entry is built in a [work folder](Work), and appears by a renaming. A process holds a shared lock on each entry that it uses, so that
//! cleaning leaves that entry alone. Using an entry needs no permission to write.

mod work;

use std::fs::File;
use std::path::{Path, PathBuf};
use std::sync::atomic::{AtomicUsize, Ordering};
use std::sync::{Arc, Mutex, OnceLock, PoisonError};
use std::{env, io};
use stormglass_core::sorted::SortedMap;

pub(crate) use work::{Work, remove_abandoned};

/// The folder inside the cache that has all versions of the images.
pub(crate) const ALL_IMAGES: &str = "images";
/// The current version. When its layout changes, or its entries may be wrong, raise the number and list the old folder in `images/outdated.rs`.
pub(crate) const IMAGES: &str = "images/v2";

static SIGNAL: OnceLock<Arc<AtomicUsize>> = OnceLock::new();

/// An image or a package in the cache.
pub(crate) struct Item {
    pub(crate) folder: PathBuf,
    /// The names that `unpack` accepts for it. An image has none after all its names have come to mean other images.
    pub(crate) names: Vec<String>,
    /// The digest of an image, or the version of a package.
    pub(crate) version: String,
}

/// The folder of the cache. It may not exist yet.
pub(crate) fn folder() -> io::Result<PathBuf> {
    let missing = "there is no folder for packages, because HOME is not set; set STORMGLASS_PACKAGES";
    let cache = folder_in("STORMGLASS_PACKAGES").or_else(|| Some(of_user()?.join("packages")));
    std::path::absolute(cache.ok_or_else(|| io::Error::other(missing))?)
}

/// The folder for all that Stormglass caches for this user.
pub(crate) fn of_user() -> Option<PathBuf> {
    Some(folder_in("XDG_CACHE_HOME").or_else(|| Some(folder_in("HOME")?.join(".cache")))?.join("stormglass"))
}

fn folder_in(variable: &str) -> Option<PathBuf> {
    env::var_os(variable).filter(|value| !value.is_empty()).map(PathBuf::from)
}

/// The folder of the cache, which is created if necessary.
///
/// # Errors
/// If there is none, or nothing can be unpacked into it.
#[cfg(feature = "images")]
pub fn writable_folder() -> io::Result<PathBuf> {
    let folder = folder()?;
    Work::inside(&folder).path()?;
    Ok(folder)
}

/// Marks an entry as used until this process ends.
pub(crate) fn hold(entry: &Path) {
    static HELD: Mutex<SortedMap<PathBuf, File>> = Mutex::new(SortedMap::new());
    let mut held = HELD.lock().unwrap_or_else(PoisonError::into_inner);
    if !held.contains_key(entry)
        && let Ok(lock) = File::open(entry)
        && lock.try_lock_shared().is_ok()
    {
        held.insert(entry.to_owned(), lock);
    }
}

/// Makes all unpacking fail soon after this number has become other than 0. It then removes its work folders.
pub fn stop_when(signal: &Arc<AtomicUsize>) {
    SIGNAL.get_or_init(|| Arc::clone(signal));
}

/// Fails if the user has asked to stop.
pub(crate) fn check_interruption() -> io::Result<()> {
    match SIGNAL.get().map(|signal| signal.load(Ordering::Relaxed)) {
        None | Some(0) => Ok(()),
        Some(_) => Err(io::Error::other("it was interrupted")),
    }
}

/// Whether an error says that the cache is read-only for this user.
pub(crate) fn is_read_only(error: &io::Error) -> bool {
    matches!(error.kind(), io::ErrorKind::PermissionDenied | io::ErrorKind::ReadOnlyFilesystem)
}

/// The paths in a folder, in order; none if it cannot be read.
pub(crate) fn sorted(folder: &Path) -> Vec<PathBuf> {
    let mut paths: Vec<_> =
        folder.read_dir().into_iter().flatten().flatten().map(|entry| entry.path()).collect();
    paths.sort();
    paths
}
