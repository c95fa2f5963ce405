//! A few integers on disk that always change together: a vote and its term, or an epoch. Each change adds a record to a journal,
//! and the last record is the current value. A power failure during a write leaves the previous value.

use stormglass_core::context::Context;
use stormglass_core::disk::{Disk, DiskError, SyncId};
use stormglass_core::journal::{Journal, latest_first};
use stormglass_core::system::System;

use crate::RecoveryError;

/// `N` integers in their own file, which change atomically.
#[derive(Clone, Debug)]
pub struct DurableRegister<const N: usize> {
    values: [u64; N],
    journal: Journal<N>,
    /// Whether the latest value is not in the journal yet.
    changed: bool,
    /// Whether the latest value would survive a power failure.
    durable: bool,
}

impl<const N: usize> DurableRegister<N> {
    /// Reads the values from the file `name`; all are zero on a new disk. They count as durable only after a sync.
    pub fn open<S: System>(name: &str, cx: &mut Context<'_, S>) -> Result<DurableRegister<N>, RecoveryError> {
        let mut values = [0; N];
        let journal = Journal::open(name, cx, |record| {
            values = *record;
            Some(())
        })?;
        Ok(DurableRegister { values, journal, changed: false, durable: false })
    }

    /// The values that would survive a power failure now, for monitors; all are zero if the file `name` would not survive.
    #[must_use]
    pub fn on_disk(disk: &Disk, name: &str) -> [u64; N] {
        disk.durable(name).and_then(decode).unwrap_or([0; N])
    }

    /// The latest values.
    #[inline]
    pub fn get(&self) -> [u64; N] {
        self.values
    }

    /// Replaces all values.
    pub fn set(&mut self, values: [u64; N]) {
        self.values = values;
        self.changed = true;
        self.durable = false;
    }

    /// Whether the latest values would survive a power failure.
    #[inline]
    pub fn durable(&self) -> bool {
        self.durable
    }

    /// Writes the latest values if they have changed, and starts a sync.
    #[inline]
    pub fn flush<S: System>(&mut self, cx: &mut Context<'_, S>) -> Result<(), DiskError> {
        if self.durable {
            return Ok(());
        }
        if self.changed {
            self.journal.append(&self.values);
            self.changed = false;
        }
        self.journal.flush(cx)
    }

    /// Handles a completed sync. If it failed, the next [`flush`](Self::flush) writes the values again.
    pub fn on_synced(&mut self, sync: SyncId, result: &Result<(), DiskError>) {
        self.journal.on_synced(sync, result);
        self.durable = !self.changed && self.journal.durable() == self.journal.end();
    }
}

/// The latest values in the content of a file; `None` if there are none.
fn decode<const N: usize>(file: &[u8]) -> Option<[u64; N]> {
    latest_first(file).next()
}
