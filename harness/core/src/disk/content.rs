//! The bytes of a file and its holes: sectors that read as zeros, but have no space on the disk because nothing was written to them.

use std::ops::{Deref, Range};

use super::SECTOR;

#[derive(Clone, Debug, Default, PartialEq)]
pub(super) struct Content {
    bytes: Vec<u8>,
    /// Ranges of sectors, in ascending order. None is empty.
    holes: Vec<Range<usize>>,
}

/// What one change replaced.
#[derive(Clone, Debug)]
pub(super) struct Replaced {
    len: usize,
    offset: usize,
    bytes: Vec<u8>,
    holes: Vec<Range<usize>>,
}

impl Deref for Content {
    type Target = [u8];

    #[inline]
    fn deref(&self) -> &[u8] {
        &self.bytes
    }
}

impl Content {
    /// Writes `bytes` at `offset`. A gap before them becomes a hole.
    pub(super) fn put(&mut self, offset: usize, bytes: &[u8]) {
        if offset > self.bytes.len() {
            self.resize(offset);
        }
        let (replacing, appended) = bytes.split_at(bytes.len().min(self.bytes.len() - offset));
        self.bytes[offset..offset + replacing.len()].copy_from_slice(replacing);
        self.bytes.extend_from_slice(appended);
        if !self.holes.is_empty() {
            self.remove_holes(&units(&(offset..offset + bytes.len()), SECTOR));
        }
    }

    /// Truncates the content, or extends it with a hole.
    pub(super) fn resize(&mut self, len: usize) {
        let (before, after) = (self.bytes.len().div_ceil(SECTOR), len.div_ceil(SECTOR));
        if after > before {
            self.holes.push(before..after);
        } else {
            self.remove_holes(&(after..before));
        }
        self.bytes.resize(len, 0);
    }

    /// Makes this content equal to `other`, and keeps its allocation.
    pub(super) fn copy_from(&mut self, other: &Content) {
        self.bytes.clone_from(&other.bytes);
        self.holes.clone_from(&other.holes);
    }

    pub(super) fn flip(&mut self, bit: u64) {
        self.bytes[(bit / 8) as usize] ^= 1 << (bit % 8);
    }

    /// Whether some of these bytes are in a hole.
    pub(super) fn has_hole(&self, bytes: &Range<usize>) -> bool {
        !self.holes_in(&units(bytes, SECTOR)).is_empty()
    }

    /// The bytes between two offsets, the length and the holes: enough to undo a change of this range or of the length.
    pub(super) fn replaced(&self, from: usize, to: usize) -> Replaced {
        let len = self.bytes.len();
        let offset = from.min(len);
        let bytes = self.bytes[offset..to.clamp(offset, len)].to_vec();
        Replaced { len, offset, bytes, holes: self.holes.clone() }
    }

    /// Undoes the latest change.
    pub(super) fn restore(&mut self, replaced: &Replaced) {
        let Replaced { len, offset, bytes, holes } = replaced;
        self.bytes.resize(*len, 0);
        self.bytes[*offset..*offset + bytes.len()].copy_from_slice(bytes);
        self.holes.clone_from(holes);
    }

    /// The indexes of the holes that overlap these sectors.
    fn holes_in(&self, sectors: &Range<usize>) -> Range<usize> {
        if sectors.is_empty() {
            return 0..0;
        }
        self.holes.partition_point(|hole| hole.end <= sectors.start)
            ..self.holes.partition_point(|hole| hole.start < sectors.end)
    }

    fn remove_holes(&mut self, sectors: &Range<usize>) {
        let indexes = self.holes_in(sectors);
        if !indexes.is_empty() {
            let (first, last) = (&self.holes[indexes.start], &self.holes[indexes.end - 1]);
            let rest = [first.start..sectors.start, sectors.end..last.end];
            self.holes.splice(indexes, rest.into_iter().filter(|hole| !hole.is_empty()));
        }
    }
}

/// The numbers of the units of `size` bytes that contain some of these bytes.
pub(super) fn units(bytes: &Range<usize>, size: usize) -> Range<usize> {
    if bytes.is_empty() { 0..0 } else { bytes.start / size..bytes.end.div_ceil(size) }
}
