//! Lists the cache, and removes entries from it.

use std::collections::BTreeSet;
use std::io::{self, Write};
use std::os::unix::fs::MetadataExt;
use std::path::{Path, PathBuf};

use super::cache::{IMAGES, Item, Work, folder, remove_abandoned, sorted};
use super::images::outdated;
use super::images::store::{self, Store};
use super::packages;

const OUTDATED: &str = "the image cache of an earlier release";
const CLEAN: &str = "`stormglass unpack --clean` removes it";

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
    let outdated = outdated::entries(&cache);
    if !outdated.is_empty() {
        writeln!(out, "{:>10}  {OUTDATED}, which is not used; {CLEAN}", megabytes(size_of_all(outdated)))?;
    }
    writeln!(out, "{:>10}  in {}, where shared files count once", megabytes(size(&cache)), cache.display())
}

/// Removes what no name leads to any more, or everything. Both include the images of earlier releases.
///
/// # Errors
/// If the cache or `out` cannot be written.
pub fn clean(everything: bool, out: &mut dyn Write) -> io::Result<()> {
    let cache = folder()?;
    tidy(&cache, out, |work, out| {
        if !outdated::entries(&cache).is_empty() {
            report(OUTDATED, outdated::discard(&cache, work)?, out)?;
        }
        discard(&cache, &|item| everything || item.names.is_empty(), work, out)
    })
}

/// Removes the packages and images with these names.
///
/// # Errors
/// If the cache lacks one of them, or it or `out` cannot be written.
pub fn remove(names: &[String], out: &mut dyn Write) -> io::Result<()> {
    let cache = folder()?;
    let entry = |name: &String| {
        let found = packages::entry(&cache, name).or_else(|| store::entry(&cache.join(IMAGES), name));
        found.ok_or_else(|| {
            let mut remedy = "`stormglass unpack --list` shows the names that it has".to_owned();
            if !outdated::entries(&cache).is_empty() {
                remedy += &format!(". It also has {OUTDATED}; {CLEAN}");
            }
            io::Error::other(format!("the cache has no `{name}`; {remedy}"))
        })
    };
    let entries = names.iter().map(entry).collect::<io::Result<Vec<_>>>()?;
    tidy(&cache, out, |work, out| discard(&cache, &|item| entries.contains(&item.folder), work, out))
}

/// Calls `remove` while no other process changes the images. Then it removes the parts that nothing uses, and says how much space is free.
fn tidy(
    cache: &Path,
    out: &mut dyn Write,
    remove: impl FnOnce(&Work, &mut dyn Write) -> io::Result<()>,
) -> io::Result<()> {
    let before = size(cache);
    remove_abandoned(cache);
    let (work, images) = (Work::inside(cache), cache.join(IMAGES));
    let store = images.is_dir().then(|| Store::lock(&images, &work)).transpose()?;
    remove(&work, out)?;
    store.map(Store::discard_unused).transpose()?;
    drop(work);
    let after = size(cache);
    let freed = megabytes(before.saturating_sub(after));
    writeln!(out, "Freed {freed}. The cache in {} has {}.", cache.display(), megabytes(after))
}

fn discard(
    cache: &Path,
    is_meant: &dyn Fn(&Item) -> bool,
    work: &Work,
    out: &mut dyn Write,
) -> io::Result<()> {
    items(cache).filter(is_meant).try_for_each(|item| report(&item.title(), work.discard(&item.folder)?, out))
}

fn report(title: &str, is_gone: bool, out: &mut dyn Write) -> io::Result<()> {
    match is_gone {
        true => writeln!(out, "removed   {title}"),
        false => writeln!(out, "kept      {title}: a running command uses it"),
    }
}

/// The space that all files below a path take. A file with several names counts once.
fn size(path: &Path) -> u64 {
    size_of_all(sorted(path))
}

fn size_of_all(mut open: Vec<PathBuf>) -> u64 {
    let (mut seen, mut bytes) = (BTreeSet::new(), 0);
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
