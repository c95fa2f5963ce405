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

/// Ends the process without running any handler or taking any lock.
#[allow(unsafe_code, reason = "the standard library cannot do this")]
pub fn exit_now(code: i32) -> ! {
    // SAFETY: `_exit` has no preconditions.
    #[cfg(unix)]
    unsafe {
        libc::_exit(code)
    }
    #[cfg(not(unix))]
    std::process::exit(code)
}

/// Calls `handler` if this thread aborts. If the handler returns, the process ends. Otherwise the other threads continue.
///
/// The thread may have stopped anywhere, with little stack left, unless it is [panicking](std::thread::panicking).
pub fn on_abort(handler: impl Fn() + 'static) -> AbortGuard {
    #[cfg(unix)]
    signal::install();
    #[cfg(unix)]
    signal::enlarge_stack();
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

    use libc::{
        SA_SIGINFO, SIGABRT, SS_DISABLE, c_int, c_void, getpid, raise, sigaction, sigaltstack, siginfo_t,
        stack_t,
    };

    use super::{HANDLER, HAS_HANDLER};

    static PREVIOUS: OnceLock<sigaction> = OnceLock::new();

    const STACK_SIZE: usize = 256 << 10;

    /// The stack on which a thread handles an overflow of its own stack.
    struct SignalStack {
        _memory: Vec<u8>,
    }

    thread_local! {
        static STACK: SignalStack = SignalStack::new();
    }

    /// After an overflow, the signals SIGSEGV and SIGABRT both save the registers on the stack for signals. With those of AVX-512, they
    /// fill the stack that the standard library provides.
    pub(super) fn enlarge_stack() {
        _ = STACK.try_with(|_| ());
    }

    impl SignalStack {
        fn new() -> SignalStack {
            let mut memory = Vec::<u8>::with_capacity(STACK_SIZE);
            let stack = stack_t { ss_sp: memory.as_mut_ptr().cast(), ss_flags: 0, ss_size: STACK_SIZE };
            // SAFETY: the memory has this size, and stays allocated until the thread no longer uses it.
            unsafe { sigaltstack(&raw const stack, ptr::null_mut()) };
            SignalStack { _memory: memory }
        }
    }

    impl Drop for SignalStack {
        fn drop(&mut self) {
            let none = stack_t { ss_sp: ptr::null_mut(), ss_flags: SS_DISABLE, ss_size: STACK_SIZE };
            // SAFETY: this only tells the system to use no such stack.
            unsafe { sigaltstack(&raw const none, ptr::null_mut()) };
        }
    }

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
