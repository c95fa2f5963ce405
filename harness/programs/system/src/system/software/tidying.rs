//! Lists the cache, and removes entries from it.

use std::collections::BTreeSet;
use std::io::{self, Write};
use std::os::unix::fs::MetadataExt;
use std::path::Path;

use super::cache::{IMAGES, Item, Work, folder, remove_abandoned, sorted};
use super::images::store::{self, Store};
use super::packages;

impl Item {
    fn title(&self) -> String {
        let names =
            if self.names.is_empty() { "an image without a name".to_owned() } else { self.names.join(", ") };
        format!("{names} ({})", self.version)
    }
}

fn items(cache: &Path) -> impl Iterator<Item = Item> {
    store::items(&cache.join(IMAGES)).into_iter().chain(packages::items(cache))
}

/// Writes a line about each image and package in the cache, and one about the whole.
///
/// # Errors
/// If there is no folder for the cache, or `out` cannot be written.
pub fn list(out: &mut dyn Write) -> io::Result<()> {
    let cache = folder()?;
    for item in items(&cache) {
        writeln!(out, "{:>10}  {}", megabytes(size(&item.folder)), item.title())?;
    }
    writeln!(out, "{:>10}  in {}, where shared files count once", megabytes(size(&cache)), cache.display())
}

/// Removes what no name leads to any more, or everything.
///
/// # Errors
/// If the cache or `out` cannot be written.
pub fn clean(everything: bool, out: &mut dyn Write) -> io::Result<()> {
    discard(&folder()?, &|item| everything || item.names.is_empty(), out)
}

/// Removes the packages and images with these names.
///
/// # Errors
/// If the cache lacks one of them, or it or `out` cannot be written.
pub fn remove(names: &[String], out: &mut dyn Write) -> io::Result<()> {
    let cache = folder()?;
    let entry = |name: &String| {
        let found = packages::entry(&cache, name).or_else(|| store::entry(&cache.join(IMAGES), name));
        // An earlier release has stored the names of images in a form that only the list has.
        let found = found.or_else(|| Some(items(&cache).find(|item| item.names.contains(name))?.folder));
        let remedy = "`stormglass unpack --list` shows the names that it has";
        found.ok_or_else(|| io::Error::other(format!("the cache has no `{name}`; {remedy}")))
    };
    let entries = names.iter().map(entry).collect::<io::Result<Vec<_>>>()?;
    discard(&cache, &|item| entries.contains(&item.folder), out)
}

fn discard(cache: &Path, is_meant: &dyn Fn(&Item) -> bool, out: &mut dyn Write) -> io::Result<()> {
    let before = size(cache);
    remove_abandoned(cache);
    let (work, images) = (Work::inside(cache), cache.join(IMAGES));
    let store = images.is_dir().then(|| Store::lock(&images, &work)).transpose()?;
    for item in items(cache).filter(is_meant) {
        match work.discard(&item.folder)? {
            true => writeln!(out, "removed   {}", item.title())?,
            false => writeln!(out, "kept      {}: a running command uses it", item.title())?,
        }
    }
    store.map(Store::discard_unused).transpose()?;
    drop(work);
    let after = size(cache);
    let freed = megabytes(before.saturating_sub(after));
    writeln!(out, "Freed {freed}. The cache in {} has {}.", cache.display(), megabytes(after))
}

/// The space that all files below a path take. A file with several names counts once.
fn size(path: &Path) -> u64 {
    let (mut open, mut seen, mut bytes) = (sorted(path), BTreeSet::new(), 0);
    while let Some(path) = open.pop() {
        let Some(about) = path.symlink_metadata().ok().filter(|about| seen.insert(about.ino())) else {
            continue;
        };
        bytes += about.blocks() * 512;
        open.extend(about.is_dir().then(|| sorted(&path)).into_iter().flatten());
    }
    bytes
}

fn megabytes(bytes: u64) -> String {
    format!("{:.1} MB", bytes as f64 / 1e6)
}
