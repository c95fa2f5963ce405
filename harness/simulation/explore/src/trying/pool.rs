//! Threads that live as long as a search. Each keeps its own worker, because a copy of a run cannot leave its thread.

use std::panic::{AssertUnwindSafe, catch_unwind, resume_unwind};
use std::thread;

use crate::names::WORKER;
use crate::threads::{Receiver, Sender, channel, spawn_in};

/// The worker of one thread.
pub(crate) type Hired<'h, Job, Done> = Box<dyn FnMut(Job) -> Done + 'h>;

pub(crate) struct Pool<Job, Done>(Vec<(Sender<Job>, Receiver<thread::Result<Done>>)>);

/// Calls `search` with this many threads.
pub(crate) fn with_pool<'h, Job: Send + 'static, Done: Send + 'static, T>(
    threads: usize,
    hire: &(dyn Fn() -> Hired<'h, Job, Done> + Sync),
    search: impl FnOnce(&Pool<Job, Done>) -> T,
) -> T {
    thread::scope(|scope| {
        let start = |_| {
            let ((orders, jobs), (results, done)) = (channel(), channel());
            let work = move || {
                let mut worker = hire();
                jobs.for_each(|job| _ = results.send(catch_unwind(AssertUnwindSafe(|| worker(job)))));
            };
            spawn_in(scope, thread::Builder::new().name(WORKER.to_owned()), Box::new(work));
            (orders, done)
        };
        search(&Pool((0..threads).map(start).collect()))
    })
}

impl<Job: Send + 'static, Done: Send + 'static> Pool<Job, Done> {
    /// Gives each thread one of the jobs at once. The iterator waits for their results, in order.
    pub(crate) fn start<I: Iterator<Item = Job>>(&self, jobs: I) -> impl Iterator<Item = Done> {
        let busy = self
            .0
            .iter()
            .zip(jobs)
            .map(|((orders, _), job)| orders.send(job))
            .filter(|&is_sent| is_sent)
            .count();
        self.0[..busy].iter().map(|(_, done)| {
            done.receive()
                .expect("a thread lives as long as the search")
                .unwrap_or_else(|panic| resume_unwind(panic))
        })
    }
}
