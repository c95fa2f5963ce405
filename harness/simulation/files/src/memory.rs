//! The memory that this process may still use. Input that cannot fit is rejected before an allocation aborts the process.
//!
//! `docs/reference/files.md` has the rules.

use std::fs::read_to_string;

use stormglass_core::control_groups::{MEMORY, limit_files};

/// Allocators reserve address space in blocks, which have at least this size.
const ALLOCATOR_BLOCKS: u64 = 64 << 20;

/// The bytes that this process may still allocate: within `ulimit -v`, the limit of its container, and the memory of the
/// machine. `None` if the platform does not tell; only Linux does.
#[must_use]
pub fn available() -> Option<u64> {
    limits().map(|limit| limit.left).min()
}

/// Measures the memory that an input takes while it is read.
///
/// It counts the pages that were written to. Reserved addresses would mislead: each thread takes about 100 MiB of them, whenever it
/// happens to start.
#[derive(Debug)]
pub struct Growth {
    written_at_start: u64,
}

impl Growth {
    /// Begins to measure.
    #[must_use]
    pub fn from_now() -> Growth {
        Growth { written_at_start: written() }
    }

    /// A limit in bytes that leaves no room for `times` as much again as the process has grown.
    #[must_use]
    pub fn limit_without_room(&self, times: u64) -> Option<u64> {
        let needed = written().saturating_sub(self.written_at_start).saturating_mul(times);
        limits().filter(|limit| !limit.has_room(needed)).map(|limit| limit.total).min()
    }
}

/// The bytes in the pages that were written to. The code of the program is loaded as it runs, and says nothing about an input.
fn written() -> u64 {
    status("VmRSS:").saturating_sub(status("RssFile:"))
}

/// What a limit counts.
#[derive(Clone, Copy)]
enum Counted {
    Addresses,
    Pages,
}

struct Limit {
    counted: Counted,
    total: u64,
    left: u64,
}

impl Limit {
    fn has_room(&self, bytes: u64) -> bool {
        self.left
            >= match self.counted {
                Counted::Pages => bytes,
                // A vector reserves up to twice what it holds. A little data fits into the block that is in use.
                Counted::Addresses => bytes.saturating_mul(2).saturating_add(bytes.min(ALLOCATOR_BLOCKS)),
            }
    }
}

fn limits() -> impl Iterator<Item = Limit> {
    let machine = kibibytes("/proc/meminfo", "MemTotal:")
        .map(|total| total + kibibytes("/proc/meminfo", "SwapTotal:").unwrap_or_default());
    let groups = read_to_string("/proc/self/cgroup").unwrap_or_default();
    let of_groups = limit_files(&groups, "memory", MEMORY).iter().filter_map(|file| number(file, "")).min();
    let limits = [
        (number("/proc/self/limits", "Max address space"), "VmSize:", Counted::Addresses),
        (number("/proc/self/limits", "Max data size"), "VmData:", Counted::Addresses),
        (of_groups, "VmRSS:", Counted::Pages),
        (machine, "VmRSS:", Counted::Pages),
    ];
    limits.into_iter().filter_map(|(total, used, counted)| {
        let total = total?;
        // The allocator's block can take the last addresses, and still be almost empty.
        let unused = match counted {
            Counted::Addresses => status("VmData:").saturating_sub(written()).min(ALLOCATOR_BLOCKS),
            Counted::Pages => 0,
        };
        Some(Limit { counted, total, left: total.saturating_sub(status(used).saturating_sub(unused)) })
    })
}

/// A size of this process in bytes; 0 if the platform does not tell.
fn status(name: &str) -> u64 {
    kibibytes("/proc/self/status", name).unwrap_or_default()
}

/// The bytes of a number that is given in KiB.
fn kibibytes(file: &str, name: &str) -> Option<u64> {
    number(file, name).map(|kibibytes| kibibytes.saturating_mul(1024))
}

/// The number that follows `name` at the beginning of a line. Words such as `unlimited` give `None`.
fn number(file: &str, name: &str) -> Option<u64> {
    let text = read_to_string(file).ok()?;
    text.lines().find_map(|line| line.strip_prefix(name))?.split_whitespace().next()?.parse().ok()
}
