//! Lets a watchdog find blocking code that spins or is deadlocked.
//!
//! Such code cannot be interrupted. But a run is deterministic: a second run can stop just before the same resumption of blocking code.

use std::cell::Cell;
use std::sync::Arc;
use std::sync::atomic::Ordering::Relaxed;
use std::sync::atomic::{AtomicBool, AtomicU64};

thread_local! {
    static PROGRESS: Arc<Progress> = Arc::default();
    static CALLS: Cell<u64> = const { Cell::new(0) };
    static PANIC_AT: Cell<Option<u64>> = const { Cell::new(None) };
}

/// How often one thread has resumed blocking code.
#[derive(Debug, Default)]
pub struct Progress {
    resumptions: AtomicU64,
    running: AtomicBool,
}

impl Progress {
    /// Counts from zero on this thread.
    #[must_use]
    pub fn start() -> Arc<Progress> {
        let progress = PROGRESS.with(Arc::clone);
        progress.resumptions.store(0, Relaxed);
        progress
    }

    /// The number of the resumption that is running now.
    #[must_use]
    pub fn running(&self) -> Option<u64> {
        self.running.load(Relaxed).then(|| self.resumptions.load(Relaxed))
    }

    /// How often blocking code on this thread has used a file or waited. The minimizer counts this as work.
    #[must_use]
    pub fn calls() -> u64 {
        CALLS.get()
    }

    pub(super) fn count_call() {
        CALLS.set(CALLS.get() + 1);
    }

    /// Makes this thread panic instead of that resumption. Then it counts from zero again, for the next run.
    pub fn panic_at(resumption: u64) {
        PANIC_AT.set(Some(resumption));
    }

    /// Whether this thread is unwinding from that panic.
    pub(super) fn is_interrupted() -> bool {
        PANIC_AT.get().is_some() && std::thread::panicking()
    }

    pub(super) fn count<T>(resume: impl FnOnce() -> T) -> T {
        PROGRESS.with(|progress| {
            if PANIC_AT.get() == Some(progress.resumptions.fetch_add(1, Relaxed) + 1) {
                progress.resumptions.store(0, Relaxed);
                panic!("the watchdog stops the run here");
            }
            progress.running.store(true, Relaxed);
            let result = resume();
            progress.running.store(false, Relaxed);
            result
        })
    }
}
