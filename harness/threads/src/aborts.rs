//! Lets a thread act when it aborts the process: after a panic in a destructor during unwinding, a stack overflow, or a call of `abort`.
//!
//! On Unix, `abort` raises SIGABRT in its own thread, and POSIX lets the process live as long as the signal handler does not return.
//! Elsewhere the process ends at once.

use std::cell::{Cell, RefCell};
use std::rc::Rc;

thread_local! {
    /// Reading this in a signal handler is safe on any thread, because it has no destructor to register.
    static HAS_HANDLER: Cell<bool> = const { Cell::new(false) };
    static HANDLER: RefCell<Option<Rc<dyn Fn()>>> = const { RefCell::new(None) };
}

/// While this value exists, its handler is that of the thread.
#[must_use]
pub struct AbortGuard {
    outer: Option<Rc<dyn Fn()>>,
}

/// Calls `handler` if this thread aborts. If the handler returns, the process ends. Otherwise the other threads continue.
///
/// The thread may have stopped anywhere, with little stack left, unless it is [panicking](std::thread::panicking).
pub fn on_abort(handler: impl Fn() + 'static) -> AbortGuard {
    #[cfg(unix)]
    signal::install();
    let outer = HANDLER.replace(Some(Rc::new(handler)));
    HAS_HANDLER.set(true);
    AbortGuard { outer }
}

impl Drop for AbortGuard {
    fn drop(&mut self) {
        HAS_HANDLER.set(self.outer.is_some());
        HANDLER.set(self.outer.take());
    }
}

#[cfg(unix)]
#[allow(unsafe_code, reason = "the standard library has no signal handlers")]
mod signal {
    use std::sync::OnceLock;
    use std::{mem, ptr};

    use libc::{SA_SIGINFO, SIGABRT, c_int, c_void, getpid, raise, sigaction, siginfo_t};

    use super::{HANDLER, HAS_HANDLER};

    static PREVIOUS: OnceLock<sigaction> = OnceLock::new();

    pub(super) fn install() {
        // SAFETY: zeros are a valid action with an empty mask, and `on_signal` has the signature that SA_SIGINFO requires.
        PREVIOUS.get_or_init(|| unsafe {
            let (mut action, mut previous): (sigaction, sigaction) = (mem::zeroed(), mem::zeroed());
            action.sa_sigaction = on_signal as *const () as usize;
            action.sa_flags = SA_SIGINFO;
            sigaction(SIGABRT, &raw const action, &raw mut previous);
            previous
        });
    }

    extern "C" fn on_signal(_signal: c_int, info: *mut siginfo_t, _context: *mut c_void) {
        // SAFETY: the system passes valid information.
        let is_own = unsafe { (*info).si_pid() == getpid() };
        if is_own
            && HAS_HANDLER.replace(false)
            && let Some(handler) = HANDLER.take()
        {
            handler();
        }
        // SAFETY: both functions may be called in a signal handler, and zeros are the default action.
        unsafe {
            let previous = PREVIOUS.get().copied().unwrap_or(mem::zeroed());
            sigaction(SIGABRT, &raw const previous, ptr::null_mut());
            raise(SIGABRT);
        }
    }
}
