//! The identity of a build: seeds mean the same only in the same program.

use std::fs::File;
use std::io::{self, BufRead, BufReader};
use std::path::{Path, PathBuf};

/// The length and checksum of this program's file. They cover the systems under test, which a version number does not.
///
/// # Errors
/// If the file cannot be read.
pub fn identity() -> io::Result<String> {
    let mut file = BufReader::with_capacity(1 << 16, File::open(program()?)?);
    let (mut length, mut checksum) = (0, crc32fast::Hasher::new());
    loop {
        let bytes = file.fill_buf()?;
        if bytes.is_empty() {
            return Ok(format!("{length:x}-{:08x}", checksum.finalize()));
        }
        checksum.update(bytes);
        let read = bytes.len();
        file.consume(read);
        length += read;
    }
}

/// The file of the running program. On Linux it can be opened and started even after a new build has replaced it.
pub(crate) fn program() -> io::Result<PathBuf> {
    let running = Path::new("/proc/self/exe");
    if cfg!(target_os = "linux") && running.exists() {
        Ok(running.to_owned())
    } else {
        std::env::current_exe()
    }
}
