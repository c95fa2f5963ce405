//! The stripes on the drives: assembling, committing and repairing. These functions take the content of drives and return writes.
//!
//! Commits are numbered by *generations*, and each chunk has the generation that wrote it. Stripe 0 is the superblock, which every commit
//! writes. It has a digest of the generations of all stripes, so an incomplete commit is never mistaken for a complete one.

use stormglass_core::random::mix;

use super::layout::{self, CHUNK};
use super::{Setup, VolumeBug};
use crate::sealed::{self, HEADER};

/// The data of one stripe.
pub(super) type Block = Vec<u8>;

/// A write to a drive.
#[derive(Clone)]
pub(super) struct Write {
    pub(super) drive: usize,
    pub(super) offset: usize,
    pub(super) bytes: Vec<u8>,
}

/// Where the current version of each stripe is, and which drives are in use.
#[derive(Clone)]
pub(super) struct Array {
    setup: Setup,
    stripes: Vec<Version>,
    next_generation: u64,
    spares_used: u64,
    /// One bit for each drive that was lost when there was no spare.
    dropped: u64,
}

/// A version of a stripe. Generation 0 means that the stripe was never written.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
struct Version {
    generation: u64,
    slot: usize,
}

impl Array {
    /// Finds the newest complete commit, with the blocks of its stripes from 1 on. `None` if the data is lost.
    pub(super) fn assemble(setup: Setup, drives: &[&[u8]]) -> Option<(Array, Vec<Block>)> {
        let empty = Array { setup, stripes: Vec::new(), next_generation: 1, spares_used: 0, dropped: 0 };
        if setup.has(VolumeBug::BlankDriveFormats) && drives[0].is_empty() {
            return Some((empty, Vec::new()));
        }
        let mut commits = versions(drives, 0);
        if setup.has(VolumeBug::StaleDriveWins) && !drives[0].is_empty() {
            commits = versions(&drives[..1], 0);
        }
        for commit in commits {
            // A drive that loses writes can keep valid chunks of an aborted commit. So try without each drive too.
            let without = |drive| empty.load(&without_drive(drives, drive), commit);
            if let Some(found) = empty.load(drives, commit).or_else(|| (0..drives.len()).find_map(without)) {
                return Some(found);
            }
        }
        let has_data = |stripe| {
            (0..drives.len()).any(|drive| (0..2).any(|slot| chunk(drives, drive, stripe, slot).is_some()))
        };
        (!(1..stripe_count(drives)).any(has_data)).then_some((empty, Vec::new()))
    }

    /// The generation of the last commit; 0 for a new volume.
    pub(super) fn generation(&self) -> u64 {
        self.stripes.first().map_or(0, |superblock| superblock.generation)
    }

    /// The drives in use.
    pub(super) fn members(&self) -> impl Iterator<Item = usize> + use<> {
        let dropped = self.dropped;
        (0..self.setup.settings.width()).filter(move |drive| dropped >> drive & 1 == 0)
    }

    /// Takes a spare for a lost drive. If there is none, drops the drive and returns `false`.
    pub(super) fn replace(&mut self, drive: usize) -> bool {
        let has_spare = self.setup.settings.spares.is_none_or(|spares| self.spares_used < spares.into());
        match has_spare {
            true => self.spares_used += 1,
            false => self.dropped |= 1 << drive,
        }
        has_spare
    }

    /// The writes that commit new blocks for these stripes. All earlier writes must be durable.
    pub(super) fn commit(&mut self, blocks: &[(usize, Block)]) -> Vec<Write> {
        let mut writes = Vec::new();
        for (stripe, block) in blocks {
            self.write_stripe(*stripe, block, &mut writes);
        }
        let mut superblock =
            sealed::words(&[self.stripes.len() as u64, self.digest(), self.spares_used, self.dropped]);
        superblock.resize(layout::block_size(&self.setup.settings), 0);
        self.write_stripe(0, &superblock, &mut writes);
        self.next_generation += 1;
        writes
    }

    /// The writes that replace damaged and missing chunks, and erase those of aborted commits. For a blank drive, this is the rebuild.
    /// `None` if a stripe is lost.
    pub(super) fn repairs(&self, drives: &[&[u8]]) -> Option<Vec<Write>> {
        let mut writes = Vec::new();
        let stripes = match self.setup.has(VolumeBug::RebuildStopsEarly) {
            true => drives.chunks(1).map(stripe_count).min().unwrap_or(0),
            false => stripe_count(drives).max(self.stripes.len()),
        };
        for stripe in 0..stripes {
            let current = self.stripes.get(stripe).copied().unwrap_or_default();
            if !self.setup.has(VolumeBug::AbortedCommitKept) {
                erase_newer(drives, stripe, current.generation, &mut writes);
            }
            let is_damaged =
                |&drive: &usize| current.generation > 0 && !self.is_intact(drives, drive, stripe);
            for drive in self.members().filter(is_damaged) {
                if self.setup.has(VolumeBug::RepairFromCorrupt) {
                    let block = self.read(drives, stripe, current, unverified_chunk)?;
                    writes.extend(self.members().map(|drive| self.write_chunk(drive, stripe, &block)));
                    continue;
                }
                writes.push(self.write_chunk(drive, stripe, &self.read(drives, stripe, current, chunk)?));
            }
        }
        Some(writes)
    }

