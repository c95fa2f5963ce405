//! The bytes of the unsynced writes of one file, one after another. One buffer avoids an allocation for each write.

use super::content::Content;
use super::pages::Pages;

#[derive(Clone, Debug)]
pub(super) enum PendingBytes {
    Dense(Vec<u8>),
    /// Whole pages are shared with the cache, so that unsynced data takes memory only once.
    Sparse(Pages),
}

impl Default for PendingBytes {
    fn default() -> PendingBytes {
        PendingBytes::Dense(Vec::new())
    }
}

impl PendingBytes {
    pub(super) fn len(&self) -> usize {
        match self {
            PendingBytes::Dense(bytes) => bytes.len(),
            PendingBytes::Sparse(pages) => pages.len(),
        }
    }

    /// Adds bytes that `cached` has at `offset`, and returns their start.
    #[inline]
    pub(super) fn append(&mut self, new: &[u8], cached: &Content, offset: usize) -> usize {
        match (self, cached) {
            (PendingBytes::Dense(bytes), _) => {
                bytes.extend_from_slice(new);
                bytes.len() - new.len()
            }
            (PendingBytes::Sparse(pages), Content::Sparse(cached)) => pages.append(new, cached, offset),
            (PendingBytes::Sparse(_), Content::Dense(_)) => unreachable!("a file keeps its representation"),
        }
    }

    /// Writes the `len` bytes from `start` on into `content`, at `offset`.
    #[inline]
    pub(super) fn copy(&self, start: usize, len: usize, content: &mut Content, offset: usize) {
        match (self, content) {
            (PendingBytes::Dense(bytes), content) => content.put(offset, &bytes[start..start + len]),
            (PendingBytes::Sparse(pages), Content::Sparse(to)) => to.put_from(offset, pages, start, len),
            (PendingBytes::Sparse(_), Content::Dense(_)) => unreachable!("a file keeps its representation"),
        }
    }

    /// Frees what is before `start`, if that is worth it. Returns by how much the other bytes have moved.
    pub(super) fn drop_before(&mut self, start: usize) -> usize {
        match self {
            PendingBytes::Dense(bytes) if start * 2 >= bytes.len() => bytes.drain(..start).len(),
            PendingBytes::Dense(_) => 0,
            PendingBytes::Sparse(pages) if start == pages.len() => std::mem::take(pages).len(),
            PendingBytes::Sparse(pages) => {
                pages.free_before(start);
                0
            }
        }
    }
}
