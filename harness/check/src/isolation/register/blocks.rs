//! Groups of versions that are adjacent in the order of a key, with all transactions that accessed them.
//!
//! A transaction that reads a version and then writes the key puts its own version directly after it, unless an update
//! was lost. So the versions of a key form *blocks*: chains of such updates. The members of a block are the
//! transactions that wrote or read one of its versions. All members of a block come before the first writer of any
//! later block. [`realtime`](super::realtime) finds out which block is later.

use super::{BLIND, INITIAL, OPEN, Registers};
use crate::isolation::common::returned;

/// A chain of versions of one key.
#[derive(Clone, Copy)]
pub(super) struct Block {
    pub(super) key: u32,
    /// The writer of the first version; `None` for the initial version.
    pub(super) root: Option<u32>,
    /// The first member that completed, and when. The maximum if no completion is known.
    pub(super) first_completed: (u64, u32),
    /// The last member that was invoked, and when.
    pub(super) last_invoked: (u64, u32),
    /// The index of its first member.
    start: u32,
    end: u32,
}

/// A transaction that wrote or read a version of a block.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Member {
    /// Identifies the block: the key, and the write of its first version or [`INITIAL`].
    block: (u32, u32),
    pub(super) transaction: u32,
    pub(super) is_writer: bool,
}

/// The blocks of all keys, sorted by key and first version.
#[derive(Default)]
pub(super) struct Blocks {
    pub(super) all: Vec<Block>,
    members: Vec<Member>,
}

impl Blocks {
    pub(super) fn members(&self, block: &Block) -> &[Member] {
        &self.members[block.start as usize..block.end as usize]
    }

    /// The blocks of a key.
    pub(super) fn of(&self, key: u32) -> &[Block] {
        let first = self.all.partition_point(|block| block.key < key);
        let count = self.all[first..].partition_point(|block| block.key == key);
        &self.all[first..first + count]
    }
}

impl Registers<'_> {
    /// The blocks of all keys except those in `without`, whose versions form no chains because an update was lost.
    pub(super) fn blocks(&self, replaced: &[u32], without: &[u32]) -> Blocks {
        let firsts = firsts(replaced);
        let block = |version: u32| firsts.get(version as usize).copied().unwrap_or(INITIAL);
        let is_chained = |key: u32| without.binary_search(&key).is_err();
        let mut members: Vec<Member> = Vec::with_capacity(self.writes.len() + self.reads.len());
        for (index, write) in self.writes.iter().enumerate() {
            if self.counts(write) && is_chained(write.key) {
                let block = (write.key, block(index as u32));
                members.push(Member { block, transaction: write.transaction, is_writer: true });
            }
        }
        // Intermediate versions are not in the order.
        let is_installed =
            |version: u32| self.writes.get(version as usize).is_none_or(|write| write.is_final);
        for read in self.first_reads().filter(|read| is_chained(read.key) && is_installed(read.version)) {
            let block = (read.key, block(read.version));
            members.push(Member { block, transaction: read.transaction, is_writer: read.updates });
        }
        members.sort_unstable();
        members.dedup();
        let mut all = Vec::new();
        let mut start = 0;
        for block in members.chunk_by(|one, other| one.block == other.block) {
            let operation = |member: &Member| &self.operations[member.transaction as usize];
            let completed =
                |member: &Member| (returned(operation(member)).unwrap_or(u64::MAX), member.transaction);
            let invoked = |member: &Member| (operation(member).invoked.rank, member.transaction);
            let (key, first) = block[0].block;
            all.push(Block {
                key,
                root: self.writer(first),
                first_completed: block.iter().map(completed).min().unwrap_or((u64::MAX, 0)),
                last_invoked: block.iter().map(invoked).max().unwrap_or((0, 0)),
                start,
                end: start + block.len() as u32,
            });
            start += block.len() as u32;
        }
        Blocks { all, members }
    }
}

/// The first version of each version's chain. `replaced` is the previous version of each one, without cycles.
fn firsts(replaced: &[u32]) -> Vec<u32> {
    let mut firsts = vec![OPEN; replaced.len()];
    let mut chain = Vec::new();
    for start in 0..replaced.len() as u32 {
        let mut at = start;
        let first = loop {
            match firsts.get(at as usize) {
                None => break INITIAL,
                Some(&OPEN) => chain.push(at),
                Some(&first) => break first,
            }
            match replaced[at as usize] {
                BLIND => break at,
                before => at = before,
            }
        };
        chain.drain(..).for_each(|version| firsts[version as usize] = first);
    }
    firsts
}