    /// Reads the commit with this superblock. `None` if it is incomplete.
    fn load(&self, drives: &[&[u8]], commit: Version) -> Option<(Array, Vec<Block>)> {
        let superblock = self.read(drives, 0, commit, chunk)?;
        let [stripes, digest, spares_used, dropped] =
            std::array::from_fn(|word| sealed::word(&superblock, word));
        // An aborted commit may have used the next generation.
        let next_generation = commit.generation + 2;
        let mut array =
            Array { setup: self.setup, stripes: vec![commit], next_generation, spares_used, dropped };
        let reader = if self.setup.has(VolumeBug::ReadUnverified) { unverified_chunk } else { chunk };
        let mut blocks = Vec::new();
        for stripe in 1..stripes as usize {
            let mut older = versions(drives, stripe)
                .into_iter()
                .filter(|version| version.generation <= commit.generation);
            let (version, block) =
                older.find_map(|version| Some((version, self.read(drives, stripe, version, reader)?)))?;
            array.stripes.push(version);
            blocks.push(block);
        }
        (array.digest() == digest).then_some((array, blocks))
    }

    fn read(&self, drives: &[&[u8]], stripe: usize, version: Version, reader: Reader) -> Option<Block> {
        let payload = |drive| {
            let (generation, payload) = reader(drives, drive, stripe, version.slot)?;
            (generation == version.generation).then_some(payload)
        };
        layout::join(&self.setup.settings, stripe, &(0..drives.len()).map(payload).collect::<Vec<_>>())
    }

    fn is_intact(&self, drives: &[&[u8]], drive: usize, stripe: usize) -> bool {
        let Version { generation, slot } = self.stripes[stripe];
        let is_skipped = self.setup.has(VolumeBug::ScrubSkipsParity)
            && layout::part(&self.setup.settings, stripe, drive).is_none();
        let reader = if is_skipped { unverified_chunk } else { chunk };
        reader(drives, drive, stripe, slot)
            .is_some_and(|(found, _)| found == generation || self.setup.has(VolumeBug::LostWriteAccepted))
    }

    fn write_stripe(&mut self, stripe: usize, block: &[u8], writes: &mut Vec<Write>) {
        self.stripes.resize(self.stripes.len().max(stripe + 1), Version::default());
        let slot = match self.setup.has(VolumeBug::WriteHole) && stripe > 0 {
            true => 0,
            false => 1 - self.stripes[stripe].slot,
        };
        self.stripes[stripe] = Version { generation: self.next_generation, slot };
        writes.extend(self.members().map(|drive| self.write_chunk(drive, stripe, block)));
    }

    fn write_chunk(&self, drive: usize, stripe: usize, block: &[u8]) -> Write {
        let Version { generation, slot } = self.stripes[stripe];
        let (offset, payload) =
            (offset(stripe, slot), layout::split(&self.setup.settings, stripe, drive, block));
        Write { drive, offset, bytes: sealed::seal(offset as u64, generation, &payload) }
    }

    /// A digest of the generations of all stripes but the superblock.
    fn digest(&self) -> u64 {
        self.stripes.iter().skip(1).fold(0, |digest, version| mix(digest, version.generation))
    }
}

/// The same drives, but one of them is blank.
pub(super) fn without_drive<'a>(drives: &[&'a [u8]], drive: usize) -> Vec<&'a [u8]> {
    let mut rest = drives.to_vec();
    rest[drive] = &[];
    rest
}

/// [`chunk`], or with some planted bugs [`unverified_chunk`].
type Reader = for<'a> fn(&[&'a [u8]], usize, usize, usize) -> Option<(u64, &'a [u8])>;

/// The generation and the payload of a chunk. `None` if it is missing or damaged.
fn chunk<'a>(drives: &[&'a [u8]], drive: usize, stripe: usize, slot: usize) -> Option<(u64, &'a [u8])> {
    let offset = offset(stripe, slot);
    sealed::verified(offset as u64, drives[drive].get(offset..offset + CHUNK)?)
}

fn unverified_chunk<'a>(
    drives: &[&'a [u8]],
    drive: usize,
    stripe: usize,
    slot: usize,
) -> Option<(u64, &'a [u8])> {
    let offset = offset(stripe, slot);
    sealed::unverified(drives[drive].get(offset..offset + CHUNK)?)
}

/// The versions of a stripe that the headers of its chunks claim, the newest first.
fn versions(drives: &[&[u8]], stripe: usize) -> Vec<Version> {
    let mut versions: Vec<Version> = Vec::new();
    for drive in 0..drives.len() {
        for slot in 0..2 {
            let Some((generation, _)) = unverified_chunk(drives, drive, stripe, slot) else { continue };
            let version = Version { generation, slot };
            if let Err(position) = versions.binary_search_by(|other| version.cmp(other)) {
                versions.insert(position, version);
            }
        }
    }
    versions
}

/// Erases the chunks of a stripe that are newer than its `current` generation. After later commits, they would look committed.
fn erase_newer(drives: &[&[u8]], stripe: usize, current: u64, writes: &mut Vec<Write>) {
    for drive in 0..drives.len() {
        for slot in 0..2 {
            if unverified_chunk(drives, drive, stripe, slot)
                .is_some_and(|(generation, _)| generation > current)
            {
                writes.push(Write { drive, offset: offset(stripe, slot), bytes: vec![0; HEADER] });
            }
        }
    }
}

/// The number of stripes on the longest drive.
fn stripe_count(drives: &[&[u8]]) -> usize {
    drives.iter().map(|drive| drive.len().div_ceil(2 * CHUNK)).max().unwrap_or(0)
}

const fn offset(stripe: usize, slot: usize) -> usize {
    (2 * stripe + slot) * CHUNK
}
