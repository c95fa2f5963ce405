//! The resource's log: records of equal size, each with a checksum. The log ends before the first incomplete record.
//!
//! After a failed sync, and after a restart, the whole log is written again before anything is acknowledged. Data that
//! a failed sync covered may be lost even if a later sync succeeds. The log stays short in tests.

use stormglass_core::context::Context;
use stormglass_core::cost;
use stormglass_core::disk::{Disk, DiskError, FileId, SyncId};
use stormglass_core::random::mix;

use crate::Failover;
use crate::message::{Boot, Epoch, Version, Write};

const FILE: &str = "log";
const RECORD: usize = 32;

/// One record. The writes of a store come before its `Store` record, and count only if that record exists.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Record {
    /// The resource belongs to this incarnation in this epoch.
    Mount { epoch: Epoch, boot: Boot },
    /// A new value for a key, valid if the `Store` record follows.
    Write(Write),
    /// Removes all keys, valid if the `Store` record follows.
    Clear,
    /// The end of a store.
    Store(Version),
}

/// The disk returned an error. A later attempt may succeed.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Unreadable;

/// The log file, and which of its writes are durable.
#[derive(Clone, Debug)]
pub(crate) struct Log {
    file: FileId,
    bytes: Vec<u8>,
    /// Syncs in progress.
    syncs: Vec<SyncId>,
    /// Whether a sync has failed since the log was last written as a whole.
    broken: bool,
    /// The pending syncs of the directory and of the first write. The log accepts no records before they complete.
    opening: Vec<SyncId>,
}

impl Log {
    pub(crate) fn open(cx: &mut Context<'_, Failover>) -> Result<(Log, Vec<Record>), Unreadable> {
        let refused = |_: DiskError| Unreadable;
        let mut disk = cx.disk();
        let file = disk.open(FILE).map_err(refused)?;
        let found = disk.read(file).map_err(refused)?;
        let (records, whole) = decode_all(found);
        let bytes = found[..whole].to_vec();
        let mut log = Log { file, bytes, syncs: Vec::new(), broken: false, opening: Vec::new() };
        cx.work(cost::reading(log.bytes.len() as u64));
        log.rewrite(cx).map_err(refused)?;
        log.opening = vec![cx.disk().sync_directory()];
        log.opening.extend(log.syncs.iter().copied());
        Ok((log, records))
    }

    /// The epoch and the incarnation that would own the resource after a power failure now, for monitors.
    pub(crate) fn owner_on_disk(disk: &Disk) -> Option<(Epoch, Boot)> {
        let (records, _) = decode_all(disk.durable(FILE)?);
        records.iter().rev().find_map(|record| match *record {
            Record::Mount { epoch, boot } => Some((epoch, boot)),
            Record::Write(_) | Record::Clear | Record::Store(_) => None,
        })
    }

    /// The records that would survive a power failure now, for monitors.
    pub(crate) fn on_disk(disk: &Disk) -> Vec<Record> {
        decode_all(disk.durable(FILE).unwrap_or_default()).0
    }

    /// The version of the last durable store, for monitors. It reads only the end of the log.
    pub(crate) fn version_on_disk(disk: &Disk) -> Option<Version> {
        let mut records = disk.durable(FILE)?.chunks(RECORD).rev().filter_map(decode);
        records.find_map(|record| if let Record::Store(version) = record { Some(version) } else { None })
    }

    /// Writes the whole log again.
    pub(crate) fn rewrite(&mut self, cx: &mut Context<'_, Failover>) -> Result<(), DiskError> {
        let mut disk = cx.disk();
        disk.set_len(self.file, self.bytes.len() as u64)?;
        disk.write(self.file, 0, &self.bytes)?;
        self.syncs = vec![disk.sync(self.file)];
        self.broken = false;
        Ok(())
    }

    /// Whether the log accepts records.
    pub(crate) fn usable(&self) -> bool {
        self.opening.is_empty() && !self.broken
    }

