//! The switch to a new log file, which begins with a snapshot.
//!
//! The new file is written and synced next to the old one. Then it takes its name. A power failure leaves the whole old file or the whole
//! new one. While the new file is synced, new entries wait in memory. After the renaming they are written to the new file, but count as
//! durable only when its name is.

use stormglass_core::context::Context;
use stormglass_core::disk::{DiskError, FileId, SyncId};
use stormglass_core::system::System;

use crate::values::Index;

/// A switch in progress.
#[derive(Clone, Debug)]
pub(crate) struct FileSwitch {
    /// The index up to which the new file holds the current log.
    pub(crate) durable: Index,
    /// Whether the new file gets its name before its content is durable. This is a planted bug.
    rename_first: bool,
    step: Step,
}

#[derive(Clone, Debug)]
enum Step {
    Write(Vec<u8>),
    /// Keeps the content, in case that the sync fails.
    SyncFile(SyncId, FileId, Vec<u8>),
    Rename(FileId),
    SyncName(Option<SyncId>),
}

impl FileSwitch {
    /// Starts a switch to a file with this content.
    pub(crate) const fn new(content: Vec<u8>, durable: Index, rename_first: bool) -> FileSwitch {
        FileSwitch { durable, rename_first, step: Step::Write(content) }
    }

    /// Whether the old file still has its name. New entries must not be written to it.
    pub(crate) const fn is_before_rename(&self) -> bool {
        !matches!(self.step, Step::SyncName(_))
    }

    /// Does the next step, if it need not wait. Returns the new file right after it was renamed.
    pub(crate) fn advance<S: System>(
        &mut self,
        name: &str,
        cx: &mut Context<'_, S>,
    ) -> Result<Option<FileId>, DiskError> {
        let next_name = || [name, ".next"].concat();
        match &mut self.step {
            Step::Write(content) => {
                let file = cx.disk().open(&next_name())?;
                // A crash may have left an unfinished file.
                cx.disk().set_len(file, 0)?;
                cx.disk().write(file, 0, content)?;
                let sync = cx.disk().sync(file);
                self.step = match self.rename_first {
                    true => Step::Rename(file),
                    false => Step::SyncFile(sync, file, std::mem::take(content)),
                };
                Ok(None)
            }
            &mut Step::Rename(file) => {
                cx.disk().rename(&next_name(), name)?;
                cx.point("log-compacted");
                self.step = Step::SyncName(Some(cx.disk().sync_directory()));
                Ok(Some(file))
            }
            Step::SyncName(sync @ None) => {
                *sync = Some(cx.disk().sync_directory());
                Ok(None)
            }
            Step::SyncFile(..) | Step::SyncName(Some(_)) => Ok(None),
        }
    }

    /// Handles a completed sync. Returns whether the switch is finished.
    pub(crate) fn on_synced(&mut self, sync: SyncId, result: &Result<(), DiskError>) -> bool {
        match &mut self.step {
            Step::SyncFile(expected, file, content) if *expected == sync => {
                self.step = match result {
                    Ok(()) => Step::Rename(*file),
                    Err(_) => Step::Write(std::mem::take(content)),
                };
                false
            }
            Step::SyncName(expected) if *expected == Some(sync) => {
                *expected = None;
                result.is_ok()
            }
            _ => false,
        }
    }
}
