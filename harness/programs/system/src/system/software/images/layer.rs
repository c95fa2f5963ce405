//! Reads one archive into a tree. `gzip`, `zstd` and `sha256sum` run beside it, so that even a build without optimisation unpacks quickly.

use std::cell::Cell;
use std::fs::File;
use std::io::{self, BufReader, Read, Write};
use std::path::Path;
use std::process::{Child, Command, Stdio};

use tar::EntryType;

use super::tree::{Kind, Tree};

/// What an image may have in all its layers.
pub(super) const MOST_BYTES: u64 = 32 << 30;
/// What may precede the content of a file, or follow the last one. Long names are read into memory.
const MOST_BETWEEN: u64 = 4 << 20;
const COMPRESSIONS: [(&[u8], &str); 4] =
    [(b"\x1f\x8b", "gzip"), (b"\x28\xb5\x2f\xfd", "zstd"), (b"\xfd7zXZ\0", "xz"), (b"BZh91AY", "bzip2")];

/// Adds the entries of an archive, and returns its digest without compression. `room` is the number of bytes that files may still have.
pub(super) fn read(archive: &Path, tree: &mut Tree, room: &mut u64) -> io::Result<String> {
    let mut start = Vec::new();
    File::open(archive)?.take(8).read_to_end(&mut start)?;
    let program =
        COMPRESSIONS.iter().find(|(magic, _)| start.starts_with(magic)).map(|&(_, program)| program);
    let mut unpacker =
        program.map(|program| Tool::start(program, &["-dc"], File::open(archive)?.into())).transpose()?;
    let source: Box<dyn Read> = match unpacker.as_mut().and_then(|tool| tool.0.stdout.take()) {
        Some(unpacked) => Box::new(unpacked),
        None => Box::new(File::open(archive)?),
    };
    let (mut summer, allowed) = (Tool::start("sha256sum", &[], Stdio::piped())?, Cell::new(MOST_BETWEEN));
    let copy = summer.0.stdin.take().expect("it has a pipe");
    let mut archive =
        tar::Archive::new(BufReader::with_capacity(1 << 16, Tee { source, copy, allowed: &allowed }));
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
    match unpacker.map(|mut tool| tool.0.wait()).transpose()? {
        Some(status) if !status.success() => Err(io::Error::other("its compressed data is damaged")),
        _ => summer.digest(),
    }
}

/// The digest of a file.
pub(super) fn digest_of(file: &Path) -> io::Result<String> {
    Tool::start("sha256sum", &[], File::open(file)?.into())?.digest()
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

/// A program that ends with its owner.
struct Tool(Child);

impl Tool {
    fn start(program: &str, arguments: &[&str], input: Stdio) -> io::Result<Tool> {
        let child = Command::new(program)
            .args(arguments)
            .stdin(input)
            .stdout(Stdio::piped())
            .stderr(Stdio::null())
            .spawn();
        child.map(Tool).map_err(|error| {
            io::Error::other(format!("it needs the program `{program}`, which cannot start: {error}"))
        })
    }

    fn digest(&mut self) -> io::Result<String> {
        let printed = io::read_to_string(self.0.stdout.take().expect("it has a pipe"))?;
        printed
            .get(..64)
            .map(|digits| format!("sha256:{digits}"))
            .ok_or_else(|| io::Error::other("`sha256sum` has failed"))
    }
}

impl Drop for Tool {
    fn drop(&mut self) {
        _ = self.0.kill().and_then(|()| self.0.wait());
    }
}

/// Copies what is read, and refuses to read more than is allowed.
struct Tee<'a, W> {
    source: Box<dyn Read>,
    copy: W,
    allowed: &'a Cell<u64>,
}

impl<W: Write> Read for Tee<'_, W> {
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        let len = self.source.read(buffer)?;
        let too_long =
            || io::Error::other(format!("it has more than {} MiB between two files", MOST_BETWEEN >> 20));
        self.allowed.set(self.allowed.get().checked_sub(len as u64).ok_or_else(too_long)?);
        self.copy.write_all(&buffer[..len]).map(|()| len)
    }
}
