//! A heap in a file in memory, which programs can map.

use std::alloc::{GlobalAlloc, Layout};
use std::cell::Cell;
use std::sync::atomic::Ordering::Relaxed;
use std::sync::atomic::{AtomicBool, AtomicU8, AtomicU64};
use std::sync::{Mutex, MutexGuard, OnceLock, PoisonError};

use dlmalloc::Dlmalloc;

use super::regions::Region;
use super::start::obstacle;

/// The file grows as it is used, so a wild pointer into the rest still fails.
const LEN: u64 = 1 << 38;
/// Each part of this size belongs to one heap.
const GRANULE: u64 = 4 << 20;
/// These heaps return no memory to Linux, so larger blocks come from the other allocator.
const LARGEST: usize = 32 << 20;
/// Threads that are pinned have the heap of their core, and all others share the first one.
const HEAPS: usize = 65;

static ARENA: OnceLock<Option<Region>> = OnceLock::new();
/// Its address, or 0.
static START: AtomicU64 = AtomicU64::new(0);
/// Whether only the threads with [`IS_CHOSEN`] get it.
static IS_RESERVED: AtomicBool = AtomicBool::new(false);
static USED: Mutex<u64> = Mutex::new(0);
static OWNERS: [AtomicU8; (LEN / GRANULE) as usize] = [const { AtomicU8::new(0) }; _];
static ALL: [Heap; HEAPS] = [const { Heap(Mutex::new(Dlmalloc::new_with_allocator(Granules))) }; _];

thread_local! {
    static OWN: Cell<u8> = const { Cell::new(0) };
    static IS_CHOSEN: Cell<bool> = const { Cell::new(false) };
}

/// Two heaps never share a line of the cache.
#[repr(align(128))]
struct Heap(Mutex<Dlmalloc<Granules>>);

/// Gives the heap of the present thread more of the arena.
struct Granules;

/// An allocator with which the supervisor can visit programs. It is the inner one until [`share_heap`] is called.
#[derive(Debug)]
pub struct Shareable<A>(pub A);

/// From now on, new blocks of a [`Shareable`] allocator are shared memory. Call it before anything is built that runs of programs use.
pub fn share_heap() {
    arena();
}

/// While it exists, what this thread builds is in the shared heap, also in an executable of tests.
#[derive(Debug)]
pub struct Sharing(bool);

impl Sharing {
    /// Begins that.
    #[must_use]
    pub fn begin() -> Sharing {
        share_heap();
        Sharing(IS_CHOSEN.replace(true))
    }
}

impl Drop for Sharing {
    fn drop(&mut self) {
        IS_CHOSEN.set(self.0);
    }
}

pub(super) fn choose_this_thread() {
    IS_CHOSEN.set(true);
}

pub(super) fn reserve_for_simulations() {
    IS_RESERVED.store(true, Relaxed);
}

#[inline]
fn is_shared() -> bool {
    START.load(Relaxed) != 0 && (!IS_RESERVED.load(Relaxed) || IS_CHOSEN.get())
}

/// `None` if the supervisor cannot visit.
pub(super) fn arena() -> Option<&'static Region> {
    let create = || {
        let region = obstacle().is_none().then(|| Region::growing(LEN))??;
        START.store(region.addresses.start, Relaxed);
        Some(region)
    };
    ARENA.get_or_init(create).as_ref()
}

pub(crate) fn use_heap_of_core(core: usize) {
    OWN.set(1 + (core % (HEAPS - 1)) as u8);
}

fn heap(index: u8) -> MutexGuard<'static, Dlmalloc<Granules>> {
    ALL[usize::from(index)].0.lock().unwrap_or_else(PoisonError::into_inner)
}

/// The heap that has given out this block.
#[inline]
fn owner(block: *mut u8) -> Option<u8> {
    let start = START.load(Relaxed);
    let offset = (block as u64).wrapping_sub(start);
    (start != 0 && offset < LEN).then(|| OWNERS[(offset / GRANULE) as usize].load(Relaxed))
}

