//! The log file. It only grows, until a new file that begins with a snapshot replaces it: an entry that replaces others is written after
//! them.
//!
//! Several syncs can be in flight and can complete in any order. Each covers everything written before it started.
//!
//! After a failed sync, everything that was not durable before is written again. A later successful sync is not enough: the
//! operating system may have dropped the dirty pages and reported the error only once (Rebello et al., *Can Applications Recover
//! from fsync Failures?*, ATC 2020). The same happens after a restart, because the data may have been only in the page cache.

use stormglass_core::context::Context;
use stormglass_core::cost;
use stormglass_core::disk::{DiskError, FileId, SyncId};
use stormglass_core::system::System;

use crate::RecoveryError;
use crate::command::{EncodedEntry, hash_entry};
use crate::file_switch::FileSwitch;
use crate::record::{RECORD, Record, Replay, encode};
use crate::values::Index;

/// The log file of one node.
#[derive(Clone, Debug)]
pub(crate) struct LogFile {
    name: String,
    file: FileId,
    /// Records in the page cache.
    written: u32,
    /// Records known to be durable.
    synced: u32,
    /// The index up to which the current log is durable.
    durable: Index,
    /// Whether the unsynced records must be written again.
    must_rewrite: bool,
    in_flight: Vec<InFlight>,
    /// Encoded records that are not written yet.
    buffer: Vec<u8>,
    /// The checksum of the last record, written or buffered.
    check: u32,
    /// A switch to a new file.
    switch: Option<Box<FileSwitch>>,
    /// See [`FileSwitch::new`].
    pub(crate) rename_first: bool,
}

#[derive(Clone, Copy, Debug)]
struct InFlight {
    sync: SyncId,
    /// How many records the sync covers.
    records: u32,
    /// The index up to which these records hold the current log.
    durable: Index,
}

impl LogFile {
    /// Opens the file `name` and passes every valid record to `keep`. Removes a torn write at the end, but reports other damage as an
    /// error. The records count as durable only after the next flush and its sync.
    pub(crate) fn open<S: System>(
        name: &str,
        cx: &mut Context<'_, S>,
        mut keep: impl FnMut(Record) -> Result<(), RecoveryError>,
    ) -> Result<LogFile, RecoveryError> {
        let mut disk = cx.disk();
        let file = disk.open(name)?;
        let bytes = disk.read(file)?;
        let read = bytes.len() as u64;
        let mut replay = Replay::default();
        while let Some(record) = replay.next(bytes) {
            keep(record)?;
        }
        if replay.lost_synced_records(bytes) {
            return Err(RecoveryError::Corrupt);
        }
        let whole = u64::from(replay.records()) * RECORD as u64;
        if disk.len(file) > whole {
            disk.set_len(file, whole)?;
        }
        cx.work(cost::reading(read));
        Ok(LogFile {
            name: name.to_owned(),
            file,
            written: replay.records(),
            synced: replay.synced(),
            durable: Index::ZERO,
            // The last record was written before it was known to be durable.
            must_rewrite: replay.records() > 0,
            in_flight: Vec::new(),
            buffer: Vec::new(),
            check: replay.check(),
            switch: None,
            rename_first: false,
        })
    }

    /// Adds an encoded entry to the buffer; [`LogFile::flush`] writes it.
    #[inline]
    pub(crate) fn append(&mut self, index: Index, encoded: &EncodedEntry, hash: u64) {
        self.check = encode(&mut self.buffer, self.check, self.synced, index, encoded, hash);
    }

    /// Handles a truncation of the log, which now ends at `last`. Neither completed syncs nor those in flight cover more than that.
    pub(crate) fn on_truncated(&mut self, last: Index) {
        self.durable = self.durable.min(last);
        for sync in &mut self.in_flight {
            sync.durable = sync.durable.min(last);
        }
        if let Some(switch) = &mut self.switch {
            switch.durable = switch.durable.min(last);
        }
    }

