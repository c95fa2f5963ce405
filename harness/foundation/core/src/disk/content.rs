//! The cached or the durable content of a file, in one of two representations.

use std::ops::Range;

use super::dense::{Dense, ReplacedBytes};
use super::pages::{Pages, ReplacedPages};

#[derive(Clone, Debug, PartialEq)]
pub(super) enum Content {
    /// All bytes in one piece, so that a reader can borrow them.
    Dense(Dense),
    /// Only the pages that were written.
    Sparse(Pages),
}

/// What one change replaced.
#[derive(Clone, Debug)]
pub(super) enum Replaced {
    Dense(ReplacedBytes),
    Sparse(ReplacedPages),
}

impl Default for Content {
    fn default() -> Content {
        Content::Dense(Dense::default())
    }
}

impl Content {
    #[inline]
    pub(super) fn len(&self) -> usize {
        match self {
            Content::Dense(bytes) => bytes.len(),
            Content::Sparse(pages) => pages.len(),
        }
    }

    /// All bytes. `None` if the file is sparse.
    #[inline]
    pub(super) fn whole(&self) -> Option<&[u8]> {
        match self {
            Content::Dense(bytes) => Some(bytes),
            Content::Sparse(_) => None,
        }
    }

    /// Fills `buffer` with the bytes from `offset` on, which must exist.
    pub(super) fn get(&self, offset: usize, buffer: &mut [u8]) {
        match self {
            Content::Dense(bytes) => buffer.copy_from_slice(&bytes[offset..offset + buffer.len()]),
            Content::Sparse(pages) => pages.get(offset, buffer),
        }
    }

    /// Writes `bytes` at `offset`. A gap before them becomes a hole.
    #[inline]
    pub(super) fn put(&mut self, offset: usize, bytes: &[u8]) {
        match self {
            Content::Dense(dense) => dense.put(offset, bytes),
            Content::Sparse(pages) => pages.put(offset, bytes),
        }
    }

    /// Truncates the content, or extends it with a hole.
    pub(super) fn resize(&mut self, len: usize) {
        match self {
            Content::Dense(bytes) => bytes.resize(len),
            Content::Sparse(pages) => pages.resize(len),
        }
    }

    /// Makes this content equal to `other`.
    pub(super) fn copy_from(&mut self, other: &Content) {
        match (self, other) {
            (Content::Dense(bytes), Content::Dense(other)) => bytes.copy_from(other),
            (content, _) => *content = other.clone(),
        }
    }

    /// Whether this sector is in a hole.
    pub(super) fn is_hole(&self, sector: usize) -> bool {
        match self {
            Content::Dense(bytes) => bytes.is_hole(sector),
            Content::Sparse(pages) => pages.is_hole(sector),
        }
    }

    /// The bytes outside of holes, in ascending order. No two ranges touch.
    pub(super) fn extents(&self) -> Vec<Range<usize>> {
        match self {
            Content::Dense(bytes) => bytes.extents(),
            Content::Sparse(pages) => pages.extents(),
        }
    }

    /// How many of the first `len` bytes are stored. A sparse file does not store its holes.
    pub(super) fn stored(&self, len: usize) -> usize {
        match self {
            Content::Dense(_) => len,
            Content::Sparse(pages) => {
                pages.extents().iter().map(|extent| extent.end.min(len).saturating_sub(extent.start)).sum()
            }
        }
    }

    /// Flips one bit of the [stored](Content::stored) bytes.
    pub(super) fn flip(&mut self, bit: u64) {
        match self {
            Content::Dense(bytes) => bytes.flip(bit),
            Content::Sparse(pages) => pages.flip(bit),
        }
    }

    /// Enough to undo a change of the bytes between two offsets, or of the length.
    pub(super) fn replaced(&self, from: usize, to: usize) -> Replaced {
        match self {
            Content::Dense(bytes) => Replaced::Dense(bytes.replaced(from, to)),
            Content::Sparse(pages) => Replaced::Sparse(pages.replaced(from, to)),
        }
    }

    /// Undoes the latest change.
    pub(super) fn restore(&mut self, replaced: Replaced) {
        match (self, replaced) {
            (Content::Dense(bytes), Replaced::Dense(replaced)) => bytes.restore(&replaced),
            (Content::Sparse(pages), Replaced::Sparse(replaced)) => pages.restore(replaced),
            _ => unreachable!("a file keeps its representation"),
        }
    }
}

/// The numbers of the units of `size` bytes that contain some of these bytes.
pub(super) fn units(bytes: &Range<usize>, size: usize) -> Range<usize> {
    if bytes.is_empty() { 0..0 } else { bytes.start / size..bytes.end.div_ceil(size) }
}
