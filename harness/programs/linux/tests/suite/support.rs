//! Compiles probes, and runs them on machines in virtual time.

mod probe;
mod syncs;
mod world;

use std::sync::LazyLock;

pub(crate) use probe::Probe;
pub(crate) use world::{CLIENT, SERVER, Weather, World};

/// The programs of the tests that do not compare with Linux.
pub(crate) static HOSTS: LazyLock<Probe> = LazyLock::new(|| Probe::compile("hosts", &[]));

/// Does the work on a thread that can visit programs.
pub(crate) fn on_visitor<T: Send + 'static>(work: impl FnOnce() -> T + Send + 'static) -> T {
    stormglass_linux::visit::share_heap();
    let thread = stormglass_linux::visit::spawn(std::thread::Builder::new(), work).unwrap();
    thread.join().unwrap_or_else(|panic| std::panic::resume_unwind(panic))
}

/// The number of random sequences that a test runs. `PROBE_SEEDS` replaces it.
pub(crate) fn seeds(default: u64) -> u64 {
    std::env::var("PROBE_SEEDS").map_or(default, |count| count.parse().unwrap())
}
