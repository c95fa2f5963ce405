//! Replaces functions of the C library: the linker prefers a function of the program to that of a shared library.
//!
//! Each replacement asks a rule for its result, and calls the original if the rule has none. All but `pthread_create` are weak symbols,
//! so a program that replaces one of them itself still links. `c_library/weak.rs` defines them.

mod devices;
mod rules;

use std::ptr::null_mut;
use std::sync::atomic::AtomicPtr;
use std::sync::atomic::Ordering::Relaxed;

use libc::{RTLD_NEXT, c_char, c_int, c_long, c_uint, c_void, iovec, sockaddr, time_t, timespec};

#[link(name = "stormglass_weak", kind = "static", modifiers = "+whole-archive")]
unsafe extern "C" {}

/// A pointer that no rule looks at.
type Opaque = *mut c_void;
type Text = *const c_char;

/// Calls the function of the C library, with the arguments that its replacement got.
macro_rules! original {
    ($name:ident($($argument:ident: $type:ty),*) -> $result:ty) => {{
        // Not a lock, which would call replaced functions.
        static FOUND: AtomicPtr<c_void> = AtomicPtr::new(null_mut());
        if FOUND.load(Relaxed).is_null() {
            FOUND.store(find(RTLD_NEXT, concat!(stringify!($name), "\0").as_ptr().cast()), Relaxed);
        }
        let found = std::mem::transmute::<Opaque, Option<unsafe extern "C-unwind" fn($($type),*) -> $result>>(FOUND.load(Relaxed));
        found.map_or_else(|| missing() as $result, |found| found($($argument),*))
    }};
}

/// The result of a function that the C library lacks, such as `getrandom` before glibc 2.25. Callers then take another way.
fn missing() -> isize {
    // SAFETY: each thread has this variable.
    unsafe { *libc::__errno_location() = libc::ENOSYS };
    -1
}

/// Both processors pass the variable arguments of `open` and `syscall` like fixed ones.
macro_rules! replace {
    ($($name:ident($($argument:ident: $type:ty),*) -> $result:ty = $rule:expr;)*) => {$(
        // The weak symbol jumps to this name. Cancelling a thread unwinds.
        #[unsafe(export_name = concat!("stormglass_", stringify!($name)))]
        unsafe extern "C-unwind" fn $name($($argument: $type),*) -> $result {
            // SAFETY: this has the signature of the original, and the caller keeps its contract.
            unsafe { $rule.map_or_else(|| original!($name($($argument: $type),*) -> $result), |result| result as $result) }
        }
    )*};
}

include!("c_library/replaced.rs");

// SAFETY: this has the signature and the contract of the original, which can also fail with EPERM.
#[unsafe(no_mangle)]
unsafe extern "C" fn pthread_create(
    thread: Opaque,
    attributes: Opaque,
    start: Opaque,
    argument: Opaque,
) -> c_int {
    // SAFETY: the arguments are those of the caller.
    rules::thread().unwrap_or_else(|| unsafe {
        original!(
            pthread_create(thread: Opaque, attributes: Opaque, start: Opaque, argument: Opaque) -> c_int
        )
    })
}

cfg_select! {
    all(madsim, any(target_arch = "x86_64", target_arch = "aarch64")) => {
        /// madsim replaces these functions too. Outside of its own simulations, it looks up the originals here, and gets ours.
        #[unsafe(export_name = "stormglass_dlsym")]
        unsafe extern "C" fn dlsym(library: Opaque, name: Text) -> Opaque {
            // SAFETY: the caller passes a C string.
            unsafe {
                match std::ffi::CStr::from_ptr(name).to_bytes() {
                    b"getrandom" if library == RTLD_NEXT => getrandom as Opaque,
                    b"clock_gettime" if library == RTLD_NEXT => clock_gettime as Opaque,
                    _ => find(library, name),
                }
            }
        }

        /// The `dlsym` of the C library.
        unsafe fn find(library: Opaque, name: Text) -> Opaque {
            let version = if cfg!(target_arch = "x86_64") { c"GLIBC_2.2.5" } else { c"GLIBC_2.17" };
            // SAFETY: this is the signature of `dlsym`, and the arguments are those of the caller.
            unsafe {
                let found = libc::dlvsym(RTLD_NEXT, c"dlsym".as_ptr(), version.as_ptr());
                let found = std::mem::transmute::<Opaque, Option<unsafe extern "C" fn(Opaque, Text) -> Opaque>>(found);
                found.expect("the C library has dlsym")(library, name)
            }
        }
    }
    _ => {
        use libc::dlsym as find;
    }
}
