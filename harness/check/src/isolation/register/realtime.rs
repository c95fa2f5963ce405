//! The order of versions that follows from real time, for levels that respect it.
//!
//! If a member of one block completed before a member of another block was invoked, the first block comes first.
//! Otherwise there is a cycle with at most one rw edge that real time closes. (For a single key, these are the clusters
//! and zones of Gibbons and Korach, 1997.) So all members of the first block come before the root of the other one.
//!
//! ```text
//! blocks by first completion   A   B   C   D
//!                              │   │   │   │
//! points                       a ─▶b ─▶c ─▶d
//!                                  └──▶ root of E
//! ```
//!
//! In this example, a member of E was invoked after the first completion in B. So A and B come before E.

use super::Registers;
use super::blocks::Block;
use crate::isolation::graph::{GraphBuilder, Kind};

impl Registers<'_> {
    pub(super) fn add_realtime_versions(&self, builder: &mut GraphBuilder) {
        for blocks in self.blocks.all.chunk_by(|one, other| one.key == other.key) {
            let mut rooted: Vec<Block> =
                blocks.iter().filter(|block| block.root.is_some()).copied().collect();
            if rooted.len() > 1 {
                rooted.sort_unstable_by_key(|block| block.first_completed);
                self.add_key(&rooted, builder);
            }
        }
    }

    fn add_key(&self, blocks: &[Block], builder: &mut GraphBuilder) {
        let mut points: Vec<u32> = Vec::with_capacity(blocks.len());
        for block in blocks {
            let point = builder.point();
            self.add_members(block, point, builder);
            if let Some(&before) = points.last() {
                builder.add(before, point, Kind::Auxiliary);
            }
            points.push(point);
        }
        for (own, block) in blocks.iter().enumerate() {
            let Some(root) = block.root else { continue };
            let before = blocks.partition_point(|other| other.first_completed.0 < block.last_invoked.0);
            if let Some(nearest) = before.min(own).checked_sub(1) {
                builder.add(points[nearest], root, Kind::Auxiliary);
            }
            for other in blocks[..before].iter().skip(own + 1) {
                self.add_members(other, root, builder);
                if block.first_completed.0 < other.last_invoked.0 {
                    // Each block comes before the other. That is one violation, and one is enough.
                    break;
                }
            }
        }
    }

    fn add_members(&self, block: &Block, to: u32, builder: &mut GraphBuilder) {
        for member in self.blocks.members(block) {
            let kind = if member.is_writer { Kind::WriteWriteRealtime } else { Kind::ReadWriteRealtime };
            builder.add(member.transaction, to, kind);
        }
    }

    /// The blocks that order `from` before `to` in real time: a member of the first completed before a member of the
    /// second was invoked.
    pub(super) fn blocks_in_realtime(&self, from: u32, to: u32) -> Option<(&Block, &Block)> {
        self.writes_of(to).iter().find_map(|write| {
            let blocks = self.blocks.of(write.key);
            let later = blocks.iter().find(|block| block.root == Some(to))?;
            let is_member =
                |block: &&Block| self.blocks.members(block).iter().any(|member| member.transaction == from);
            let is_earlier =
                |block: &&Block| block.first_completed.0 < later.last_invoked.0 && block.root != later.root;
            Some((blocks.iter().filter(is_member).find(is_earlier)?, later))
        })
    }
}
