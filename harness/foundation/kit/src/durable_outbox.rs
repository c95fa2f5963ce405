//! Messages that wait for the disk.
//!
//! A node must remember its promises after a crash. So it writes a promise to its journal first, and the message that gives the
//! promise leaves when the journal is durable up to this record.
//!
//! A shorter journal can replace the file. It is written and synced next to the old one, and then takes its name. So a power failure
//! leaves the whole old file or the whole new one. No message leaves until the new name is durable.

use std::collections::VecDeque;

use stormglass_core::context::Context;
use stormglass_core::disk::{DiskError, SyncId};
use stormglass_core::id::NodeId;
use stormglass_core::journal::{Journal, Position, RecoveryError};
use stormglass_core::system::System;

use crate::DirectorySync;

/// A journal with records of `N` integers, and the messages that wait for it.
#[derive(Clone, Debug)]
pub struct DurableOutbox<const N: usize, M> {
    journal: Journal<N>,
    waiting: VecDeque<(Position, NodeId, M)>,
    name: String,
    replacement: Option<Replacement>,
}

/// Splits bytes into records that all begin with the word `head`. Zeros fill the last one.
#[must_use]
pub fn bytes_as_records<const N: usize>(head: u64, bytes: &[u8]) -> Vec<[u64; N]> {
    let record = |bytes: &[u8]| {
        let mut record = [0; N];
        record[0] = head;
        for (at, &byte) in bytes.iter().enumerate() {
            record[1 + at / 8] |= u64::from(byte) << (at % 8 * 8);
        }
        record
    };
    bytes.chunks((N - 1) * 8).map(record).collect()
}

/// What a new file waits for.
#[derive(Clone, Debug)]
enum Replacement {
    /// Its records up to this position.
    Content(Position),
    Name(DirectorySync),
}

impl<const N: usize, M> DurableOutbox<N, M> {
    /// Opens the journal with this file name, and calls `keep` for each record.
    pub fn open<S: System>(
        name: &str,
        cx: &mut Context<'_, S>,
        keep: impl FnMut(&[u64; N]) -> Option<()>,
    ) -> Result<DurableOutbox<N, M>, RecoveryError> {
        let journal = Journal::open(name, cx, keep)?;
        Ok(DurableOutbox { journal, waiting: VecDeque::new(), name: name.to_owned(), replacement: None })
    }

    /// Starts to replace the journal by these records. After an error, the old journal continues.
    pub fn replace<S: System>(
        &mut self,
        records: &[[u64; N]],
        cx: &mut Context<'_, S>,
    ) -> Result<(), RecoveryError> {
        let next = format!("{}.next", self.name);
        // A crash may have left an unfinished file.
        if cx.disk().exists(&next) {
            cx.disk().remove(&next)?;
        }
        self.journal = Journal::open(&next, cx, |_| None)?;
        records.iter().for_each(|record| self.record(record));
        self.waiting.iter_mut().for_each(|(position, ..)| *position = self.journal.end());
        self.replacement = Some(Replacement::Content(self.journal.end()));
        Ok(())
    }

    /// The new file takes its name without waiting for its content. This is a planted bug.
    pub fn rename_before_sync(&mut self) {
        self.replacement = Some(Replacement::Content(Position::default()));
    }

    /// Whether a replacement is in progress.
    pub const fn is_replacing(&self) -> bool {
        self.replacement.is_some()
    }

    /// Adds a record to the journal.
    pub fn record(&mut self, words: &[u64; N]) {
        self.journal.append(words);
    }

    /// Sends a message as soon as all records so far are durable.
    pub fn send(&mut self, to: NodeId, message: M) {
        self.waiting.push_back((self.journal.end(), to, message));
    }

    /// The next message whose records are durable, with its receiver.
    pub fn next_durable(&mut self) -> Option<(NodeId, M)> {
        if self.is_replacing() {
            return None;
        }
        let durable = self.journal.durable();
        let (_, to, message) = self.waiting.pop_front_if(|(position, ..)| *position <= durable)?;
        Some((to, message))
    }

    /// Writes new records, and starts a sync.
    pub fn flush<S: System>(&mut self, cx: &mut Context<'_, S>) -> Result<(), DiskError> {
        if matches!(self.replacement, Some(Replacement::Content(end)) if end <= self.journal.durable()) {
            cx.disk().rename(&format!("{}.next", self.name), &self.name)?;
            cx.point("log-compacted");
            self.replacement = Some(Replacement::Name(DirectorySync::start(cx)));
        }
        self.journal.flush(cx)
    }

    /// Handles a completed sync.
    pub fn on_synced<S: System>(
        &mut self,
        sync: SyncId,
        result: &Result<(), DiskError>,
        cx: &mut Context<'_, S>,
    ) {
        if let Some(Replacement::Name(name)) = &mut self.replacement {
            name.on_synced(sync, result, cx);
            if name.durable() {
                self.replacement = None;
            }
        }
        self.journal.on_synced(sync, result);
    }
}
