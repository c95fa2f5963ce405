//! The real files that the runs of this process have read.

use std::collections::{BTreeMap, BTreeSet};
use std::fs::File;
use std::io::{self, Read};
use std::path::{Path, PathBuf};
use std::sync::{Mutex, OnceLock, PoisonError};

use stormglass_explore::real_files::RealFiles;
use stormglass_files::variables;

/// The end of the reason of a run that has met a changed file. All later runs of this process that read it are undecided too.
pub const CHANGED: &str = "since an earlier run read it, so runs would not repeat; begin again";

/// The real files that any run of this process has read.
static READ: Mutex<BTreeSet<PathBuf>> = Mutex::new(BTreeSet::new());

/// The first change of one of them that a run has met.
static NOTICED: OnceLock<String> = OnceLock::new();

pub(crate) struct FilesRead;

impl RealFiles for FilesRead {
    fn add_read(&self, files: &mut BTreeMap<String, String>) {
        add_files_read(files);
    }

    fn have_changed(&self, files: &BTreeMap<String, String>) -> bool {
        have_files_changed(files)
    }

    fn noticed_change(&self) -> Option<String> {
        NOTICED.get().cloned()
    }
}

/// Returns why the run that has met this change is undecided.
pub(crate) fn note_change(what: &str, real: &Path) -> String {
    let reason = format!("{what} {} {CHANGED}", real.display());
    NOTICED.get_or_init(|| reason.clone());
    reason
}

pub(crate) fn note(real: &Path) {
    // The lock keeps other runs from printing what the file has before that is masked.
    let mut read = READ.lock().unwrap_or_else(PoisonError::into_inner);
    if read.insert(real.to_owned()) {
        variables::note_read(real);
    }
}

pub(super) fn all() -> BTreeSet<PathBuf> {
    READ.lock().unwrap_or_else(PoisonError::into_inner).clone()
}

/// Adds the real files that runs of this process have read, each with its size and checksum.
pub fn add_files_read(files: &mut BTreeMap<String, String>) {
    for path in all().iter().filter_map(|path| path.to_str()) {
        files.entry(path.to_owned()).or_insert_with(|| checksum(path.as_ref()).unwrap_or_default());
    }
}

/// Whether one of these files differs now.
#[must_use]
pub fn have_files_changed(files: &BTreeMap<String, String>) -> bool {
    files.iter().any(|(path, then)| checksum(path.as_ref()).unwrap_or_default() != *then)
}

pub(crate) fn checksum(path: &Path) -> io::Result<String> {
    if !path.is_file() {
        return Err(io::ErrorKind::NotFound.into());
    }
    let (mut file, mut hasher) = (File::open(path)?, crc32fast::Hasher::new());
    let (mut buffer, mut size) = (vec![0; 1 << 16], 0);
    loop {
        match file.read(&mut buffer)? {
            0 => return Ok(format!("{size} bytes, CRC-32 {:08x}", hasher.finalize())),
            count => {
                hasher.update(&buffer[..count]);
                size += count;
            }
        }
    }
}
