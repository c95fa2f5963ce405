//! One layer in a folder of its own: the list of its entries, and a numbered file with the content of each regular one.

use std::cell::{Cell, RefCell};
use std::fs::{self, File};
use std::io::{self, Read};
use std::os::unix::fs::PermissionsExt;
use std::path::{Path, PathBuf};
use std::time::{Duration, UNIX_EPOCH};

use serde::{Deserialize, Serialize};
use sha2::{Digest, Sha256};

use super::compression::{self, Blob};
use super::entry::{Entry, Kind};
use super::tree::{MOST_ENTRIES, Tree};
use crate::system::software::cache::check_interruption;

/// What an image may have in all its layers.
pub(super) const MOST_BYTES: u64 = 32 << 30;
/// What may precede the content of a file, or follow the last one. Long names are read into memory.
const MOST_BETWEEN: u64 = 4 << 20;
/// What the names and extended attributes of a layer may have together.
const MOST_IN_MEMORY: usize = 512 << 20;
const ENTRIES: &str = "entries.json";

#[derive(Default, Serialize, Deserialize)]
pub(super) struct Layer {
    /// The sum of the lengths of its files.
    pub(super) bytes: u64,
    entries: Vec<Entry>,
}

impl Layer {
    /// The layer that was unpacked into this folder.
    pub(super) fn load(folder: &Path) -> Option<Layer> {
        serde_json::from_slice(&fs::read(folder.join(ENTRIES)).ok()?).ok()
    }

    /// Unpacks an archive into an empty folder, and also returns its digest without compression. Its files may have `room` bytes.
    pub(super) fn unpack(archive: &Blob, folder: &Path, room: u64) -> io::Result<(Layer, String)> {
        let (mut hasher, allowed, seen) =
            (Sha256::new(), Cell::new(MOST_BETWEEN), RefCell::new(Some(Vec::new())));
        let source = Hashing {
            source: compression::open(archive)?,
            hasher: &mut hasher,
            allowed: &allowed,
            seen: &seen,
        };
        let (mut archive, mut layer, mut in_memory) = (tar::Archive::new(source), Layer::default(), 0);
        let mut padding = 0;
        for content in archive.entries()? {
            let (mut content, before) = (content?, seen.take().unwrap_or_default());
            layer.bytes = layer.bytes.saturating_add(content.size());
            if layer.bytes > room {
                return Err(too_large());
            }
            allowed.set(content.size() + MOST_BETWEEN);
            if let Some(entry) = Entry::of(&content, before.get(padding..).unwrap_or_default())? {
                in_memory += before.len().saturating_sub(padding + 512);
                if layer.entries.len() == MOST_ENTRIES || in_memory > MOST_IN_MEMORY {
                    return Err(io::Error::other(format!(
                        "it has more than {MOST_ENTRIES} files, or more than {} MiB of names and attributes",
                        MOST_IN_MEMORY >> 20
                    )));
                }
                if let Kind::File = entry.kind {
                    store(&mut content, &entry, &folder.join(layer.entries.len().to_string()))?;
                }
                layer.entries.push(entry);
            }
            io::copy(&mut content, &mut io::sink())?;
            let stored = if content.header().entry_type().is_gnu_sparse() {
                content.header().entry_size()?
            } else {
                content.size()
            };
            padding = (stored.next_multiple_of(512) - stored) as usize;
            allowed.set(MOST_BETWEEN);
            seen.replace(Some(Vec::new()));
        }
        io::copy(&mut archive.into_inner(), &mut io::sink())?;
        fs::write(folder.join(ENTRIES), serde_json::to_vec(&layer)?)?;
        Ok((layer, digest(hasher)))
    }

    /// Lays it over the earlier layers. `folder` has its files.
    pub(super) fn add_to(self, tree: &mut Tree<PathBuf>, folder: &Path) -> io::Result<()> {
        tree.layer += 1;
        let mut entries = self.entries.into_iter().enumerate();
        entries.try_for_each(|(index, entry)| tree.add(entry, folder.join(index.to_string())))
    }
}

pub(super) fn too_large() -> io::Error {
    io::Error::other(format!("its files have more than {} GiB", MOST_BYTES >> 30))
}

pub(super) fn digest_of(bytes: &[u8]) -> String {
    digest(Sha256::new_with_prefix(bytes))
}

/// The permissions of a real file, and those that the model gives it without a record.
pub(super) const fn usual_mode(mode: u32) -> u32 {
    if mode & 0o111 == 0 { 0o644 } else { 0o755 }
}

fn digest(hasher: Sha256) -> String {
    hasher.finalize().iter().fold("sha256:".to_owned(), |text, byte| format!("{text}{byte:02x}"))
}

fn store(content: &mut dyn Read, entry: &Entry, path: &Path) -> io::Result<()> {
    let mut file = File::create(path)?;
    io::copy(content, &mut file)?;
    file.set_permissions(PermissionsExt::from_mode(usual_mode(entry.attributes[2])))?;
    // Python compares this time with that in a compiled module.
    file.set_modified(UNIX_EPOCH + Duration::from_secs(entry.modified.unwrap_or(0).into()))
}

/// Hashes what is read, and refuses to read more than is allowed.
struct Hashing<'a> {
    source: Box<dyn Read>,
    hasher: &'a mut Sha256,
    allowed: &'a Cell<u64>,
    /// Collects the bytes between the contents of two files.
    seen: &'a RefCell<Option<Vec<u8>>>,
}

impl Read for Hashing<'_> {
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        check_interruption()?;
        let len = self.source.read(buffer)?;
        let too_long =
            || io::Error::other(format!("it has more than {} MiB between two files", MOST_BETWEEN >> 20));
        self.allowed.set(self.allowed.get().checked_sub(len as u64).ok_or_else(too_long)?);
        self.hasher.update(&buffer[..len]);
        if let Some(seen) = &mut *self.seen.borrow_mut() {
            seen.extend_from_slice(&buffer[..len]);
        }
        Ok(len)
    }
}
