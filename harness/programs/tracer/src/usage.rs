//! The memory that a process has filled.
//!
//! What Linux counts as resident depends on huge pages, on swapping and on copies of the process. The content of the pages does not.

use std::fs::File;
use std::os::unix::fs::FileExt;

use crate::memory::Memory;
use crate::page::PAGE;

/// These bits of an entry of `/proc/PID/pagemap` say that the page is present or swapped.
pub(crate) const HAS_PAGE: u64 = 3 << 62;
/// A larger mapping is only a reservation, such as the shadow of a sanitizer, and reading its table would take seconds.
const LARGEST: u64 = 256 << 30;
/// So many pages are read at once.
const BATCH: usize = 512;

impl Memory {
    /// Passes each page of private memory without a file to `visit`, with its address, unless it has only zeros.
    #[doc(hidden)]
    pub fn filled_pages(self, visit: &mut dyn FnMut(u64, &[u8])) {
        const SIZE: usize = PAGE as usize;
        let Ok(table) = File::open(format!("/proc/{}/pagemap", self.0)) else { return };
        let (mut entries, mut bytes) = (vec![[0; 8]; 16 * BATCH], vec![0; BATCH * SIZE]);
        let is_used = |entry: &[u8; 8]| u64::from_ne_bytes(*entry) & HAS_PAGE != 0;
        for mapping in self.mappings() {
            let is_private = mapping.inode == 0 && !mapping.is_shared;
            if !is_private || mapping.rights & libc::PROT_WRITE == 0 || mapping.size() > LARGEST {
                continue;
            }
            for start in mapping.addresses.clone().step_by(entries.len() * SIZE) {
                let entries =
                    &mut entries[..((mapping.addresses.end - start) / PAGE).min(16 * BATCH as u64) as usize];
                if table.read_exact_at(entries.as_flattened_mut(), start / PAGE * 8).is_err() {
                    break;
                }
                let mut address = start;
                for run in entries
                    .chunk_by(|one, other| is_used(one) == is_used(other))
                    .flat_map(|it| it.chunks(BATCH))
                {
                    let bytes = &mut bytes[..run.len() * SIZE];
                    if is_used(&run[0]) && self.read(address, bytes).is_ok() {
                        let pages = (address..).step_by(SIZE).zip(bytes.chunks(SIZE));
                        pages.filter(|(_, page)| *page != [0; SIZE]).for_each(|(at, page)| visit(at, page));
                    }
                    address += bytes.len() as u64;
                }
            }
        }
    }

    /// The bytes that Linux counts for those pages and others. It takes little time, and is not exact.
    #[doc(hidden)]
    #[must_use]
    pub fn estimated_use(self) -> u64 {
        self.sum_of("status", &["RssAnon:", "VmSwap:"])
    }

    /// Whether it has pages that still have their content, although it has given them back with `MADV_FREE`.
    #[doc(hidden)]
    #[must_use]
    pub fn frees_lazily(self) -> bool {
        self.sum_of("smaps_rollup", &["LazyFree:"]) > 0
    }

    fn sum_of(self, file: &str, names: &[&str]) -> u64 {
        let text = std::fs::read(format!("/proc/{}/{file}", self.0)).unwrap_or_default();
        let value = |line: &str| {
            let rest = names.iter().find_map(|name| line.strip_prefix(name))?;
            rest.split_whitespace().next()?.parse::<u64>().ok()
        };
        String::from_utf8_lossy(&text).lines().filter_map(value).sum::<u64>() << 10
    }
}
