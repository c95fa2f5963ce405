//! Which unsynced changes survive a power loss.
//!
//! The page cache is written back sector by sector, in any order. Each sector is written with its content at that moment, so a
//! change survives only together with the earlier changes of the same sector. Bytes that no write touched never change.
//!
//! The disk writes units of `atomic` bytes atomically. If a unit is larger than a sector, whole units are written back. If it is
//! smaller, a sector can be torn: one part is new and the other part is old. Databases assume different units: redb a single byte,
//! SQLite and most others a sector or a page.
//!
//! Changes of the length of a file go through the journal of the file system (ext4 with ordered data, XFS), so they survive in
//! order. If data behind the old end of a file survives, the earlier change of its length survives too.

use std::collections::BTreeMap;
use std::ops::Range;

use super::CrashDamage;
use super::file::{ChangeKind, File};
use crate::numbered::sort_by_key;
use crate::random::{Draws, Ratio};

/// The size of a sector in bytes. Most disks write a sector atomically.
pub const SECTOR: usize = 512;

/// Which sectors had been written back when the power or a sync failed.
#[derive(Clone, Copy)]
pub(super) enum Written {
    /// All, with their newest content.
    All,
    /// Each with this probability.
    Share(Ratio),
    /// Only the sector at this offset. It is torn if the disk can tear sectors.
    Only(usize),
    /// All but the sector at this offset. It is torn if the disk can tear sectors.
    AllBut(usize),
}

/// Which pending writes of one sector reached the disk.
#[derive(Default)]
struct Sector {
    /// The writes to this sector, by index in the list of pending changes.
    writes: Vec<usize>,
    /// How many of them were complete on disk.
    held: usize,
    /// The part of the file that also has its newest content, if the sector was torn.
    torn: Range<usize>,
}

/// The index of a pending write, and a range of its bytes that reached the disk.
type Kept = (usize, Range<usize>);

impl File {
    /// With many unsynced sectors, a share hardly ever gives the two extremes. But they are the hardest for a recovery, because
    /// everything around the one sector looks valid.
    pub(super) fn draw_written(&self, draws: &mut Draws) -> Written {
        // Every write is equally likely: a short one is often a header or a commit record.
        let writes: Vec<_> = (0..self.pending.len())
            .map(|index| self.pending[index].range())
            .filter(|range| !range.is_empty())
            .collect();
        let offset = draws.pick(&writes).map(|range| range.start + draws.below(range.len() as u64) as usize);
        match (offset, draws.below(3)) {
            (Some(offset), 0) => Written::Only(offset),
            (Some(offset), 1) => Written::AllBut(offset),
            _ => Written::Share(Ratio::from_percent(draws.between(0, 100) as u32)),
        }
    }

    /// Makes a part of the pending changes durable, and leaves all of them pending. Returns how many changes of the length were written.
    pub(super) fn write_back(
        &mut self,
        written: Written,
        atomic: usize,
        draws: &mut Draws,
        damage: &mut CrashDamage,
    ) -> usize {
        let kept = self.kept_writes(written, atomic, draws);
        let kept_lengths = self.kept_lengths(&kept, written, draws);
        let mut lengths = kept_lengths;
        let mut kept = kept.into_iter().peekable();
        for (index, change) in self.pending.iter().enumerate() {
            match change.kind {
                ChangeKind::SetLen { len } if lengths > 0 => {
                    lengths -= 1;
                    self.durable.resize(len);
                }
                ChangeKind::SetLen { .. } => {}
                ChangeKind::Write { offset, start, len } => {
                    let mut held = 0;
                    while let Some((_, range)) = kept.next_if(|(write, _)| *write == index) {
                        let from = start + range.start - offset;
                        self.pending_bytes.copy(from, range.len(), &mut self.durable, range.start);
                        held += range.len();
                    }
                    damage.bytes_lost += (len - held) as u64;
                    damage.torn += u64::from(held > 0 && held < len);
                }
            }
        }
        kept_lengths
    }

    /// The parts of pending writes that reached the disk, in order.
    fn kept_writes(&self, written: Written, atomic: usize, draws: &mut Draws) -> Vec<Kept> {
        let size = atomic.max(SECTOR);
        let mut sectors: BTreeMap<usize, Sector> = BTreeMap::new();
        for (index, write) in self.pending.iter().enumerate() {
            let range = write.range();
            if !range.is_empty() {
                for number in range.start / size..=(range.end - 1) / size {
                    sectors.entry(number).or_default().writes.push(index);
                }
            }
        }
        let mut kept = Vec::new();
        for (number, mut sector) in sectors {
            let within = |index: usize| {
                intersection(&self.pending[index].range(), &(number * size..(number + 1) * size))
            };
            let all = sector.writes.len();
            let chosen = matches!(written, Written::Only(at) | Written::AllBut(at) if at / size == number);
            sector.held = match written {
                Written::Share(share) if draws.chance(share) => draws.between(1, all as u64) as usize,
                Written::Only(_) if chosen && atomic >= SECTOR => all,
                Written::AllBut(_) if !chosen => all,
                Written::All => all,
                _ => 0,
            };
            let lost = sector.writes[sector.held..].iter().map(|&index| within(index));
            if let Some(lost) = lost.reduce(|all, one| all.start.min(one.start)..all.end.max(one.end))
                && atomic < SECTOR
                && (chosen || matches!(written, Written::Share(_)) && draws.below(2) == 0)
            {
                sector.torn = tear(&lost, atomic, draws);
            }
            for (order, &index) in sector.writes.iter().enumerate() {
                let whole = within(index);
                let held = if order < sector.held { whole } else { intersection(&whole, &sector.torn) };
                if !held.is_empty() {
                    kept.push((index, held));
                }
            }
        }
        sort_by_key(&mut kept, |(index, range)| (*index, range.start));
        kept
    }

    /// How many pending changes of the length reached the disk: all that the surviving data requires, and possibly some of the next.
    fn kept_lengths(&self, kept: &[Kept], written: Written, draws: &mut Draws) -> usize {
        let mut length = self.durable.len();
        // The index of each change of the length, and the smaller of the lengths before and after it.
        let mut changes: Vec<(usize, usize)> = Vec::new();
        for (index, change) in self.pending.iter().enumerate() {
            length = match change.kind {
                ChangeKind::Write { offset, len, .. } => length.max(offset + len),
                ChangeKind::SetLen { len } => {
                    changes.push((index, length.min(len)));
                    len
                }
            };
        }
        let required = |&(index, end): &(usize, usize)| {
            kept.iter().any(|(write, range)| *write > index && range.end > end)
        };
        let certain = changes.iter().rposition(required).map_or(0, |last| last + 1);
        let share = if let Written::Share(share) = written { share } else { Ratio::from_percent(50) };
        certain + changes[certain..].iter().take_while(|_| draws.chance(share)).count()
    }
}

/// A random prefix or suffix of the range, split between two atomic units.
fn tear(range: &Range<usize>, atomic: usize, draws: &mut Draws) -> Range<usize> {
    let at = (range.start + draws.below(range.len() as u64) as usize) / atomic * atomic;
    let at = at.max(range.start);
    if draws.below(2) == 0 { range.start..at } else { at..range.end }
}

fn intersection(one: &Range<usize>, other: &Range<usize>) -> Range<usize> {
    one.start.max(other.start)..one.end.min(other.end)
}
