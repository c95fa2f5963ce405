//! Bit rot changes only the durable content. Reads see it after a power loss, when the cache is empty.

use std::collections::BTreeSet;

use super::file::{File, untruncated};
use super::{Disk, FileId};
use crate::random::Draws;

impl Disk {
    /// Flips different random bits of the durable content of files that are not deleted. Reads see them after the next power loss, when
    /// the cache is empty. Returns the number of flipped bits: 0 if nothing is durable.
    pub fn flip_bits(&mut self, bits: u32, draws: &mut Draws) -> u64 {
        let files = match self.damage_drive() {
            Some(drive) => vec![drive],
            None => (0..self.files.len() as u32).map(FileId).collect(),
        };

        let sizes: Vec<u64> = files.iter().map(|&file| self.live_bits(file)).collect();
        let whole = sizes.iter().sum();
        if whole == 0 {
            return 0;
        }

        for mut bit in distinct(bits.into(), whole, draws) {
            let mut index = 0;
            while let Some(beyond) = bit.checked_sub(sizes[index]) {
                (bit, index) = (beyond, index + 1);
            }
            self.files[files[index].0 as usize].durable.flip(bit);
        }
        whole.min(bits.into())
    }

    /// The number of durable bits at the start of a file that the node has neither deleted nor cut off. The holes of a sparse file
    /// do not count.
    fn live_bits(&self, file: FileId) -> u64 {
        let File { durable, pending, .. } = &self.files[file.0 as usize];
        let len = untruncated(durable.len(), pending);
        if len > 0 && self.is_live(file) { durable.stored(len) as u64 * 8 } else { 0 }
    }
}

/// `count` different numbers below `bound`, or all of them (Floyd's sampling).
fn distinct(count: u64, bound: u64, draws: &mut Draws) -> BTreeSet<u64> {
    let mut drawn = BTreeSet::new();
    for greatest in bound.saturating_sub(count)..bound {
        if !drawn.insert(draws.between(0, greatest)) {
            drawn.insert(greatest);
        }
    }
    drawn
}
