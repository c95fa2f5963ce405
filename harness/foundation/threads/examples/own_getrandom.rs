//! A program that defines `getrandom` itself keeps it, and the other functions are still replaced. `just linking-test` links it in several ways.

use std::time::{Duration, UNIX_EPOCH};

use stormglass_core::prelude::*;
use stormglass_threads::outside::{CONFINES, Machine, Real, confine};

struct Stopped;

impl Machine for Stopped {
    fn allows(&self, _: Real) -> bool {
        false
    }

    fn address(&self) -> Option<Address> {
        None
    }

    fn clocks(&self) -> (Time, Time) {
        (Time::ZERO, Time::from_nanos(7))
    }
}

static CALLED: std::sync::Once = std::sync::Once::new();

#[allow(unsafe_code, reason = "this replaces a function of the C library")]
#[unsafe(no_mangle)]
unsafe extern "C" fn getrandom(buffer: *mut u8, len: usize, _flags: u32) -> isize {
    CALLED.call_once(|| ());
    // SAFETY: the buffer has `len` bytes.
    unsafe { buffer.write_bytes(1, len) };
    len.cast_signed()
}

fn main() {
    let ((_, now), _) = confine(&Stopped, || (std::hash::RandomState::new(), UNIX_EPOCH.elapsed()));
    assert_eq!(now.ok() == Some(Duration::from_nanos(7)), CONFINES);
    assert!(CALLED.is_completed());
}
