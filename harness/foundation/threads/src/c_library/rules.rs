//! What the replaced functions do inside a node. Each rule returns the result of the call, or `None` if the C library executes it.
//!
//! The pointers are the arguments of a call, so they are valid as its manual page requires.

use std::ffi::CStr;
use std::mem::{size_of, zeroed};
use std::net::SocketAddr;

use libc::{EPERM, c_char, c_int, c_long, c_uint, sockaddr, sockaddr_in, sockaddr_in6, time_t, timespec};
use stormglass_core::real::Real;

use super::devices;
use crate::outside::randomness;
use crate::outside::scope::{clocks, is_confined, refuse};

/// Writing to these stores nothing.
const SINKS: [&CStr; 4] = [c"/dev/null", c"/dev/stdout", c"/dev/stderr", c"/dev/tty"];

pub(super) unsafe fn random(buffer: *mut u8, len: usize) -> Option<usize> {
    // Libraries ask for no bytes to see whether the function exists.
    let mut draws = (len > 0).then(|| randomness::request(len))??;
    for start in (0..len).step_by(8) {
        // SAFETY: the buffer has `len` bytes.
        unsafe { buffer.add(start).copy_from(draws.next().to_le_bytes().as_ptr(), (len - start).min(8)) };
    }
    Some(len)
}

pub(super) unsafe fn system_call(number: c_long, arguments: [usize; 4]) -> Option<isize> {
    match (number, arguments) {
        // Allocators ask without blocking, on every new thread. Their numbers decide nothing.
        (libc::SYS_getrandom, [buffer, len, flags, _]) if flags as c_uint & libc::GRND_NONBLOCK == 0 => {
            // SAFETY: these are the arguments of `getrandom`.
            unsafe { random(buffer as *mut u8, len) }.map(usize::cast_signed)
        }
        (libc::SYS_read, [file, buffer, len, _]) => {
            // SAFETY: these are the arguments of `read`.
            unsafe { devices::read(file as c_int, buffer as *mut u8, len) }.map(usize::cast_signed)
        }
        // The deadline is in virtual time, so it would never come.
        (libc::SYS_futex, [_, operation, _, 1..=usize::MAX])
            if operation as c_int & libc::FUTEX_CMD_MASK == libc::FUTEX_WAIT_BITSET =>
        {
            refused(Real::Clocks, || "blocks its thread until a timeout".to_owned())?;
            Some(fail(libc::ETIMEDOUT))
        }
        _ => None,
    }
}

pub(super) unsafe fn clock(clock: c_int, result: *mut timespec) -> Option<c_int> {
    let now = match clock {
        libc::CLOCK_REALTIME | libc::CLOCK_REALTIME_COARSE | libc::CLOCK_TAI => clocks()?.1,
        libc::CLOCK_MONOTONIC
        | libc::CLOCK_MONOTONIC_COARSE
        | libc::CLOCK_MONOTONIC_RAW
        | libc::CLOCK_BOOTTIME => clocks()?.0,
        _ => return None,
    };
    // SAFETY: the pointer is valid.
    unsafe { ((*result).tv_sec, (*result).tv_nsec) = (now.as_secs() as _, now.subsec_nanos() as _) };
    Some(0)
}

#[cfg(not(madsim))]
pub(super) unsafe fn time_of_day(result: *mut libc::timeval) -> Option<c_int> {
    let (_, now) = clocks().filter(|_| !result.is_null())?;
    // SAFETY: the pointer is valid.
    unsafe { ((*result).tv_sec, (*result).tv_usec) = (now.as_secs() as _, now.subsec_micros() as _) };
    Some(0)
}

pub(super) unsafe fn seconds(result: *mut time_t) -> Option<time_t> {
    let now = clocks()?.1.as_secs() as time_t;
    if !result.is_null() {
        // SAFETY: the pointer is valid.
        unsafe { result.write(now) };
    }
    Some(now)
}

/// Returns at once. Callers expect no error.
pub(super) fn sleep() -> Option<c_int> {
    refused(Real::Clocks, || "sleeps in real time".to_owned()).map(|_| 0)
}

pub(super) unsafe fn socket(verb: &str, address: *const sockaddr, len: c_uint) -> Option<isize> {
    // SAFETY: the address has `len` bytes.
    refused(Real::Network, || match unsafe { internet_address(address, len as usize) } {
        Some(address) => format!("{verb} the real address {address}"),
        None => format!("{verb} a real socket"),
    })
}

