//! The random numbers of the operating system, drawn from a seed.
//!
//! `HashMap` and `thread_rng` ask the operating system once per thread, and keep their state in the thread. So a seed decides them only on
//! a *fresh* thread: one that has never asked.

use std::cell::Cell;
use std::panic::resume_unwind;
use std::sync::atomic::AtomicBool;
use std::sync::atomic::Ordering::Relaxed;
use std::thread;

use stormglass_core::random::{CausalId, Draws, Purpose, Seed};
use stormglass_core::real::Real;

use super::scope::{allow, is_allowed_here, replace};

/// That of a main thread on Linux.
const STACK_SIZE: usize = 8 << 20;

/// Requests of up to this many bytes are counted by their length. The seed of one generator then does not depend on whether another
/// one has asked before, which changes while a plan is minimized.
const LONGEST: usize = 64;

static HAS_DRAWN: AtomicBool = AtomicBool::new(false);

thread_local! {
    static SEED: Cell<Option<Seed>> = const { Cell::new(None) };
    static IS_FRESH: Cell<bool> = const { Cell::new(true) };
    static REQUESTS: [Cell<u64>; LONGEST + 1] = const { [const { Cell::new(0) }; LONGEST + 1] };
}

/// Runs `work` with the random numbers of this seed, or with real ones. A run may call this many times, but must begin on a
/// [fresh thread](on_fresh_thread).
pub fn seeded<T>(seed: Option<Seed>, work: impl FnOnce() -> T) -> T {
    let _outer = replace(&SEED, seed);
    work()
}

/// Whether this thread has never asked the operating system for random numbers.
#[must_use]
pub fn is_fresh_thread() -> bool {
    IS_FRESH.get()
}

/// Whether any run in this process has asked for random numbers. If not, the runs so far can be copied, and repeated on any thread.
#[must_use]
pub fn has_drawn_from_a_seed() -> bool {
    HAS_DRAWN.load(Relaxed)
}

/// Runs `work` on this thread if it [is fresh](is_fresh_thread), and otherwise on a new one.
///
/// # Panics
/// If `work` panics.
pub fn on_fresh_thread<T: Send>(work: impl FnOnce() -> T + Send) -> T {
    let (mut work, mut done) = (Some(work), None);
    run_on_fresh_thread(&mut || done = work.take().map(|work| work()));
    done.expect("the work has returned")
}

fn run_on_fresh_thread(work: &mut (dyn FnMut() + Send)) {
    if is_fresh_thread() {
        return work();
    }
    thread::scope(|scope| {
        let thread = allow(Real::Threads, || thread_builder().spawn_scoped(scope, work));
        thread
            .expect("the system can start another thread")
            .join()
            .unwrap_or_else(|panic| resume_unwind(panic));
    });
}

/// Builds a thread that runs nodes in place of the current one.
pub fn thread_builder() -> thread::Builder {
    let name = thread::current().name().unwrap_or("stormglass").to_owned();
    thread::Builder::new().name(name).stack_size(STACK_SIZE)
}

/// Whether the running code gets the numbers of a seed.
pub(crate) fn is_seeded() -> bool {
    seed().is_some()
}

fn seed() -> Option<Seed> {
    SEED.get().filter(|_| !is_allowed_here(Real::Randomness))
}

/// The generator for a request of this many bytes; `None` if they are real.
pub(crate) fn request(len: usize) -> Option<Draws> {
    IS_FRESH.set(false);
    let seed = seed()?;
    HAS_DRAWN.store(true, Relaxed);
    let len = len.min(LONGEST);
    let number = REQUESTS.with(|requests| requests[len].replace(requests[len].get() + 1));
    Some(Draws::new(CausalId::root(seed, Purpose::Node).child(len as u64).child(number), Purpose::Node))
}