    pub(crate) fn broken(&self) -> bool {
        self.broken
    }

    /// Whether the whole log would survive a crash now.
    pub(crate) fn durable(&self) -> bool {
        self.usable() && self.syncs.is_empty()
    }

    pub(crate) fn append(
        &mut self,
        records: &[Record],
        cx: &mut Context<'_, Failover>,
    ) -> Result<SyncId, DiskError> {
        let bytes: Vec<u8> = records.iter().flat_map(|&record| encode(record)).collect();
        cx.disk().write(self.file, self.bytes.len() as u64, &bytes)?;
        self.bytes.extend(bytes);
        let sync = cx.disk().sync(self.file);
        self.syncs.push(sync);
        Ok(sync)
    }

    pub(crate) fn on_synced(&mut self, sync: SyncId, result: &Result<(), DiskError>) {
        self.syncs.retain(|other| *other != sync);
        self.broken |= result.is_err();
        self.opening.retain(|other| *other != sync);
    }
}

fn encode(record: Record) -> [u8; RECORD] {
    let (tag, a, b) = match record {
        Record::Mount { epoch, boot } => (1, epoch.0, boot.0),
        Record::Write(Write { key, value }) => (2, key, value),
        Record::Store(Version { epoch, number }) => (3, epoch.0, number),
        Record::Clear => (4, 0, 0),
    };
    let mut bytes = [0; RECORD];
    for (place, word) in [tag, a, b, check(tag, a, b)].into_iter().enumerate() {
        bytes[8 * place..8 * place + 8].copy_from_slice(&word.to_le_bytes());
    }
    bytes
}

fn decode(bytes: &[u8]) -> Option<Record> {
    let word = |place: usize| Some(u64::from_le_bytes(*bytes.get(8 * place..)?.first_chunk()?));
    let (tag, a, b, stored) = (word(0)?, word(1)?, word(2)?, word(3)?);
    if stored != check(tag, a, b) {
        return None;
    }
    match tag {
        1 => Some(Record::Mount { epoch: Epoch(a), boot: Boot(b) }),
        2 => Some(Record::Write(Write { key: a, value: b })),
        3 => Some(Record::Store(Version { epoch: Epoch(a), number: b })),
        4 => Some(Record::Clear),
        _ => None,
    }
}

const fn check(tag: u64, a: u64, b: u64) -> u64 {
    mix(mix(tag, a), b)
}

/// The records up to the last complete mount or store, and their length in bytes.
fn decode_all(bytes: &[u8]) -> (Vec<Record>, usize) {
    let mut records: Vec<Record> = bytes.chunks(RECORD).map_while(decode).collect();
    let open =
        records.iter().rev().take_while(|record| matches!(record, Record::Write(_) | Record::Clear)).count();
    records.truncate(records.len() - open);
    let whole = records.len() * RECORD;
    (records, whole)
}

#[cfg(test)]
mod tests {
    use super::*;

    /// A log that was cut at any position contains exactly the stores that were complete.
    #[test]
    fn a_truncated_log_ends_with_its_last_complete_store() {
        let write = |value| Record::Write(Write { key: 1, value });
        let store = |number| Record::Store(Version { epoch: Epoch(1), number });
        let mount = Record::Mount { epoch: Epoch(1), boot: Boot(7) };
        let records = [mount, Record::Clear, write(6), store(1), write(8), store(2)];
        let bytes: Vec<u8> = records.iter().flat_map(|&record| encode(record)).collect();
        for cut in 0..=bytes.len() {
            let whole = match cut / RECORD {
                0 => 0,
                1..4 => 1,
                4..6 => 4,
                _ => 6,
            };
            assert_eq!(
                decode_all(&bytes[..cut]),
                (records[..whole].to_vec(), whole * RECORD),
                "cut at {cut}"
            );
        }
    }
}
