//! Replaces `pthread_create`: the linker prefers a function of the program to that of a shared library.

use std::sync::LazyLock;

use libc::{EPERM, RTLD_NEXT, c_int, c_void, dlsym, pthread_attr_t, pthread_t};

use crate::{STATE, State};

type Start = extern "C" fn(*mut c_void) -> *mut c_void;
type Create = unsafe extern "C" fn(*mut pthread_t, *const pthread_attr_t, Start, *mut c_void) -> c_int;

static ORIGINAL: LazyLock<Create> = LazyLock::new(|| {
    // SAFETY: the name is a C string. The result is null or the function with the signature that POSIX gives it.
    let found = unsafe {
        std::mem::transmute::<*mut c_void, Option<Create>>(dlsym(RTLD_NEXT, c"pthread_create".as_ptr()))
    };
    found.expect("the C library has pthread_create")
});

// SAFETY: this has the signature and the contract of the original, which can also fail with EPERM.
#[unsafe(no_mangle)]
unsafe extern "C" fn pthread_create(
    thread: *mut pthread_t,
    attributes: *const pthread_attr_t,
    start: Start,
    argument: *mut c_void,
) -> c_int {
    if STATE.get() != State::Allowed {
        STATE.set(State::Refused);
        return EPERM;
    }
    // SAFETY: the arguments are those of the caller.
    unsafe { ORIGINAL(thread, attributes, start, argument) }
}
