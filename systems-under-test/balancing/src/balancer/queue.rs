//! The workers and the queue of a server, with deadlines and load shedding.
//!
//! A new job is shed if the queue is full, or if its oldest job has waited for longer than `shed-after`. The second
//! rule needs no knowledge of how fast the server is. A job whose balancer has stopped waiting is dropped.

use std::collections::VecDeque;

use stormglass_core::sorted::SortedMap;
use stormglass_core::time::{Duration, Time};

use super::bugs::BalancingBug;

use super::settings::Deadlines;
use super::system::Balancing;

/// The jobs of the type `T` that a server has accepted. The caller executes them.
#[derive(Clone, Debug)]
pub struct Queue<T> {
    system: Balancing,
    /// The job of each busy worker.
    busy: SortedMap<u32, T>,
    pub(super) queued: VecDeque<Queued<T>>,
    /// How long the job that last left the queue had waited. Only the bug `shedding-sticky` uses it.
    last_wait: Duration,
    /// Only a monitor reads it.
    pub(super) last_dropped: Option<Dropped>,
}

/// What has happened to a new job.
#[must_use]
#[derive(Debug)]
pub enum Admission<T> {
    /// This worker has it.
    Started(u32),
    /// It waits for a worker.
    Queued,
    /// The server is overloaded and refuses it.
    Shed(T),
}

/// A job that waits for a worker.
#[derive(Clone, Debug)]
pub(super) struct Queued<T> {
    pub(super) job: T,
    pub(super) arrived: Time,
    patience: Duration,
}

impl<T> Queue<T> {
    /// Creates an empty queue.
    #[must_use]
    pub fn new(system: Balancing) -> Queue<T> {
        Queue {
            system,
            busy: SortedMap::new(),
            queued: VecDeque::new(),
            last_wait: Duration::ZERO,
            last_dropped: None,
        }
    }

    /// The number of jobs in service and in the queue.
    #[must_use]
    pub fn waiting(&self) -> usize {
        self.busy.len() + self.queued.len()
    }

    /// The number of jobs that wait for a worker.
    #[must_use]
    pub fn queued(&self) -> usize {
        self.queued.len()
    }

    /// The job of a worker.
    #[must_use]
    pub fn job(&self, worker: u32) -> Option<&T> {
        self.busy.get(&worker)
    }

    /// All busy workers with their jobs.
    pub fn in_service(&self) -> impl Iterator<Item = (u32, &T)> {
        self.busy.iter().map(|(&worker, job)| (worker, job))
    }

    /// Starts, queues or sheds a job whose sender waits for `patience`.
    pub fn offer(&mut self, job: T, patience: Duration, now: Time) -> Admission<T> {
        if let Some(worker) = self.free_worker() {
            self.busy.insert(worker, job);
            return Admission::Started(worker);
        }
        if self.is_overloaded(now) {
            return Admission::Shed(job);
        }
        self.queued.push_back(Queued { job, arrived: now, patience });
        Admission::Queued
    }

    /// Frees a worker and returns its job. Call [`Queue::start_next`] afterwards.
    pub fn finish(&mut self, worker: u32) -> Option<T> {
        self.busy.remove(&worker)
    }

    /// Gives the oldest job that has not expired to a free worker. Returns the worker, and how long the job has waited.
    pub fn start_next(&mut self, now: Time) -> Option<(u32, Duration)> {
        let worker = self.free_worker()?;
        self.drop_expired(now);
        let next = self.queued.pop_front()?;
        self.last_wait = now.since(next.arrived);
        self.busy.insert(worker, next.job);
        Some((worker, self.last_wait))
    }

    pub(super) fn free_worker(&self) -> Option<u32> {
        (0..self.system.settings().workers).find(|worker| !self.busy.contains_key(worker))
    }

    /// How long the oldest job in the queue has waited.
    #[must_use]
    pub fn delay(&self, now: Time) -> Duration {
        self.queued.front().map_or(Duration::ZERO, |oldest| now.since(oldest.arrived))
    }

    fn is_overloaded(&self, now: Time) -> bool {
        let delay = match self.queued.back() {
            Some(newest) if self.system.has(BalancingBug::ShedByNewest) => now.since(newest.arrived),
            _ if self.system.has(BalancingBug::SheddingSticky) => self.delay(now).max(self.last_wait),
            _ => self.delay(now),
        };
        let settings = self.system.settings();
        self.queued.len() >= settings.queue as usize || settings.shed_after.is_some_and(|limit| delay > limit)
    }

    fn drop_expired(&mut self, now: Time) {
        if self.system.settings().deadlines == Deadlines::None || self.system.has(BalancingBug::ServesExpired)
        {
            return;
        }
        while self.queued.front().is_some_and(|oldest| now.since(oldest.arrived) >= oldest.patience) {
            self.last_dropped = self
                .queued
                .pop_front()
                .map(|it| Dropped { waited: now.since(it.arrived), patience: it.patience });
            if self.system.has(BalancingBug::DropsOneExpired) {
                break;
            }
        }
    }
}

/// A job that a queue has dropped.
#[derive(Clone, Copy, Debug)]
pub struct Dropped {
    pub(super) waited: Duration,
    pub(super) patience: Duration,
}

impl<T> Queue<T> {
    /// The job that it has dropped last.
    #[must_use]
    pub const fn last_dropped(&self) -> Option<Dropped> {
        self.last_dropped
    }
}
