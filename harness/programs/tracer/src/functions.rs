//! The functions of a program or library, and the places in them at which a thread can be preempted.
//!
//! They come from the tables for exceptions and from those of Go, which stripped files have too. If these miss most of the code, symbols count as well.

use std::ops::Range;
use std::sync::{Arc, OnceLock};

use crate::arch;
use crate::image::read;
use crate::stack::Module;

/// A longer function is searched only this far.
const LONGEST: u64 = 1 << 16;
/// The imports of a small program are within this many bytes.
const IMPORTS: u64 = 1 << 15;

#[derive(Debug)]
pub struct Function {
    /// Its addresses in the file.
    pub addresses: Range<u64>,
    /// Whether it belongs to the standard library of Go.
    pub is_standard: bool,
    places: OnceLock<Box<[u32]>>,
}

impl Function {
    pub(crate) const fn new(addresses: Range<u64>, is_standard: bool) -> Function {
        Function { addresses, is_standard, places: OnceLock::new() }
    }
}

/// The functions of a module in the memory of a process, in order.
#[derive(Clone, Debug)]
pub struct Functions {
    all: Arc<[Function]>,
    bias: u64,
}

impl Functions {
    #[must_use]
    pub fn all(&self) -> &[Function] {
        &self.all
    }

    /// Where a function begins in memory.
    #[must_use]
    pub const fn entry(&self, function: &Function) -> u64 {
        function.addresses.start.wrapping_add(self.bias)
    }

    /// The index of the function that begins at this address in memory.
    #[must_use]
    pub fn index_at(&self, address: u64) -> Option<usize> {
        self.all.binary_search_by_key(&address, |function| self.entry(function)).ok()
    }
}

impl Module {
    /// None of them is in code that checks its own bytes, where a breakpoint would be noticed.
    #[must_use]
    pub fn functions(&self) -> Functions {
        Functions { all: self.tables().functions(&self.image, &self.file), bias: self.bias }
    }

    /// Whether its functions miss most of its code.
    #[must_use]
    pub fn is_opaque(&self) -> bool {
        self.tables().is_mostly_outside(self.functions().all())
    }

    /// Whether a small program imports `listen`. The names of its imports are near the start of its file.
    #[must_use]
    pub fn can_listen(&self) -> bool {
        let end = self.file.metadata().map_or(0, |it| it.len().min(IMPORTS));
        read(&self.file, 0..end).split(|&byte| byte == 0).any(|name| name == b"listen")
    }

    /// The instructions of one of its functions before which a thread can be preempted, by their distance from its entry.
    #[must_use]
    pub fn places<'f>(&self, function: &'f Function) -> &'f [u32] {
        function.places.get_or_init(|| {
            let Range { start, end } = function.addresses;
            let offset = self.image.offset_of(start);
            let code = offset.map(|at| read(&self.file, at..at + LONGEST.min(end - start)));
            arch::places_in(&code.unwrap_or_default()).into()
        })
    }
}
