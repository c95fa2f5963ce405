//! The workers of a sweep, and the order of their results.

use std::ops::Range;
use std::panic::resume_unwind;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::mpsc::{self, RecvTimeoutError};
use std::thread::{self, JoinHandle};
use std::time::Duration;

use stormglass_core::sorted::SortedMap;
use stormglass_plan::problem::Problem;

use super::dealer::Dealer;
use crate::names::WORKER;
use crate::prepare::Case;
use crate::run::boots;
use crate::threads::{Sender, channel};

/// What the workers of a sweep do.
pub(crate) struct Work<T> {
    /// The numbers that `run` gets.
    pub(crate) numbers: Range<u64>,
    pub(crate) jobs: usize,
    /// Whether a worker stays with one group of numbers, because it has their boot.
    pub(crate) is_grouped: bool,
    /// From this number on, the sweep is likely to end after any run.
    pub(crate) needed_until: u64,
    pub(crate) run: Box<Run<T>>,
    pub(crate) has_failed: fn(&T) -> bool,
}

type Run<T> = dyn Fn(&Case, u64) -> Result<T, Problem> + Send + Sync;

/// A sweep that has begun. Dropping it ends the sweep, and waits for the runs in progress.
pub struct Running<T> {
    results: mpsc::Receiver<Finished<T>>,
    /// The results that wait for earlier ones.
    early: SortedMap<u64, Result<T, Problem>>,
    wanted: u64,
    /// That of the last result. Its worker waits until it is dropped.
    receipt: Option<Sender<()>>,
    /// Whether no further run begins, and whether the results of those in progress are dropped.
    is_over: Arc<AtomicBool>,
    drops_results: bool,
    workers: Vec<JoinHandle<()>>,
}

type Finished<T> = (u64, Result<T, Problem>, Option<Sender<()>>);

/// What a look at a sweep has shown.
pub enum Step<T> {
    /// The next result.
    Ready(T),
    /// It has not come yet.
    Waiting,
    /// All workers have ended.
    Done,
}

impl<T: Send + 'static> Work<T> {
    /// The boots stay with the case.
    pub(crate) fn start(self, case: &Case) -> Running<T> {
        let (wanted, jobs, is_over) = (self.numbers.start, self.jobs.max(1), Arc::<AtomicBool>::default());
        // The channel is bounded: workers that are far ahead of a slow seed wait, so that results do not pile up.
        let (sender, results) = mpsc::sync_channel(jobs * 256);
        let shared = Arc::new((Dealer::new(self.numbers.clone(), self.is_grouped), self, case.clone()));
        let start = |_| {
            let (sender, shared, is_over) = (sender.clone(), shared.clone(), is_over.clone());
            let work = move || {
                let (dealer, work, case) = &*shared;
                let _boots = case.setup.residents.is_none().then(boots::Scope::sharing);
                case.on_own_thread(|| work.take_turns(case, dealer, &sender, &is_over));
            };
            thread::Builder::new()
                .name(WORKER.to_owned())
                .spawn(work)
                .expect("the system can start one thread per core")
        };
        let workers = (0..jobs).map(start).collect();
        Running {
            results,
            early: SortedMap::new(),
            wanted,
            receipt: None,
            is_over,
            drops_results: false,
            workers,
        }
    }

    fn take_turns(
        &self,
        case: &Case,
        dealer: &Dealer,
        sender: &mpsc::SyncSender<Finished<T>>,
        is_over: &AtomicBool,
    ) {
        let (mut last, mut has_failed) = (None, false);
        while (last.is_none() || !is_over.load(Ordering::Relaxed))
            && let Some(number) = dealer.next(last)
        {
            last = Some(number);
            let result = (self.run)(case, number);
            // Many sweeps end at their first failure, and would have to wait for the next seed. So it begins only when the
            // receipt of this failure is dropped.
            let fails = result.as_ref().is_ok_and(self.has_failed);
            let may_end = fails && !has_failed || number.saturating_add(1) >= self.needed_until;
            let (receipt, handled) = may_end.then(channel::<()>).unzip();
            has_failed |= fails;
            if sender.send((number, result, receipt)).is_err() {
                break;
            }
            handled.into_iter().flatten().for_each(drop);
        }
    }
}

impl<T> Running<T> {
    /// Waits at most about this long for the next result. After [`Running::end`], it only waits for the workers.
    ///
    /// # Errors
    /// If no plan can be drawn for the next seed.
    pub fn step(&mut self, within: Duration) -> Result<Step<T>, Problem> {
        loop {
            if !self.drops_results
                && let Some(result) = self.early.remove(&self.wanted)
            {
                self.wanted += 1;
                return result.map(Step::Ready);
            }
            self.receipt = None;
            match self.results.recv_timeout(within) {
                Ok((number, result, receipt)) => {
                    self.early.insert(number, result);
                    self.receipt = receipt;
                }
                Err(RecvTimeoutError::Timeout) => return Ok(Step::Waiting),
                Err(RecvTimeoutError::Disconnected) => {
                    self.workers
                        .drain(..)
                        .for_each(|it| it.join().unwrap_or_else(|panic| resume_unwind(panic)));
                    // Some earlier runs may never have begun.
                    match self.early.keys().next().filter(|_| !self.drops_results) {
                        Some(&number) => self.wanted = number,
                        None => return Ok(Step::Done),
                    }
                }
            }
        }
    }

    /// Begins no further run. The results of those in progress still come.
    pub fn finish(&self) {
        self.is_over.store(true, Ordering::Relaxed);
    }

    /// Begins no further run, and drops the results of those in progress.
    pub fn end(&mut self) {
        self.finish();
        self.drops_results = true;
    }

    /// Ends it without waiting, because a run cannot be interrupted.
    pub fn abandon(mut self) {
        self.workers.clear();
    }
}

impl<T> Drop for Running<T> {
    fn drop(&mut self) {
        self.end();
        while !self.workers.is_empty() && !thread::panicking() {
            drop(self.step(Duration::from_secs(1)));
        }
    }
}
