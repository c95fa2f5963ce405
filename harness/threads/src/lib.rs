//! Keeps code under test from starting threads. A seed cannot repeat what a thread does.
//!
//! Engines call [`forbid`] around the code of nodes. If that code starts a thread, it gets an error, and the run fails.
//!
//! This works on Linux with a dynamically linked glibc, where this crate replaces `pthread_create`. Elsewhere threads start as usual.
//! Sanitizers replace the same function, so a build with a sanitizer leaves it alone. If another library replaces it too, build with
//! `RUSTFLAGS="--cfg stormglass_allow_threads"`.
//!
//! The crate also watches the threads that run such code: see [`panics`], [`on_abort`] and [`StepCounter`].

mod aborts;
pub mod panics;
mod steps;

use std::cell::Cell;

pub use aborts::{AbortGuard, on_abort};
pub use steps::StepCounter;

cfg_select! {
    all(target_os = "linux", target_env = "gnu", not(any(target_feature = "crt-static", miri, stormglass_allow_threads))) => {
        #[allow(unsafe_code, reason = "only the C library sees every new thread")]
        mod pthread;
        /// Whether this build notices new threads.
        pub const DETECTS: bool = true;
    }
    _ => {
        /// Whether this build notices new threads.
        pub const DETECTS: bool = false;
    }
}

/// What to tell the user about a refused thread.
pub const REFUSED: &str = "a thread was started inside the node, and a seed cannot repeat what threads do: turn off the background \
                           threads of the library, and call their work from the node; if a thread only computes and is joined at once, \
                           start it in `stormglass::threads::allow`";

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum State {
    Allowed,
    Forbidden,
    /// Forbidden, and some code has tried.
    Refused,
}

thread_local! {
    static STATE: Cell<State> = const { Cell::new(State::Allowed) };
}

/// Runs `work`, which cannot start threads. Other threads of the process still can.
pub fn forbid<T>(work: impl FnOnce() -> T) -> T {
    let _outer = Restore(STATE.replace(State::Forbidden));
    work()
}

/// Runs `work`, which may start threads even inside a node. They must end before `work` returns, and their timing must not change its
/// result. `work` must not wait for the simulation, for example in a sync.
///
/// ```
/// use std::thread;
/// use stormglass_threads::{allow, forbid};
///
/// let checksum = forbid(|| allow(|| thread::spawn(|| 6 * 7).join()));
/// assert_eq!(checksum.unwrap(), 42);
/// ```
pub fn allow<T>(work: impl FnOnce() -> T) -> T {
    let _outer = Restore(STATE.replace(State::Allowed));
    work()
}

/// Whether code has tried to start a thread during the current call of [`forbid`].
#[inline]
#[must_use]
pub fn was_refused() -> bool {
    STATE.get() == State::Refused
}

struct Restore(State);

impl Drop for Restore {
    fn drop(&mut self) {
        STATE.set(self.0);
    }
}
