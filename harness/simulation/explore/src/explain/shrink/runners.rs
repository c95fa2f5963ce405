//! Runs the candidates of the minimizer side by side.

use std::cell::RefCell;
use std::sync::Arc;

use stormglass_plan::plan::Plan;

use super::finding::Attempt;
use crate::trying::pool::{Hired, Pool, with_pool};
use crate::trying::{Best, Runner};

/// Runs one candidate. It may use the copies of earlier runs on its thread.
pub(crate) type RunCandidate<'r> = &'r (dyn Fn(&Arc<Plan>, &mut Runner) -> Attempt + Sync);

/// The calling thread and its helpers.
pub(crate) struct Runners<'r> {
    run: RunCandidate<'r>,
    runner: RefCell<Runner>,
    helpers: &'r Pool<(Arc<Plan>, Best), Attempt>,
}

/// Calls `search` with `jobs` threads. `own` has the copies of the calling thread.
pub(crate) fn with_runners<T>(
    run: RunCandidate<'_>,
    jobs: usize,
    own: &mut Runner,
    search: impl FnOnce(&Runners<'_>) -> T,
) -> T {
    let hire = || -> Hired<'_, (Arc<Plan>, Best), Attempt> {
        let mut runner = Runner::default();
        Box::new(move |(plan, best)| {
            runner.follow(Some(best));
            run(&plan, &mut runner)
        })
    };
    with_pool(jobs.saturating_sub(1), &hire, |helpers| {
        let runners = Runners { run, runner: RefCell::new(std::mem::take(own)), helpers };
        let result = search(&runners);
        *own = runners.runner.take();
        result
    })
}

impl Runners<'_> {
    /// Runs a plan on this thread.
    pub(super) fn attempt(&self, plan: &Arc<Plan>, best: Option<&Best>) -> Attempt {
        let mut runner = self.runner.borrow_mut();
        runner.follow(best.cloned());
        (self.run)(plan, &mut runner)
    }

    /// Runs at most one plan on each thread, and returns their results in order.
    pub(super) fn race<'p>(
        &self,
        mut plans: impl Iterator<Item = &'p Arc<Plan>>,
        best: &Best,
    ) -> Vec<Attempt> {
        let own = plans.next();
        let others = self.helpers.start(plans.map(|plan| (plan.clone(), best.clone())));
        own.map(|plan| self.attempt(plan, Some(best))).into_iter().chain(others).collect()
    }
}