/// Null if the block must come from the other allocator.
#[inline]
fn allocate(layout: Layout) -> *mut u8 {
    if !is_shared() || layout.size() > LARGEST {
        return std::ptr::null_mut();
    }
    // SAFETY: a layout has a valid size and alignment.
    unsafe { heap(OWN.get()).malloc(layout.size(), layout.align()) }
}

// SAFETY: each block goes back to the allocator that has given it out, which its address tells.
unsafe impl<A: GlobalAlloc> GlobalAlloc for Shareable<A> {
    #[inline]
    unsafe fn alloc(&self, layout: Layout) -> *mut u8 {
        let block = allocate(layout);
        // SAFETY: the caller keeps the same contract.
        if block.is_null() { unsafe { self.0.alloc(layout) } } else { block }
    }

    #[inline]
    unsafe fn alloc_zeroed(&self, layout: Layout) -> *mut u8 {
        let block = allocate(layout);
        // SAFETY: the caller keeps the same contract, and a new block has this size.
        unsafe {
            if block.is_null() {
                return self.0.alloc_zeroed(layout);
            }
            block.write_bytes(0, layout.size());
        }
        block
    }

    #[inline]
    unsafe fn dealloc(&self, block: *mut u8, layout: Layout) {
        // SAFETY: the caller keeps the same contract.
        unsafe {
            match owner(block) {
                Some(index) => heap(index).free(block, layout.size(), layout.align()),
                None => self.0.dealloc(block, layout),
            }
        }
    }

    #[inline]
    unsafe fn realloc(&self, block: *mut u8, layout: Layout, size: usize) -> *mut u8 {
        // SAFETY: the caller keeps the same contract, so the new layout is valid, and both blocks have the smaller size.
        unsafe {
            let grown = match owner(block) {
                None if !is_shared() || size > LARGEST => {
                    return self.0.realloc(block, layout, size);
                }
                // Only its own thread can give a heap more memory.
                Some(index) if index == OWN.get() && size <= LARGEST => {
                    heap(index).realloc(block, layout.size(), layout.align(), size)
                }
                _ => std::ptr::null_mut(),
            };
            if !grown.is_null() {
                return grown;
            }
            let new = self.alloc(Layout::from_size_align_unchecked(size, layout.align()));
            if !new.is_null() {
                new.copy_from_nonoverlapping(block, size.min(layout.size()));
                self.dealloc(block, layout);
            }
            new
        }
    }
}

// SAFETY: each part of the arena is given out once, and is zero until then.
unsafe impl dlmalloc::Allocator for Granules {
    fn alloc(&self, size: usize) -> (*mut u8, usize, u32) {
        let mut used = USED.lock().unwrap_or_else(PoisonError::into_inner);
        let new = *used..*used + (size as u64).next_multiple_of(GRANULE);
        let grows = |arena: &&Region| new.end <= LEN && arena.file.set_len(new.end).is_ok();
        let Some(arena) = ARENA.get().and_then(Option::as_ref).filter(grows) else {
            return (std::ptr::null_mut(), 0, 0);
        };
        *used = new.end;
        let owners = &OWNERS[(new.start / GRANULE) as usize..(new.end / GRANULE) as usize];
        owners.iter().for_each(|owner| owner.store(OWN.get(), Relaxed));
        ((arena.addresses.start + new.start) as *mut u8, (new.end - new.start) as usize, 0)
    }

    fn remap(&self, _: *mut u8, _: usize, _: usize, _: bool) -> *mut u8 {
        std::ptr::null_mut()
    }

    fn free_part(&self, _: *mut u8, _: usize, _: usize) -> bool {
        false
    }

    fn free(&self, _: *mut u8, _: usize) -> bool {
        false
    }

    fn can_release_part(&self, _: u32) -> bool {
        false
    }

    fn allocates_zeros(&self) -> bool {
        true
    }

    fn page_size(&self) -> usize {
        crate::page::PAGE as usize
    }
}
