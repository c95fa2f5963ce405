//! A pool of threads that run forks. Each thread has its own worker, so simulations are never sent between threads. The
//! results and the counted work do not depend on the number of threads.

use std::cell::Cell;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};

use stormglass_core::numbered::sort_by_key;

use crate::trying::pool::{Hired, Pool, with_pool};

/// Runs the forks of one thread.
pub(crate) trait Worker<Request> {
    /// Prepares for the forks of a request.
    fn begin(&mut self, request: &Request);

    /// Runs the fork with this salt.
    fn run(&mut self, request: &Request, salt: u64) -> Fork;
}

/// The result of one fork.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Fork {
    /// Whether the run passed.
    pub(crate) passes: bool,
    /// The cost in simulated events.
    pub(crate) work: u64,
}

/// Threads that wait for requests.
pub(crate) struct ForkPool<'p, Request> {
    threads: &'p Pool<Arc<Batch<Request>>, Vec<(u64, Fork)>>,
    /// How much work may still be done.
    budget: Cell<u64>,
}

/// A request that the threads are working on.
struct Batch<Request> {
    request: Request,
    /// The last salt to run.
    last: u64,
    /// Stop after this many forks have passed …
    max_passes: u64,
    /// … or when this much work is done.
    budget: u64,
    next: AtomicU64,
    passed: AtomicU64,
    work: AtomicU64,
}

/// Starts `jobs` threads, each with its own worker, and calls `main` with the pool. The pool stops when `work` is
/// spent.
pub(crate) fn with_fork_pool<Request: Send + Sync + 'static, W: Worker<Request>, R>(
    jobs: usize,
    work: u64,
    stop: &AtomicBool,
    worker: &(dyn Fn() -> W + Sync),
    main: impl FnOnce(&ForkPool<'_, Request>) -> R,
) -> R {
    let hire = || -> Hired<'_, Arc<Batch<Request>>, _> {
        let mut worker = worker();
        Box::new(move |batch| batch.work(&mut worker, stop))
    };
    with_pool(jobs.max(1), &hire, |threads| main(&ForkPool { threads, budget: Cell::new(work) }))
}

impl<Request> Batch<Request> {
    /// Runs forks until the result is known, and returns those that this thread ran.
    fn work(&self, worker: &mut impl Worker<Request>, stop: &AtomicBool) -> Vec<(u64, Fork)> {
        let mut forks = Vec::new();
        while self.passed.load(Ordering::Relaxed) < self.max_passes
            && self.work.load(Ordering::Relaxed) < self.budget
            && !stop.load(Ordering::Relaxed)
        {
            let salt = self.next.fetch_add(1, Ordering::Relaxed);
            if salt > self.last {
                break;
            }
            if forks.is_empty() {
                worker.begin(&self.request);
            }
            let fork = worker.run(&self.request, salt);
            self.passed.fetch_add(u64::from(fork.passes), Ordering::Relaxed);
            self.work.fetch_add(fork.work, Ordering::Relaxed);
            forks.push((salt, fork));
        }
        forks
    }
}

impl<Request: Send + Sync + 'static> ForkPool<'_, Request> {
    /// Counts how many forks with the salts `from + 1` to `last` pass, up to `max_passes`. Returns `None` if the
    /// remaining work is not sufficient.
    pub(crate) fn count_passes(
        &self,
        request: Request,
        from: u64,
        last: u64,
        max_passes: u64,
    ) -> Option<u64> {
        let batch = Arc::new(Batch {
            request,
            last,
            max_passes,
            budget: self.budget.get(),
            next: AtomicU64::new(from + 1),
            passed: AtomicU64::new(0),
            work: AtomicU64::new(0),
        });
        let mut forks = Vec::from_iter(self.threads.start(std::iter::repeat(batch)).flatten());
        // Salts are assigned in order, so none is missing. Forks are counted in this order, as if one thread had run
        // them. Forks that ran in parallel beyond the result are ignored.
        sort_by_key(&mut forks, |(salt, _)| *salt);
        let mut forks = forks.into_iter().map(|(_, fork)| fork);
        let mut passed = 0;
        for _ in from..last {
            if passed == max_passes {
                break;
            }
            let fork = forks.next().filter(|_| self.budget.get() > 0)?;
            passed += u64::from(fork.passes);
            self.budget.set(self.budget.get().saturating_sub(fork.work));
        }
        Some(passed)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// One in this many forks passes, and the cost of a fork is its salt.
    struct PassEvery(u64);

    impl Worker<u64> for PassEvery {
        fn begin(&mut self, request: &u64) {
            self.0 = *request;
        }
        fn run(&mut self, _request: &u64, salt: u64) -> Fork {
            Fork { passes: salt.is_multiple_of(self.0), work: salt }
        }
    }

    static NEVER_STOPPED: AtomicBool = AtomicBool::new(false);

    /// The count does not depend on the number of threads or on earlier requests.
    #[test]
    fn the_count_does_not_depend_on_the_number_of_threads() {
        for jobs in [1, 4] {
            with_fork_pool(jobs, u64::MAX, &NEVER_STOPPED, &|| PassEvery(0), |pool| {
                assert_eq!(pool.count_passes(3, 0, 100, u64::MAX), Some(33));
                assert_eq!(pool.count_passes(5, 50, 100, u64::MAX), Some(10));
                assert_eq!(pool.count_passes(1, 0, 100, 7), Some(7));
            });
        }
    }

    /// The work ends at the same fork for any number of threads. A result that was known before stays valid.
    #[test]
    fn work_ends_at_the_same_fork_for_any_number_of_threads() {
        for jobs in [1, 2, 4, 7] {
            // 1 + … + 7 = 28, and 1 + … + 10 = 55.
            with_fork_pool(jobs, 28 + 55, &NEVER_STOPPED, &|| PassEvery(0), |pool| {
                assert_eq!(pool.count_passes(1, 0, 64, 7), Some(7));
                assert_eq!(pool.count_passes(2, 0, 10, u64::MAX), Some(5));
                assert_eq!(pool.count_passes(1, 0, 1, 1), None);
            });
            with_fork_pool(jobs, 54, &NEVER_STOPPED, &|| PassEvery(0), |pool| {
                assert_eq!(pool.count_passes(1, 0, 11, u64::MAX), None);
                assert_eq!(pool.count_passes(1, 0, 1, 1), None);
            });
        }
    }

    /// A stopped pool returns no results.
    #[test]
    fn a_stopped_pool_returns_nothing() {
        let stop = AtomicBool::new(true);
        with_fork_pool(2, u64::MAX, &stop, &|| PassEvery(0), |pool| {
            assert_eq!(pool.count_passes(1, 0, 64, 7), None);
        });
    }
}
