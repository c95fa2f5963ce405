//! One record of the log file: 64 bytes, eight per sector.
//!
//! ```text
//!  bytes  0..4    check     a checksum of the record and of the previous record's check *in the file*
//!         4..8    synced    how many records were known to be durable when this one was written
//!         8..16   index     the entry's index; the entry replaces all earlier ones from this index on
//!        16..64   entry     the encoded entry
//! ```
//!
//! **Why each checksum includes the previous one.** A power failure can keep any subset of the unsynced sectors. Suppose records 7
//! and 8 are written, and only 8 survives. The node restarts, writes a new record 7, and loses power again before it removes
//! record 8. Now the old record 8 follows the new record 7. Its checksum does not match, so the reader ignores it.
//!
//! **Why each record stores how many were synced.** An invalid record can be a torn write that was never synced, or damage to
//! synced data. It is damage if a later valid record shows that it had been synced (Alagappan et al., *Protocol-Aware Recovery for
//! Consensus-Based Storage*, FAST 2018). For the last records of a file the two cases cannot be distinguished.

use stormglass_core::random::mix;

use crate::command::{EncodedEntry, hash_entry};
use crate::values::Index;

/// The size of a record in bytes.
pub(crate) const RECORD: usize = 64;

/// A record that was read from the file.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Record {
    /// The entry's index in the log.
    pub(crate) index: Index,
    /// The encoded entry.
    pub(crate) encoded: EncodedEntry,
    /// The entry's hash.
    pub(crate) hash: u64,
    check: u32,
    synced: u32,
}

/// Appends a record to `bytes`, and returns its checksum. `hash` is the hash of `encoded`.
#[inline]
pub(crate) fn encode(
    bytes: &mut Vec<u8>,
    previous_check: u32,
    synced: u32,
    index: Index,
    encoded: &EncodedEntry,
    hash: u64,
) -> u32 {
    let check = check(previous_check, synced, index, hash);
    let mut record = [0; RECORD];
    record[0..4].copy_from_slice(&check.to_le_bytes());
    record[4..8].copy_from_slice(&synced.to_le_bytes());
    record[8..16].copy_from_slice(&index.0.to_le_bytes());
    for (position, word) in encoded.iter().enumerate() {
        record[16 + 8 * position..24 + 8 * position].copy_from_slice(&word.to_le_bytes());
    }
    bytes.extend_from_slice(&record);
    check
}

fn check(previous_check: u32, synced: u32, index: Index, hash: u64) -> u32 {
    let header = u64::from(previous_check) << 32 | u64::from(synced);
    mix(mix(header, index.0), hash) as u32
}

/// Decodes a record; `None` if its checksum does not match. The checksum depends on the previous record.
#[inline]
fn decode(bytes: &[u8; RECORD], previous_check: u32) -> Option<Record> {
    let word = |position: usize| {
        let mut word = [0; 8];
        word.copy_from_slice(&bytes[8 * position..8 * position + 8]);
        u64::from_le_bytes(word)
    };
    let (stored, synced) = (word(0) as u32, (word(0) >> 32) as u32);
    let index = Index(word(1));
    let encoded = [word(2), word(3), word(4), word(5), word(6), word(7)];
    let hash = hash_entry(&encoded);
    if check(previous_check, synced, index, hash) != stored {
        return None;
    }
    Some(Record { index, encoded, hash, check: stored, synced })
}

/// Reads the valid records of a log file, from the start. It remembers its position, and continues there when the file has grown.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct Replay {
    records: u32,
    check: u32,
    synced: u32,
}

impl Replay {
    /// The next valid record of `file`.
    #[inline]
    pub(crate) fn next(&mut self, file: &[u8]) -> Option<Record> {
        let record = decode(record_at(file, self.records)?, self.check)?;
        *self = Replay { records: self.records + 1, check: record.check, synced: record.synced };
        Some(record)
    }

    /// Whether `file` begins with the records that were read. The checksum of the last one covers all of them.
    #[inline]
    pub(crate) fn belongs_to(&self, file: &[u8]) -> bool {
        let Some(last) = self.records.checked_sub(1) else { return true };
        record_at(file, last).and_then(|record| record.first_chunk()).map(|check| u32::from_le_bytes(*check))
            == Some(self.check)
    }

    /// How many records have been read.
    pub(crate) fn records(&self) -> u32 {
        self.records
    }

    /// How many records were durable when the last record was written.
    pub(crate) fn synced(&self) -> u32 {
        self.synced
    }

    /// The checksum of the last record.
    pub(crate) fn check(&self) -> u32 {
        self.check
    }

    /// Whether synced records are damaged: a later record shows that more than the valid ones had been synced.
    pub(crate) fn lost_synced_records(&self, file: &[u8]) -> bool {
        let behind = |number| {
            let previous_check = u32::from_le_bytes(*record_at(file, number - 1)?.first_chunk()?);
            decode(record_at(file, number)?, previous_check)
        };
        let held = u32::try_from(file.len() / RECORD).unwrap_or(u32::MAX);
        (self.records + 1..held).filter_map(behind).any(|record| record.synced > self.records)
    }
}

/// The bytes of record `number`, starting at 0.
fn record_at(file: &[u8], number: u32) -> Option<&[u8; RECORD]> {
    file.get(number as usize * RECORD..)?.first_chunk()
}

#[cfg(test)]
mod tests {
    use stormglass_core::op::kv::KvOp;

    use super::*;
    use crate::command::Command;

    fn file(synced: &[u32]) -> Vec<u8> {
        let (mut bytes, mut check) = (Vec::new(), 0);
        for (number, &synced) in synced.iter().enumerate() {
            let encoded = Command::<KvOp>::Noop.encode(3);
            let index = Index(number as u64 + 1);
            check = encode(&mut bytes, check, synced, index, &encoded, hash_entry(&encoded));
        }
        bytes
    }

    fn read(bytes: &[u8]) -> Replay {
        let mut replay = Replay::default();
        while replay.next(bytes).is_some() {}
        replay
    }

    #[test]
    fn another_file_with_the_same_first_record_is_noticed() {
        let replay = read(&file(&[0, 0, 0]));
        assert!(replay.belongs_to(&file(&[0, 0, 0, 0])));
        assert!(!replay.belongs_to(&file(&[0, 1, 0])));
    }

    #[test]
    fn reading_stops_before_a_record_with_a_flipped_bit() {
        let whole = file(&[0; 4]);
        assert_eq!(read(&whole).records(), 4);
        for bit in 0..whole.len() * 8 {
            let mut bytes = whole.clone();
            bytes[bit / 8] ^= 1 << (bit % 8);
            assert_eq!(read(&bytes).records() as usize, bit / 8 / RECORD, "bit {bit}");
        }
    }

    #[test]
    fn an_old_record_after_a_rewritten_one_is_ignored() {
        let (old, new) = (file(&[0, 0, 0]), file(&[0, 1]));
        let mut mixed = old;
        mixed[..new.len()].copy_from_slice(&new);
        assert_eq!(read(&mixed).records(), 2);
    }

    #[test]
    fn damage_to_synced_records_is_distinguished_from_a_torn_write() {
        for (synced, damage) in [([0, 0, 0, 2], true), ([0, 0, 0, 1], false)] {
            let mut bytes = file(&synced);
            bytes[RECORD + 20] ^= 1;
            let replay = read(&bytes);
            assert_eq!(replay.records(), 1);
            assert_eq!(replay.lost_synced_records(&bytes), damage);
        }
    }
}
