//! The real files and folders outside of images at which the machines of this process have looked, whether they exist or not.

use std::collections::BTreeMap;
use std::fs::Metadata;
use std::os::unix::fs::MetadataExt;
use std::path::{Path, PathBuf};
use std::sync::{Mutex, PoisonError};

static ALL: Mutex<BTreeMap<PathBuf, String>> = Mutex::new(BTreeMap::new());

/// Notes a path before it is used.
pub fn note(path: &Path) {
    let mut all = ALL.lock().unwrap_or_else(PoisonError::into_inner);
    if !all.contains_key(path) {
        all.insert(path.to_owned(), stamp(path));
    }
}

/// Each path with the [`stamp`] that it had at first.
#[must_use]
pub fn all() -> BTreeMap<PathBuf, String> {
    ALL.lock().unwrap_or_else(PoisonError::into_inner).clone()
}

/// A text that changes with a file, with a link or with its target. No program can set back the time of a change. The names in a folder are no part of it.
#[must_use]
pub fn stamp(path: &Path) -> String {
    let of = |it: Metadata| match it.is_dir() {
        true => format!("{:o} {} {} {}", it.mode(), it.uid(), it.dev(), it.ino()),
        false => format!(
            "{:o} {} {} {} {}.{}",
            it.mode(),
            it.dev(),
            it.ino(),
            it.len(),
            it.ctime(),
            it.ctime_nsec()
        ),
    };
    let own = path.symlink_metadata().ok();
    let target = own.as_ref().filter(|it| it.is_symlink()).and_then(|_| path.metadata().ok());
    Vec::from_iter(own.into_iter().chain(target).map(of)).join(" to ")
}
