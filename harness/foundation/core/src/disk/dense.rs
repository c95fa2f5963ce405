//! The bytes of an ordinary file and its holes: sectors that read as zeros, but have no space on the disk because nothing was written to them.

use std::ops::{Deref, Range};

use super::SECTOR;
use super::content::units;

/// Files below this size grow fourfold, because doubling copies their bytes twice as often.
const SMALL: usize = 256 << 10;

#[derive(Clone, Debug, Default, PartialEq)]
pub(super) struct Dense {
    bytes: Vec<u8>,
    /// Ranges of sectors, in ascending order. None is empty.
    holes: Vec<Range<usize>>,
}

/// What one change replaced.
#[derive(Clone, Debug)]
pub(super) struct ReplacedBytes {
    len: usize,
    offset: usize,
    bytes: Vec<u8>,
    holes: Vec<Range<usize>>,
}

impl Deref for Dense {
    type Target = [u8];

    #[inline]
    fn deref(&self) -> &[u8] {
        &self.bytes
    }
}

impl Dense {
    /// Writes `bytes` at `offset`. A gap before them becomes a hole.
    pub(super) fn put(&mut self, offset: usize, bytes: &[u8]) {
        if offset == self.bytes.len() && self.holes.is_empty() {
            if bytes.len() > self.bytes.capacity() - offset && offset < SMALL {
                self.bytes.reserve(3 * offset + bytes.len());
            }
            return self.bytes.extend_from_slice(bytes);
        }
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
    pub(super) fn copy_from(&mut self, other: &Dense) {
        self.bytes.clone_from(&other.bytes);
        self.holes.clone_from(&other.holes);
    }

    pub(super) fn flip(&mut self, bit: u64) {
        self.bytes[(bit / 8) as usize] ^= 1 << (bit % 8);
    }

    pub(super) fn is_hole(&self, sector: usize) -> bool {
        !self.holes_in(&(sector..sector + 1)).is_empty()
    }

    pub(super) fn extents(&self) -> Vec<Range<usize>> {
        let starts = [0].into_iter().chain(self.holes.iter().map(|hole| hole.end * SECTOR));
        let ends = self.holes.iter().map(|hole| hole.start * SECTOR).chain([self.bytes.len()]);
        starts.zip(ends).map(|(start, end)| start..end).filter(|extent| !extent.is_empty()).collect()
    }

    /// The bytes between two offsets, the length and the holes: enough to undo a change of this range or of the length.
    pub(super) fn replaced(&self, from: usize, to: usize) -> ReplacedBytes {
        let len = self.bytes.len();
        let offset = from.min(len);
        let bytes = self.bytes[offset..to.clamp(offset, len)].to_vec();
        ReplacedBytes { len, offset, bytes, holes: self.holes.clone() }
    }

    /// Undoes the latest change.
    pub(super) fn restore(&mut self, replaced: &ReplacedBytes) {
        let ReplacedBytes { len, offset, bytes, holes } = replaced;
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