    /// Starts a switch to a new file with these records. They hold the whole current log, up to `last`.
    pub(crate) fn replace(&mut self, records: &[(Index, EncodedEntry)], last: Index) {
        let mut content = Vec::with_capacity(records.len() * RECORD);
        self.check = 0;
        // The file gets its name when all of its records are durable, so each record says so.
        self.written = records.len() as u32;
        self.synced = self.written;
        for (index, encoded) in records {
            self.check = encode(&mut content, self.check, self.synced, *index, encoded, hash_entry(encoded));
        }
        self.must_rewrite = false;
        self.in_flight.clear();
        self.buffer.clear();
        self.switch = Some(Box::new(FileSwitch::new(content, last, self.rename_first)));
    }

    /// Whether a switch to a new file is in progress.
    pub(crate) fn is_switching(&self) -> bool {
        self.switch.is_some()
    }

    /// Writes new records, and starts a sync. `last` is the last index of the log.
    #[inline]
    pub(crate) fn flush<S: System>(&mut self, last: Index, cx: &mut Context<'_, S>) -> Result<(), DiskError> {
        match self.buffer.is_empty() && !self.must_rewrite && self.switch.is_none() {
            true => Ok(()),
            false => self.write(last, cx),
        }
    }

    #[inline(never)]
    fn write<S: System>(&mut self, last: Index, cx: &mut Context<'_, S>) -> Result<(), DiskError> {
        if let Some(switch) = &mut self.switch {
            if let Some(new) = switch.advance(&self.name, cx)? {
                cx.disk().close(std::mem::replace(&mut self.file, new));
            }
            if switch.is_before_rename() {
                return Ok(());
            }
        }
        if self.buffer.is_empty() && !self.must_rewrite {
            return Ok(());
        }
        if self.must_rewrite {
            self.rewrite_unsynced(cx)?;
            self.must_rewrite = false;
        }
        if !self.buffer.is_empty() {
            let end = u64::from(self.written) * RECORD as u64;
            cx.disk().write(self.file, end, &self.buffer)?;
            self.written += (self.buffer.len() / RECORD) as u32;
            self.buffer.clear();
        }
        let sync = cx.disk().sync(self.file);
        self.in_flight.push(InFlight { sync, records: self.written, durable: last });
        Ok(())
    }

    /// Handles a completed sync.
    pub(crate) fn on_synced(&mut self, sync: SyncId, result: &Result<(), DiskError>) {
        if let Some(switch) = &mut self.switch
            && switch.on_synced(sync, result)
        {
            self.durable = self.durable.max(switch.durable);
            self.switch = None;
        }
        let Some(position) = self.in_flight.iter().position(|one| one.sync == sync) else {
            return;
        };
        let covered = self.in_flight.swap_remove(position);
        match result {
            Ok(()) => {
                self.synced = self.synced.max(covered.records);
                // Without a durable name, the new file could be lost.
                let durable = self.switch.as_mut().map_or(&mut self.durable, |switch| &mut switch.durable);
                *durable = (*durable).max(covered.durable);
            }
            Err(_) if covered.records > self.synced => {
                self.in_flight.clear();
                self.must_rewrite = true;
            }
            // A later sync has already made these records durable.
            Err(_) => {}
        }
    }

    /// Treats all records as durable without a sync. `last` is the last index of the log.
    pub(crate) fn assume_durable(&mut self, last: Index) {
        self.synced = self.written;
        self.must_rewrite = false;
        self.durable = last;
    }

    /// The index up to which the log is durable.
    #[inline]
    pub(crate) fn durable(&self) -> Index {
        self.durable
    }

    fn rewrite_unsynced<S: System>(&mut self, cx: &mut Context<'_, S>) -> Result<(), DiskError> {
        let from = self.synced as usize * RECORD;
        let mut disk = cx.disk();
        let cached = disk.read(self.file)?[from..].to_vec();
        disk.write(self.file, from as u64, &cached)
    }
}
