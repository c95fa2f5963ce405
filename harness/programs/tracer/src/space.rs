//! What a copy must know about the memory of a process: the files that it shares, its breakpoints, and whether it has given advice about `fork`.

use std::collections::BTreeMap;
use std::fs::File;
use std::os::unix::fs::MetadataExt;
use std::sync::Arc;

use crate::breakpoints::Breakpoints;
use crate::memory::Memory;

/// Each file takes a descriptor. A process that shares more of them cannot be copied.
const MOST_FILES: usize = 64;
/// After this many mappings, the files that are no longer mapped are closed.
const CLEAN_EVERY: u32 = 16;

/// The memory of one process, or of several after `vfork`.
#[derive(Clone, Debug, Default)]
pub(crate) struct Space {
    /// The files in memory that it has mapped for sharing, by their inodes.
    pub(crate) shared: BTreeMap<u64, SharedFile>,
    /// Whether only the flags of its mappings tell how to copy it.
    pub(crate) is_unusual: bool,
    pub(crate) breakpoints: Breakpoints,
    mappings: u32,
}

#[derive(Clone, Debug)]
pub(crate) struct SharedFile {
    pub(crate) file: Arc<File>,
    /// Whether the process may write through its mappings.
    pub(crate) is_writable: bool,
}

impl Space {
    /// The process has mapped this file for sharing.
    pub(crate) fn share(&mut self, file: &File, is_writable: bool, memory: Memory) {
        // A file with a name belongs to the real computer, and never changes.
        let Some(inode) = file.metadata().ok().filter(|about| about.nlink() == 0).map(|about| about.ino())
        else {
            return;
        };
        if let Some(known) = self.shared.get(&inode) {
            self.is_unusual |= known.is_writable != is_writable;
            return;
        }
        self.mappings += 1;
        if self.mappings.is_multiple_of(CLEAN_EVERY) {
            let mappings = memory.mappings();
            self.shared.retain(|&inode, _| mappings.iter().any(|mapping| mapping.inode == inode));
        }
        if self.shared.len() < MOST_FILES
            && let Ok(file) = file.try_clone()
        {
            self.shared.insert(inode, SharedFile { file: Arc::new(file), is_writable });
        }
    }
}
