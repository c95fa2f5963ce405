//! Reads one archive into a tree, and computes its digest.

use std::cell::Cell;
use std::fs;
use std::io::{self, BufReader, Read};
use std::path::Path;

use sha2::{Digest, Sha256};
use tar::EntryType;

use super::compression;
use super::tree::{Kind, Tree};

/// What an image may have in all its layers.
pub(super) const MOST_BYTES: u64 = 32 << 30;
/// What may precede the content of a file, or follow the last one. Long names are read into memory.
const MOST_BETWEEN: u64 = 4 << 20;

/// Adds the entries of an archive, and returns its digest without compression. `room` is the number of bytes that files may still have.
pub(super) fn read(archive: &Path, tree: &mut Tree, room: &mut u64) -> io::Result<String> {
    let (mut hasher, allowed) = (Sha256::new(), Cell::new(MOST_BETWEEN));
    let source = Hashing { source: compression::open(archive)?, hasher: &mut hasher, allowed: &allowed };
    let mut archive = tar::Archive::new(BufReader::with_capacity(1 << 16, source));
    for entry in archive.entries()? {
        let mut entry = entry?;
        let too_large = || io::Error::other(format!("its files have more than {} GiB", MOST_BYTES >> 30));
        *room = room.checked_sub(entry.size()).ok_or_else(too_large)?;
        allowed.set(entry.size() + MOST_BETWEEN);
        add(&mut entry, tree)?;
        io::copy(&mut entry, &mut io::sink())?;
        allowed.set(MOST_BETWEEN);
    }
    io::copy(&mut archive.into_inner(), &mut io::sink())?;
    Ok(digest(hasher))
}

/// The digest of a small file.
pub(super) fn digest_of(file: &Path) -> io::Result<String> {
    Ok(digest(Sha256::new_with_prefix(fs::read(file)?)))
}

fn digest(hasher: Sha256) -> String {
    hasher.finalize().iter().fold("sha256:".to_owned(), |text, byte| format!("{text}{byte:02x}"))
}

fn add(entry: &mut tar::Entry<'_, impl Read>, tree: &mut Tree) -> io::Result<()> {
    let (path, header) = (entry.path()?.into_owned(), entry.header().clone());
    let number = |field: io::Result<u64>| field.ok().and_then(|id| id.try_into().ok()).unwrap_or(0);
    let mode = if header.entry_type().is_symlink() { 0o777 } else { header.mode()? & 0o7777 };
    let target = entry.link_name()?.unwrap_or_default().into_owned();
    let kind = match header.entry_type() {
        EntryType::Link => return tree.link(&path, &target),
        EntryType::XGlobalHeader => return Ok(()),
        EntryType::Directory => Some(Kind::Folder),
        EntryType::Symlink => Some(Kind::Link(target)),
        EntryType::Char | EntryType::Block | EntryType::Fifo => None,
        _ => Some(tree.store(entry, mode, header.mtime().unwrap_or(0))?),
    };
    tree.add(&path, kind, [number(header.uid()), number(header.gid()), mode])
}

/// Hashes what is read, and refuses to read more than is allowed.
struct Hashing<'a> {
    source: Box<dyn Read>,
    hasher: &'a mut Sha256,
    allowed: &'a Cell<u64>,
}

impl Read for Hashing<'_> {
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        let len = self.source.read(buffer)?;
        let too_long =
            || io::Error::other(format!("it has more than {} MiB between two files", MOST_BETWEEN >> 20));
        self.allowed.set(self.allowed.get().checked_sub(len as u64).ok_or_else(too_long)?);
        self.hasher.update(&buffer[..len]);
        Ok(len)
    }
}
