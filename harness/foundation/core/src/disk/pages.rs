//! The content of a sparse file: its length, and the pages that were written. Copies share their pages until one of them changes.

use std::collections::BTreeMap;
use std::ops::Range;
use std::sync::Arc;

use super::SECTOR;
use super::content::units;

const PAGE: usize = 4_096;
const SECTORS: usize = PAGE / SECTOR;

#[derive(Clone, Debug, Default, PartialEq)]
pub(super) struct Pages {
    len: usize,
    /// The pages by their number. The bytes behind the end of the file are zeros.
    pages: BTreeMap<usize, Arc<Page>>,
}

#[derive(Clone, Debug, PartialEq, Eq)]
struct Page {
    /// One bit for each sector that is no hole.
    written: u8,
    bytes: [u8; PAGE],
}

/// The length and some pages before a change.
#[derive(Clone, Debug)]
pub(super) struct ReplacedPages {
    len: usize,
    numbers: Range<usize>,
    pages: Vec<(usize, Arc<Page>)>,
}

impl Pages {
    pub(super) const fn len(&self) -> usize {
        self.len
    }

    pub(super) fn get(&self, offset: usize, buffer: &mut [u8]) {
        for (number, in_page, in_buffer) in pieces(offset, buffer.len()) {
            match self.pages.get(&number) {
                Some(page) => buffer[in_buffer].copy_from_slice(&page.bytes[in_page]),
                None => buffer[in_buffer].fill(0),
            }
        }
    }

    #[inline(never)]
    pub(super) fn put(&mut self, offset: usize, bytes: &[u8]) {
        self.len = self.len.max(offset + bytes.len());
        for (number, in_page, in_bytes) in pieces(offset, bytes.len()) {
            let empty = || Arc::new(Page { written: 0, bytes: [0; PAGE] });
            let page = Arc::make_mut(self.pages.entry(number).or_insert_with(empty));
            page.written |= mask(units(&in_page, SECTOR));
            page.bytes[in_page].copy_from_slice(&bytes[in_bytes]);
        }
    }

    /// Appends bytes that `cached` has at `offset`, and returns their start. The pages that they complete are shared with it.
    pub(super) fn append(&mut self, bytes: &[u8], cached: &Pages, offset: usize) -> usize {
        let gap = (offset + PAGE - self.len % PAGE) % PAGE;
        let start = self.len + if bytes.len() >= PAGE || self.len == 0 { gap } else { 0 };
        self.put(start, bytes);
        for (number, page) in self.pages.range_mut(start / PAGE..self.len / PAGE) {
            let equal = cached.pages.get(&(number + offset / PAGE - start / PAGE)).filter(|it| *it == page);
            if let Some(equal) = equal {
                *page = Arc::clone(equal);
            }
        }
        start
    }

    /// Writes the `len` bytes that `other` has from `start` on. Whole pages are shared.
    pub(super) fn put_from(&mut self, offset: usize, other: &Pages, start: usize, len: usize) {
        self.len = self.len.max(offset + len);
        for (number, in_page, in_bytes) in pieces(start, len) {
            let (page, at) = (&other.pages[&number], offset + in_bytes.start);
            match in_page.len() == PAGE && at.is_multiple_of(PAGE) {
                true => drop(self.pages.insert(at / PAGE, Arc::clone(page))),
                false => self.put(at, &page.bytes[in_page]),
            }
        }
    }

    /// Turns the whole pages before an offset into a hole.
    pub(super) fn free_before(&mut self, offset: usize) {
        self.pages = self.pages.split_off(&(offset / PAGE));
    }

    /// A copy that has only the pages with these bytes.
    pub(super) fn excerpt(&self, bytes: &Range<usize>) -> Pages {
        let pages = self.pages.range(units(bytes, PAGE)).map(|(&number, page)| (number, Arc::clone(page)));
        Pages { len: self.len, pages: pages.collect() }
    }

    pub(super) fn resize(&mut self, len: usize) {
        if len < self.len {
            self.pages.split_off(&len.div_ceil(PAGE));
            if let Some(last) = self.pages.get_mut(&(len / PAGE)) {
                let last = Arc::make_mut(last);
                last.written &= mask(0..(len % PAGE).div_ceil(SECTOR));
                last.bytes[len % PAGE..].fill(0);
            }
        }
        self.len = len;
    }

    /// Uses the pages of `other` that contain some of these bytes, where they are equal to this content's own.
    pub(super) fn share(&mut self, other: &Pages, bytes: &Range<usize>) {
        for (number, page) in self.pages.range_mut(units(bytes, PAGE)) {
            if let Some(equal) = other.pages.get(number).filter(|other| *other == page) {
                *page = Arc::clone(equal);
            }
        }
    }

    pub(super) fn is_hole(&self, sector: usize) -> bool {
        self.pages.get(&(sector / SECTORS)).is_none_or(|page| page.written >> (sector % SECTORS) & 1 == 0)
    }

    pub(super) fn extents(&self) -> Vec<Range<usize>> {
        let mut extents: Vec<Range<usize>> = Vec::new();
        for (number, page) in &self.pages {
            for sector in (0..SECTORS).filter(|sector| page.written >> sector & 1 == 1) {
                let start = number * PAGE + sector * SECTOR;
                let end = self.len.min(start + SECTOR);
                match extents.last_mut() {
                    Some(last) if last.end == start => last.end = end,
                    _ => extents.push(start..end),
                }
            }
        }
        extents
    }

    /// Flips a bit. Its number counts only the bits of the extents.
    pub(super) fn flip(&mut self, bit: u64) {
        let mut index = (bit / 8) as usize;
        for extent in self.extents() {
            if index < extent.len() {
                let mut byte = [0];
                self.get(extent.start + index, &mut byte);
                return self.put(extent.start + index, &[byte[0] ^ 1 << (bit % 8)]);
            }
            index -= extent.len();
        }
    }

    pub(super) fn replaced(&self, from: usize, to: usize) -> ReplacedPages {
        let numbers = units(&(from..to), PAGE);
        let pages = self.pages.range(numbers.clone()).map(|(&number, page)| (number, Arc::clone(page)));
        ReplacedPages { len: self.len, pages: pages.collect(), numbers }
    }

    pub(super) fn restore(&mut self, replaced: ReplacedPages) {
        self.len = replaced.len;
        self.pages.retain(|number, _| !replaced.numbers.contains(number));
        self.pages.extend(replaced.pages);
    }

    /// The addresses of the pages in memory.
    #[cfg(test)]
    pub(super) fn allocations(&self) -> impl Iterator<Item = usize> {
        self.pages.values().map(|page| Arc::as_ptr(page).addr())
    }
}

/// Splits `len` bytes at `offset` into pages. Returns the number of each page, the range in the page, and the range in these bytes.
fn pieces(offset: usize, len: usize) -> impl Iterator<Item = (usize, Range<usize>, Range<usize>)> {
    units(&(offset..offset + len), PAGE).map(move |number| {
        let first = number * PAGE;
        let (start, end) = (offset.max(first), (offset + len).min(first + PAGE));
        (number, start - first..end - first, start - offset..end - offset)
    })
}

/// The bits of these sectors of a page.
fn mask(sectors: Range<usize>) -> u8 {
    sectors.fold(0, |mask, sector| mask | 1 << sector)
}
