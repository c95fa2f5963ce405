//! The changes of the files, as a queue of steps. Each step ends with a sync, and the next one waits for it.
//!
//! If a write or a sync fails, the whole step is repeated. Repeating only the sync is not enough, because the operating system may have
//! dropped the pages that it could not write.

use std::collections::VecDeque;

use stormglass_core::prelude::*;
use stormglass_kit::{EncodedEntry, Index};

use super::recovery::{Files, RECORD, Recovered};
use super::{CheckpointBug, Setup, conditions};
use crate::sealed::{seal, words};

pub(super) const MARK: &str = "commit-mark";
const LOG: &str = "wal";
const CHECKPOINT: &str = "checkpoint";
const NEW_CHECKPOINT: &str = "checkpoint.new";

#[derive(Clone, Debug)]
enum Step {
    /// Writes bytes at an offset of a file.
    Write(&'static str, usize, Vec<u8>),
    /// Replaces the content of a file.
    Replace(&'static str, Vec<u8>),
    TruncateLog(usize),
    RenameCheckpoint,
    SyncNames,
}

/// The files of a server.
#[derive(Clone, Debug)]
pub(super) struct Store {
    setup: Setup,
    /// The last entry, when all steps are done.
    last: Index,
    /// The length of the log in bytes, when all steps are done.
    log_len: usize,
    steps: VecDeque<Step>,
    /// The sync of the first step.
    sync: Option<SyncId>,
}

/// Reads all files. Creates the log and the mark on a new disk.
pub(super) fn read<S: System>(cx: &mut Context<'_, S>) -> Result<Files, DiskError> {
    let has_checkpoint = cx.disk().exists(CHECKPOINT);
    let mut read = |name| {
        let file = cx.disk().open(name)?;
        let bytes = cx.disk().read(file)?.to_vec();
        cx.work(cost::reading(bytes.len() as u64));
        Ok(bytes)
    };
    let checkpoint = has_checkpoint.then(|| read(CHECKPOINT)).transpose()?;
    Ok(Files { checkpoint, log: read(LOG)?, mark: read(MARK)? })
}

impl Store {
    /// Removes the tail of the log, and makes durable what recovery has read: it may have come from the page cache. No file grows.
    pub(super) fn after_recovery(setup: Setup, files: &Files, found: &Recovered<'_>) -> Store {
        let log_len = if setup.has(CheckpointBug::TornTailKept) { files.log.len() } else { found.log_len };
        let mut steps = VecDeque::from([Step::SyncNames, Step::TruncateLog(log_len)]);
        if setup.has(CheckpointBug::LogRewrittenInPlace) {
            steps[1] = Step::Replace(LOG, files.log[..log_len].to_vec());
        }
        if !setup.has(CheckpointBug::RecoveryTrustsCache) {
            steps.push_back(write_mark(found.last));
        }
        Store { setup, last: found.last, log_len, steps, sync: None }
    }

    /// Commits entries.
    pub(super) fn append(&mut self, entries: &[EncodedEntry]) {
        let (offset, mut records) = (self.log_len, Vec::new());
        for entry in entries {
            self.last = self.last.next();
            records.extend(seal(self.log_len as u64, self.last.0, &words(entry)));
            self.log_len += RECORD;
        }
        self.steps.extend([Step::Write(LOG, offset, records), write_mark(self.last)]);
    }

    pub(super) fn has_entries(&self) -> bool {
        self.log_len > 0
    }

    pub(super) fn needs_checkpoint(&self) -> bool {
        self.log_len / RECORD >= self.setup.settings.checkpoint_after as usize
    }

    /// Replaces the log with the snapshot of all entries up to `index`.
    pub(super) fn checkpoint(&mut self, index: Index, snapshot: &[u8]) {
        let (content, trim) = (seal(0, index.0, snapshot), Step::TruncateLog(0));
        let write = |name| Step::Replace(name, content);
        self.steps.extend(match self.setup.bug {
            Some(CheckpointBug::CheckpointInPlace) => [write(CHECKPOINT), Step::SyncNames, trim],
            Some(CheckpointBug::LogTrimmedEarly) => [write(NEW_CHECKPOINT), trim, Step::RenameCheckpoint],
            _ => [write(NEW_CHECKPOINT), Step::RenameCheckpoint, trim],
        });
        self.log_len = 0;
    }

    /// Begins the next step, unless one is in progress. Returns whether all steps are done.
    pub(super) fn advance<S: System>(&mut self, cx: &mut Context<'_, S>) -> Result<bool, DiskError> {
        while self.sync.is_none() {
            let Some(step) = self.steps.front() else { return Ok(true) };
            let file = self.execute(step, cx)?;
            cx.point(step.crash_point());
            if self.forgets_sync(step) {
                self.steps.pop_front();
                continue;
            }
            self.sync = Some(match file {
                Some(file) => cx.disk().sync(file),
                None => cx.disk().sync_directory(),
            });
        }
        Ok(false)
    }

    /// Handles the sync of the current step. After an error, [`Store::advance`] repeats the step.
    pub(super) fn on_synced(&mut self, result: &Result<(), DiskError>) {
        self.sync = None;
        if result.is_ok() {
            self.steps.pop_front();
        } else if self.setup.has(CheckpointBug::SyncRetried)
            && let Some(Step::Write(_, _, bytes)) = self.steps.front_mut()
        {
            bytes.clear();
        }
    }

    /// Returns the file that has changed, or `None` for the directory.
    fn execute<S: System>(&self, step: &Step, cx: &mut Context<'_, S>) -> Result<Option<FileId>, DiskError> {
        let mut disk = cx.disk();
        match step {
            Step::Write(name, offset, bytes) => {
                let file = disk.open(name)?;
                match disk.write(file, *offset as u64, bytes) {
                    Err(DiskError::Full) if self.setup.has(CheckpointBug::FullDiskIgnored) => Ok(Some(file)),
                    result => result.map(|()| Some(file)),
                }
            }
            Step::Replace(name, bytes) => {
                let file = disk.open(name)?;
                disk.set_len(file, 0)?;
                disk.write(file, 0, bytes).map(|()| Some(file))
            }
            Step::TruncateLog(len) => {
                let file = disk.open(LOG)?;
                disk.set_len(file, *len as u64).map(|()| Some(file))
            }
            // If the step is repeated, the file already has its new name.
            Step::RenameCheckpoint if disk.exists(NEW_CHECKPOINT) => {
                disk.rename(NEW_CHECKPOINT, CHECKPOINT).map(|()| None)
            }
            Step::RenameCheckpoint => {
                cx.sometimes(conditions::RENAME_REPEATED, true);
                Ok(None)
            }
            Step::SyncNames => Ok(None),
        }
    }

    /// Whether the planted bug leaves out the sync of this step.
    fn forgets_sync(&self, step: &Step) -> bool {
        self.setup.has(match step {
            Step::Write(MARK, ..) => CheckpointBug::MarkNotSynced,
            Step::Write(..) => CheckpointBug::LogNotSynced,
            Step::Replace(..) => CheckpointBug::CheckpointNotSynced,
            Step::RenameCheckpoint => CheckpointBug::RenameNotSynced,
            Step::TruncateLog(_) | Step::SyncNames => return false,
        })
    }
}

impl Step {
    fn crash_point(&self) -> &'static str {
        match self {
            Step::Write(MARK, ..) => "mark-written",
            Step::Write(..) => "log-written",
            Step::Replace(..) => "checkpoint-written",
            Step::TruncateLog(_) => "log-truncated",
            Step::RenameCheckpoint => "checkpoint-renamed",
            Step::SyncNames => "log-replayed",
        }
    }
}

fn write_mark(index: Index) -> Step {
    Step::Write(MARK, 0, seal(0, index.0, &[]))
}
