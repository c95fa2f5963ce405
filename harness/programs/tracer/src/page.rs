//! Two pages that all programs of a machine share with the tracer: one with code, and one with the clock.

use std::ffi::CStr;
use std::fs::File;
use std::num::NonZeroUsize;
use std::os::fd::{FromRawFd, RawFd};
use std::os::unix::fs::FileExt;
use std::ptr::NonNull;
use std::rc::Rc;
use std::sync::atomic::AtomicI64;
use std::sync::atomic::Ordering::Relaxed;

use nix::errno::Errno;
use nix::sys::mman::{MapFlags, ProtFlags, mmap, munmap};

use crate::error::Error;
use crate::pin::Pin;
use crate::vdso;

pub(crate) const PAGE: u64 = 4096;
/// Where programs have the page of code. It is far from everything that Linux places.
pub(crate) const CODE: u64 = 0x6f00_0000_0000;
/// Where programs have the [`Clock`].
pub(crate) const DATA: u64 = CODE + PAGE;
/// Where the arguments of real calls are, after the clock.
const SCRATCH: u64 = DATA + 64;

/// The time that one reading of a clock takes, in nanoseconds.
pub(crate) const READING: i64 = 100;
/// Two of 16 readings in a row take this much longer, as if an interrupt had come. Computing takes no time, so a loop that doubles its
/// work until that takes a microsecond would otherwise never end.
pub(crate) const DELAY: i64 = 1_100;
/// Those are the readings after which the number of those that are left has these bits under this mask.
pub(crate) const SLOW: (i64, i64) = (0b1110, 0b1000);
/// A thread stops after this many readings in a row, so that a loop that waits for the clock lets others run.
const READINGS: i64 = 200;

/// The clocks as programs read them, without a system call. Each reading advances them.
#[derive(Debug)]
#[repr(C)]
pub struct Clock {
    pub(crate) monotonic: AtomicI64,
    pub(crate) wall_offset: AtomicI64,
    pub(crate) readings_left: AtomicI64,
    /// How many of the readings were `pause` instructions.
    pauses: AtomicI64,
    /// What [`Clock::set`] has set.
    start: AtomicI64,
}

impl Clock {
    /// Sets the monotonic clock, and how far the wall clock is ahead of it, in nanoseconds.
    pub fn set(&self, monotonic: i64, wall_offset: i64) {
        self.monotonic.store(monotonic, Relaxed);
        self.wall_offset.store(wall_offset, Relaxed);
        self.readings_left.store(READINGS, Relaxed);
        self.pauses.store(0, Relaxed);
        self.start.store(monotonic, Relaxed);
    }

    /// The time that readings have taken since [`Clock::set`], in nanoseconds.
    #[must_use]
    pub fn spent(&self) -> i64 {
        // A program can write to the page.
        self.monotonic
            .load(Relaxed)
            .saturating_sub(self.start.load(Relaxed))
            .clamp(0, READINGS * (READING + DELAY))
    }

    /// Whether the thread has executed a `pause` since [`Clock::set`].
    #[doc(hidden)]
    #[must_use]
    pub fn has_paused(&self) -> bool {
        self.pauses.load(Relaxed) > 0
    }

    /// A `pause` takes as long as a reading. Returns whether the thread has read the clock since its last stop, and whether it must stop.
    pub(crate) fn pause(&self) -> (bool, bool) {
        (READINGS - self.readings_left.load(Relaxed) > self.pauses.fetch_add(1, Relaxed), self.read().1)
    }

    /// Reads the monotonic clock for a program. Also returns whether the thread must stop.
    pub(crate) fn read(&self) -> (i64, bool) {
        let left = self.readings_left.fetch_sub(1, Relaxed) - 1;
        let delay = if left & SLOW.0 == SLOW.1 { DELAY } else { 0 };
        (self.monotonic.fetch_add(READING + delay, Relaxed), left < 0)
    }
}

/// Starts the programs of one machine. It stays on its thread, because only that thread can control them.
#[derive(Debug)]
pub struct Tracer {
    pub(crate) pages: File,
    clock: NonNull<Clock>,
    /// After how many stops the supervisor [visits](crate::visit) a program. With `None`, each call is a stop of ptrace.
    pub visits_after: Option<u32>,
    _pin: Rc<Pin>,
}

#[allow(unsafe_code, reason = "the clock is in memory that other processes share")]
impl Tracer {
    /// Creates the shared pages, and pins the current thread to a core.
    ///
    /// # Errors
    /// If Linux has no memory or descriptor for them.
    pub fn new() -> Result<Tracer, Error> {
        const WHAT: &str = "create shared memory";
        let failed = |errno| Error::Other(WHAT, errno);
        let pages = memory_file(c"stormglass-clock").map_err(failed)?;
        pages
            .set_len(2 * PAGE)
            .and_then(|()| pages.write_all_at(&vdso::page(), 0))
            .map_err(Error::io(WHAT))?;
        let len = NonZeroUsize::new(PAGE as usize).expect("a page is not empty");
        let access = ProtFlags::PROT_READ | ProtFlags::PROT_WRITE;
        // SAFETY: Linux chooses the address, so the mapping replaces nothing.
        let clock = unsafe { mmap(None, len, access, MapFlags::MAP_SHARED, &pages, PAGE as i64) };
        Ok(Tracer {
            clock: clock.map_err(failed)?.cast(),
            pages,
            visits_after: None,
            _pin: Pin::this_thread(),
        })
    }

    /// The clock of the programs.
    #[must_use]
    pub fn clock(&self) -> &Clock {
        // SAFETY: the page is aligned and mapped until `drop`. All fields are atomic, and every value of them is valid.
        unsafe { self.clock.as_ref() }
    }

    /// Copies an argument of a real call to the shared page, and returns its address in programs.
    pub(crate) fn argument(&self, bytes: &[u8]) -> u64 {
        assert!(SCRATCH + bytes.len() as u64 <= DATA + PAGE, "an argument fits into the page");
        // SAFETY: the bytes fit into the page, after the clock. No program of this tracer runs now.
        unsafe {
            self.clock
                .cast::<u8>()
                .add((SCRATCH - DATA) as usize)
                .as_ptr()
                .copy_from(bytes.as_ptr(), bytes.len())
        };
        SCRATCH
    }
}

#[allow(unsafe_code, reason = "the mapping has no safe owner")]
impl Drop for Tracer {
    fn drop(&mut self) {
        // SAFETY: `new` has mapped this page, and no reference to it outlives `self`.
        _ = unsafe { munmap(self.clock.cast(), PAGE as usize) };
    }
}

/// Creates a file in memory. The C library has a function for this only since glibc 2.27.
///
/// # Errors
/// If Linux has no memory or descriptor for it.
#[doc(hidden)]
#[allow(unsafe_code, reason = "it makes the system call itself")]
pub fn memory_file(name: &CStr) -> Result<File, Errno> {
    // SAFETY: the name is a C string, and nothing else owns the new descriptor.
    unsafe {
        let descriptor =
            Errno::result(libc::syscall(libc::SYS_memfd_create, name.as_ptr(), libc::MFD_CLOEXEC))?;
        Ok(File::from_raw_fd(descriptor as RawFd))
    }
}

/// A file in memory of this length, with data that programs can map and change.
pub(crate) fn data_file(len: u64) -> Result<File, Error> {
    const WHAT: &str = "create shared memory";
    let file = memory_file(c"stormglass-file").map_err(|errno| Error::Other(WHAT, errno))?;
    file.set_len(len).map_err(Error::io(WHAT)).map(|()| file)
}
