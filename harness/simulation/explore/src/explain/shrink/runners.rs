//! The threads that run candidates. They live as long as the search, because a copy of a run cannot leave its thread.

use std::cell::RefCell;
use std::panic::{AssertUnwindSafe, catch_unwind, resume_unwind};
use std::sync::Arc;
use std::thread;

use stormglass_plan::plan::Plan;

use super::finding::Attempt;
use crate::explain::checkpoints::{Best, Checkpoints};
use crate::names::WORKER;
use crate::threads::{Receiver, Sender, channel, spawn_in};

/// Runs one candidate. It may use the copies of earlier runs on its thread.
pub(crate) type RunCandidate<'r> = &'r (dyn Fn(&Arc<Plan>, &mut Checkpoints) -> Attempt + Sync);

type Helper = (Sender<(Arc<Plan>, Best)>, Receiver<thread::Result<Attempt>>);

/// The calling thread and its helpers.
pub(crate) struct Runners<'r> {
    run: RunCandidate<'r>,
    checkpoints: RefCell<Checkpoints>,
    helpers: Vec<Helper>,
}

/// Calls `search` with `jobs` threads. `own` has the copies of the calling thread.
pub(crate) fn with_runners<T>(
    run: RunCandidate<'_>,
    jobs: usize,
    own: &mut Checkpoints,
    search: impl FnOnce(&Runners<'_>) -> T,
) -> T {
    thread::scope(|scope| {
        let start = |_| {
            let ((orders, candidates), (results, attempts)) = (channel(), channel());
            let work = move || {
                let mut checkpoints = Checkpoints::default();
                for (plan, best) in candidates {
                    checkpoints.follow(Some(best));
                    results.send(catch_unwind(AssertUnwindSafe(|| run(&plan, &mut checkpoints))));
                }
            };
            spawn_in(scope, thread::Builder::new().name(WORKER.to_owned()), Box::new(work));
            (orders, attempts)
        };
        let checkpoints = RefCell::new(std::mem::take(own));
        let runners = Runners { run, checkpoints, helpers: (1..jobs).map(start).collect() };
        let result = search(&runners);
        *own = runners.checkpoints.take();
        result
    })
}

impl Runners<'_> {
    /// Runs a plan on this thread.
    pub(super) fn attempt(&self, plan: &Arc<Plan>, best: Option<&Best>) -> Attempt {
        let mut checkpoints = self.checkpoints.borrow_mut();
        checkpoints.follow(best.cloned());
        (self.run)(plan, &mut checkpoints)
    }

    /// Runs at most one plan on each thread, and returns their results in order.
    pub(super) fn race<'p>(
        &self,
        mut plans: impl Iterator<Item = &'p Arc<Plan>>,
        best: &Best,
    ) -> Vec<Attempt> {
        let own = plans.next();
        let sent = self
            .helpers
            .iter()
            .zip(plans)
            .map(|((orders, _), plan)| orders.send((plan.clone(), best.clone())));
        let busy = sent.filter(|&is_sent| is_sent).count();
        let mut attempts = Vec::from_iter(own.map(|plan| self.attempt(plan, Some(best))));
        for (_, results) in &self.helpers[..busy] {
            let result = results.receive().expect("a helper lives as long as the search");
            attempts.push(result.unwrap_or_else(|panic| resume_unwind(panic)));
        }
        attempts
    }
}
