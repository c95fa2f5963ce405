//! Counters on the disk of a node that only increase: epochs, reserved tokens, the greatest number seen.
//!
//! Each counter has a slot number. A [`Journal`] stores every increase; the greatest value of a slot is the current one.

use std::collections::{BTreeMap, VecDeque};

use crate::context::Context;
use crate::disk::{Disk, DiskError, SyncId};
use crate::journal::{Journal, Position, RecoveryError, latest_first};
use crate::system::System;

const FILE: &str = "words";

/// Durable counters, by slot.
#[derive(Clone, Debug)]
pub struct DurableCounters {
    journal: Journal<2>,
    /// The current values, in memory.
    counters: BTreeMap<u64, u64>,
    /// The durable values.
    durable: BTreeMap<u64, u64>,
    /// Slots and values that become durable when the journal is durable up to a position.
    waiting: VecDeque<(Position, u64, u64)>,
}

impl DurableCounters {
    /// Reads all counters from disk. Their values count as durable only after the next completed sync.
    ///
    /// # Errors
    /// If a disk operation fails, or a durable record is corrupt.
    pub fn open<S: System>(cx: &mut Context<'_, S>) -> Result<DurableCounters, RecoveryError> {
        let mut counters: BTreeMap<u64, u64> = BTreeMap::new();
        let mut journal = Journal::open(FILE, cx, |&[slot, value]| {
            let greatest = counters.entry(slot).or_default();
            *greatest = value.max(*greatest);
            Some(())
        })?;
        journal.flush(cx)?;
        let waiting = counters.iter().map(|(&slot, &value)| (journal.end(), slot, value)).collect();
        Ok(DurableCounters { journal, counters, durable: BTreeMap::new(), waiting })
    }

    /// The durable value of a counter on this disk, for monitors. 0 if there is none.
    #[must_use]
    pub fn on_disk(disk: &Disk, slot: u64) -> u64 {
        let file = disk.durable(FILE).unwrap_or_default();
        latest_first(file).find(|[of, _]| *of == slot).map_or(0, |[_, value]| value)
    }

    /// The current value, which may not be durable. 0 if the counter was never set.
    #[must_use]
    pub fn get(&self, slot: u64) -> u64 {
        self.counters.get(&slot).copied().unwrap_or_default()
    }

    /// The value that would survive a power loss.
    #[must_use]
    pub fn durable(&self, slot: u64) -> u64 {
        self.durable.get(&slot).copied().unwrap_or_default()
    }

    /// Raises a counter to `value`, if that is greater than the current value, and starts to write it to disk.
    ///
    /// # Errors
    /// If a disk operation fails. The new value is kept in memory, and the next call tries again.
    pub fn raise<S: System>(
        &mut self,
        slot: u64,
        value: u64,
        cx: &mut Context<'_, S>,
    ) -> Result<(), DiskError> {
        if value > self.get(slot) {
            self.counters.insert(slot, value);
            self.waiting.push_back((self.journal.append(&[slot, value]), slot, value));
        }
        self.journal.flush(cx)
    }

    /// Handles a completed sync. Returns whether a new value became durable.
    pub fn on_synced<S: System>(
        &mut self,
        sync: SyncId,
        result: &Result<(), DiskError>,
        cx: &mut Context<'_, S>,
    ) -> bool {
        self.journal.on_synced(sync, result);
        // If this fails, the next call of `raise` tries again.
        let _ = self.journal.flush(cx);
        let mut grown = false;
        while let Some((_, slot, value)) =
            self.waiting.pop_front_if(|(position, ..)| *position <= self.journal.durable())
        {
            self.durable.insert(slot, value);
            grown = true;
        }
        grown
    }
}
