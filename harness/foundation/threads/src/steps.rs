//! Counts the steps of a thread, so that another thread can tell a long run from a step that never ends.

use std::sync::Arc;
use std::sync::atomic::AtomicU64;
use std::sync::atomic::Ordering::Relaxed;

thread_local! {
    static COUNTER: StepCounter = StepCounter(Arc::default());
}

/// How many steps one thread has finished. Clones share the number.
#[derive(Clone, Debug)]
pub struct StepCounter(Arc<AtomicU64>);

impl StepCounter {
    /// The counter of the current thread.
    #[must_use]
    pub fn of_this_thread() -> StepCounter {
        COUNTER.with(StepCounter::clone)
    }

    /// Counts a step. Only the counter's own thread may call this.
    #[inline(always)]
    pub fn increment(&self) {
        self.0.store(self.get().wrapping_add(1), Relaxed);
    }

    /// The number of steps so far.
    #[inline(always)]
    #[must_use]
    pub fn get(&self) -> u64 {
        self.0.load(Relaxed)
    }
}
