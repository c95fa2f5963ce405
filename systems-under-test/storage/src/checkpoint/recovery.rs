//! What the files contain after a crash. Nothing here changes the disk.
//!
//! The commit mark is written only after its entries are durable, and new entries only after the mark is. So a crash can tear the tail
//! of the log or the mark, but not both:
//!
//! | mark | log | conclusion |
//! |---|---|---|
//! | valid | valid up to the mark | the rest was never acknowledged, and is removed |
//! | valid | ends or is invalid before the mark | corrupt |
//! | invalid | valid to its end | the mark was torn, and all entries count |
//! | invalid | has an invalid entry | corrupt |

use stormglass_core::context::Context;
use stormglass_core::system::System;
use stormglass_kit::{EncodedEntry, Index};

use super::{CheckpointBug, Setup, conditions};
use crate::sealed::{self, HEADER};

/// The size of an entry in the log.
pub(super) const RECORD: usize = HEADER + size_of::<EncodedEntry>();

/// The content of the files.
pub(super) struct Files {
    pub(super) checkpoint: Option<Vec<u8>>,
    pub(super) log: Vec<u8>,
    pub(super) mark: Vec<u8>,
}

/// The committed data.
#[derive(Default)]
pub(super) struct Recovered<'a> {
    pub(super) snapshot: Option<&'a [u8]>,
    /// The entries after the checkpoint.
    pub(super) entries: Vec<(Index, EncodedEntry)>,
    pub(super) last: Index,
    /// The length of the log without its tail, in bytes.
    pub(super) log_len: usize,
}

impl Recovered<'_> {
    /// Records which traces of a crash recovery has found in these files.
    pub(super) fn report_conditions<S: System>(&self, files: &Files, cx: &mut Context<'_, S>) {
        if let Some(first_cut) = files.log.chunks(RECORD).nth(self.log_len / RECORD) {
            let is_intact = sealed::verified(self.log_len as u64, first_cut).is_some();
            cx.sometimes(conditions::TORN_ENTRY_CUT, !is_intact);
            cx.sometimes(conditions::UNCOMMITTED_ENTRY_CUT, is_intact);
        }
        let is_mark_damaged = !files.mark.is_empty() && sealed::verified(0, &files.mark).is_none();
        cx.sometimes(conditions::MARK_DAMAGED, is_mark_damaged);
        cx.sometimes(conditions::ENTRIES_SKIPPED, self.log_len / RECORD > self.entries.len());
    }
}

/// Finds the committed data, or says what is corrupt.
pub(super) fn recover<'a>(files: &'a Files, setup: &Setup) -> Result<Recovered<'a>, &'static str> {
    let mut found = Recovered::default();
    if let Some(bytes) = &files.checkpoint {
        let checkpoint = match setup.has(CheckpointBug::CheckpointUnverified) {
            true => sealed::unverified(bytes),
            false => sealed::verified(0, bytes),
        };
        let (index, snapshot) = checkpoint.ok_or("the checkpoint is damaged")?;
        (found.last, found.snapshot) = (Index(index), Some(snapshot));
    }
    let mark = sealed::verified(0, &files.mark).map(|(index, _)| Index(index));
    for record in files.log.chunks(RECORD) {
        let Some((index, entry)) = sealed::verified(found.log_len as u64, record) else {
            if setup.has(CheckpointBug::TornTailFatal) {
                return Err("an entry is damaged");
            }
            break;
        };
        let index = Index(index);
        if index > found.last.next() || mark.is_some_and(|mark| index > mark) {
            break;
        }
        // After a crash between a checkpoint and the truncation, the log begins with entries that the checkpoint contains.
        if index > found.last {
            found.entries.push((index, std::array::from_fn(|word| sealed::word(entry, word))));
            found.last = index;
        }
        found.log_len += RECORD;
    }
    match mark {
        _ if setup.has(CheckpointBug::CorruptMiddleCut) => Ok(found),
        Some(mark) if found.last < mark => Err("a committed entry is damaged or missing"),
        None if found.log_len < files.log.len() => Err("the commit mark and the log are both damaged"),
        _ => Ok(found),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Recovers three entries, of which two are committed, after damage to an entry and to the mark.
    fn last(damaged_entry: Option<usize>, is_mark_damaged: bool) -> Option<u64> {
        let record = |number| sealed::seal(number * RECORD as u64, number + 1, &[0; RECORD - HEADER]);
        let mut files =
            Files { checkpoint: None, log: [0, 1, 2].map(record).concat(), mark: sealed::seal(0, 2, &[]) };
        if let Some(entry) = damaged_entry {
            files.log[entry * RECORD - 1] ^= 1;
        }
        files.mark[0] ^= u8::from(is_mark_damaged);
        recover(&files, &Setup { settings: Default::default(), bug: None }).ok().map(|found| found.last.0)
    }

    #[test]
    fn a_torn_tail_or_mark_is_tolerated_and_a_committed_entry_is_never_cut() {
        let entries = [None, Some(3), Some(2), Some(1)];
        assert_eq!(entries.map(|entry| last(entry, false)), [Some(2), Some(2), None, None]);
        assert_eq!(entries.map(|entry| last(entry, true)), [Some(3), None, None, None]);
    }
}