pub(super) unsafe fn look_up(name: *const c_char) -> Option<c_int> {
    // SAFETY: the name is null or a C string.
    refused(Real::Network, || format!("looks up the real host {}", unsafe { quoted(name) }))
        .map(|_| libc::EAI_SYSTEM)
}

pub(super) unsafe fn open(path: *const c_char, flags: c_int) -> Option<isize> {
    // SAFETY: the path is a C string.
    let path = (!path.is_null()).then(|| unsafe { CStr::from_ptr(path) })?;
    if devices::opens(path) {
        return None;
    }
    let writes = flags & (libc::O_WRONLY | libc::O_RDWR | libc::O_CREAT | libc::O_TRUNC) != 0;
    // SAFETY: as above.
    (writes && !SINKS.contains(&path)).then(|| unsafe { change("writes the real file", path.as_ptr()) })?
}

pub(super) unsafe fn open_stream(path: *const c_char, mode: *const c_char) -> Option<usize> {
    // SAFETY: both are C strings.
    unsafe {
        if !path.is_null() && devices::opens(CStr::from_ptr(path)) {
            return devices::stream(mode);
        }
        let writes =
            matches!(CStr::from_ptr(mode).to_bytes(), [b'w' | b'a', ..] | [_, b'+', ..] | [_, _, b'+', ..]);
        open(path, if writes { libc::O_RDWR } else { libc::O_RDONLY }).map(|_| 0)
    }
}

pub(super) unsafe fn change(verb: &str, path: *const c_char) -> Option<isize> {
    // SAFETY: the path is a C string.
    refused(Real::Files, || format!("{verb} {}", unsafe { quoted(path) }))
}

/// For files and sockets that were opened outside of the node. Printing is allowed, wherever it goes.
pub(super) fn write(file: c_int) -> Option<isize> {
    if file <= libc::STDERR_FILENO || !(is_confined(Real::Files) || is_confined(Real::Network)) {
        return None;
    }
    // SAFETY: zeros are a valid status, and they stay if the call fails.
    let mode = unsafe {
        let mut status: libc::stat = zeroed();
        libc::fstat(file, &raw mut status);
        status.st_mode
    };
    match mode & libc::S_IFMT {
        libc::S_IFSOCK => refused(Real::Network, || "sends on a real socket".to_owned()),
        libc::S_IFREG => refused(Real::Files, || {
            format!(
                "writes the real file {:?}",
                std::fs::read_link(format!("/proc/self/fd/{file}")).unwrap_or_default()
            )
        }),
        _ => None,
    }
}

pub(super) fn fork() -> Option<isize> {
    refused(Real::Processes, || "starts a process".to_owned())
}

pub(super) unsafe fn spawn(path: *const c_char) -> Option<c_int> {
    // SAFETY: the path is a C string.
    refused(Real::Processes, || format!("starts the program {}", unsafe { quoted(path) })).map(|_| EPERM)
}

pub(super) fn thread() -> Option<c_int> {
    refused(Real::Threads, || "starts a thread".to_owned()).map(|_| EPERM)
}

/// Fails the call and records it, if the running code must not make it.
fn refused(real: Real, action: impl FnOnce() -> String) -> Option<isize> {
    is_confined(real).then(|| {
        refuse(real, action().into());
        fail(EPERM)
    })
}

fn fail(error: c_int) -> isize {
    // SAFETY: every thread has this location.
    unsafe { *libc::__errno_location() = error };
    -1
}

unsafe fn quoted(text: *const c_char) -> String {
    // SAFETY: the text is null or a C string.
    format!("{:?}", if text.is_null() { c"" } else { unsafe { CStr::from_ptr(text) } }.to_string_lossy())
}

unsafe fn internet_address(address: *const sockaddr, len: usize) -> Option<SocketAddr> {
    if address.is_null() || len < size_of::<sockaddr_in>() {
        return None;
    }
    // SAFETY: the address has `len` bytes, and its family says what they are.
    unsafe {
        let v4 = address.cast::<sockaddr_in>().read_unaligned();
        match c_int::from(v4.sin_family) {
            libc::AF_INET => Some((v4.sin_addr.s_addr.to_ne_bytes(), u16::from_be(v4.sin_port)).into()),
            libc::AF_INET6 if len >= size_of::<sockaddr_in6>() => {
                let v6 = address.cast::<sockaddr_in6>().read_unaligned();
                Some((v6.sin6_addr.s6_addr, u16::from_be(v6.sin6_port)).into())
            }
            _ => None,
        }
    }
}
