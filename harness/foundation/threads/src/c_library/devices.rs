//! Reads of `/dev/urandom` and `/dev/random`, which get the same seeded bytes as `getrandom`.
//!
//! The devices are really opened, and each read asks what its descriptor is. So a descriptor may outlive a run, or come from outside of it.

use std::ffi::CStr;
use std::mem::zeroed;
use std::ptr::null_mut;
use std::sync::atomic::AtomicBool;
use std::sync::atomic::Ordering::Relaxed;

use libc::{FILE, c_char, c_int, c_void, iovec};

use super::rules::random;
use crate::outside::randomness::is_seeded;

/// Until this is set, a read outside of a run costs no further system call.
static WAS_OPENED: AtomicBool = AtomicBool::new(false);

/// Whether the path is that of a random device. If so, reads are watched from now on.
pub(super) fn opens(path: &CStr) -> bool {
    let is_device = [c"/dev/urandom", c"/dev/random"].contains(&path);
    if is_device {
        WAS_OPENED.store(true, Relaxed);
    }
    is_device
}

pub(super) unsafe fn read(file: c_int, buffer: *mut u8, len: usize) -> Option<usize> {
    // SAFETY: the buffer has `len` bytes.
    is_device(file).then(|| unsafe { random(buffer, len) })?
}

pub(super) unsafe fn read_parts(file: c_int, parts: *const iovec, count: c_int) -> Option<usize> {
    if count <= 0 || !is_device(file) {
        return None;
    }
    // SAFETY: there are `count` parts, and each has `iov_len` bytes.
    unsafe {
        let parts = std::slice::from_raw_parts(parts, count as usize).iter().filter(|part| part.iov_len > 0);
        parts.map(|part| random(part.iov_base.cast(), part.iov_len)).sum()
    }
}

/// A stream of the C library does not call the replaced `read`, so a run gets one that calls `getrandom`. It has no buffer, which would
/// carry bytes into the next run.
pub(super) unsafe fn stream(mode: *const c_char) -> Option<usize> {
    #[repr(C)]
    struct Functions {
        read: unsafe extern "C" fn(*mut c_void, *mut u8, usize) -> isize,
        write_seek_close: [*mut c_void; 3],
    }

    unsafe extern "C" {
        fn fopencookie(cookie: *mut c_void, mode: *const c_char, functions: Functions) -> *mut FILE;
    }

    unsafe extern "C" fn read(_: *mut c_void, buffer: *mut u8, len: usize) -> isize {
        // SAFETY: the buffer has `len` bytes.
        unsafe { super::getrandom(buffer, len, 0) }
    }

    // SAFETY: the mode is a C string, and the C library accepts null for the other functions.
    is_seeded().then(|| unsafe {
        let stream = fopencookie(null_mut(), mode, Functions { read, write_seek_close: [null_mut(); 3] });
        if !stream.is_null() {
            libc::setbuf(stream, null_mut());
        }
        stream as usize
    })
}

/// A read outside of a run counts too: it may have seeded a generator of the thread, which is then no longer fresh.
fn is_device(file: c_int) -> bool {
    if !is_seeded() && !WAS_OPENED.load(Relaxed) {
        return false;
    }
    // SAFETY: zeros are a valid status, and they stay if the call fails.
    let status = unsafe {
        let mut status: libc::stat = zeroed();
        libc::fstat(file, &raw mut status);
        status
    };
    // Linux gives these numbers to `random` and `urandom`.
    status.st_mode & libc::S_IFMT == libc::S_IFCHR
        && [libc::makedev(1, 8), libc::makedev(1, 9)].contains(&status.st_rdev)
}
