//! The rule for threads alone.

use stormglass_core::real::Real;

use super::scope;

/// What to tell the user about a refused thread.
pub const REFUSED: &str = "a thread was started inside the node, and a seed cannot repeat what threads do: turn off the background \
                           threads of the library, and call their work from the node; if a thread only computes and is joined at once, \
                           start it in `stormglass::threads::allow`";

/// Runs `work`, which cannot start threads. Other threads of the process still can.
pub fn forbid<T>(work: impl FnOnce() -> T) -> T {
    scope::forbid(Real::Threads, work)
}

/// Runs `work`, which may start threads even inside a node, and reads the same real clocks as they do. They must end before `work`
/// returns, and their timing must not change its result. `work` must not wait for the simulation, for example in a sync.
///
/// ```
/// use std::thread;
/// use stormglass_threads::{allow, forbid};
///
/// let checksum = forbid(|| allow(|| thread::spawn(|| 6 * 7).join()));
/// assert_eq!(checksum.unwrap(), 42);
/// ```
pub fn allow<T>(work: impl FnOnce() -> T) -> T {
    scope::allow(Real::Threads, || scope::allow(Real::Clocks, work))
}
