//! Runs forks of one failing run: copies that continue with other random choices.
//!
//! A worker keeps only a few copies of the run, so that a run of a million events fits into memory. They are spread
//! over the run, and one more copy follows the search. So a fork costs little more than the rest of the run. If the
//! system cannot be copied, each fork starts from the beginning.

use std::sync::Arc;

use stormglass_core::time::Time;
use stormglass_plan::engine::Tracing;
use stormglass_plan::plan::Plan;
use stormglass_subject::Simulation;

use super::ForkMode;
use super::fork_pool::{Fork, Worker};
use crate::prepare::Trial;
use crate::run::fresh_thread;
use crate::run::panics::catch_panic;
use crate::trying::{Runner, Start, Tried, Try};

/// The largest number of copies along the run, for all threads together …
const COPIES: usize = 8;
/// … and the initial number of events between two of them.
const STRIDE: u64 = 1_024;

/// Where to fork a run, and how.
pub(crate) struct ForkRequest {
    /// The failing trial, possibly without one of its faults.
    pub(crate) trial: Trial,
    /// Fork after all events up to this time, or at the beginning if `None`.
    pub(crate) after: Option<Time>,
    /// What changes in the fork.
    pub(crate) mode: ForkMode,
    /// The search will not go back to before this time.
    pub(crate) low: Option<Time>,
}

/// A run that is paused at some moment.
struct PausedRun {
    plan: Arc<Plan>,
    after: Option<Time>,
    simulation: Box<dyn Simulation>,
}

/// Runs forks of one run.
pub(crate) struct ForkWorker<'f> {
    trial: &'f Trial,
    check: &'f str,
    /// Copies along the run, in order of time.
    copies: Vec<Box<dyn Simulation>>,
    can_copy: bool,
    capacity: usize,
    stride: u64,
    /// A copy near the current position of the search.
    nearby: Option<Box<dyn Simulation>>,
    /// The run at the position of the last request; `None` if the run panics before it.
    paused: Option<PausedRun>,
}

impl<'f> ForkWorker<'f> {
    /// A worker for the run of this trial, which judges forks by one check. `jobs` workers share the memory for copies.
    pub(crate) fn new(trial: &'f Trial, check: &'f str, jobs: usize) -> ForkWorker<'f> {
        let capacity = (COPIES / jobs.max(1)).max(1);
        ForkWorker {
            trial,
            check,
            copies: Vec::new(),
            can_copy: trial.setup.engine.is_none() && fresh_thread::can_copy(&*trial.system),
            capacity,
            stride: STRIDE,
            nearby: None,
            paused: None,
        }
    }

    /// The run at that moment.
    fn at(&mut self, after: Option<Time>) -> Box<dyn Simulation> {
        let Some(after) = after else { return start(self.trial) };
        let copies = self.copies.iter().chain(&self.nearby).filter(|copy| copy.now() <= after);
        let best = copies.max_by_key(|copy| copy.now());
        let mut simulation = best.cloned().unwrap_or_else(|| start(self.trial));
        // Keep new copies only beyond the last one.
        while self.copies.last().is_none_or(|last| last.now() < after) {
            let events = simulation.stats().events;
            let next = self.copies.last().map_or(0, |last| last.stats().events) + self.stride;
            if !simulation.step(after) {
                break;
            }
            if events + 1 >= next {
                self.keep_copy(simulation.copy());
            }
        }
        simulation.run_until(after);
        simulation
    }

    fn keep_copy(&mut self, copy: Box<dyn Simulation>) {
        self.copies.push(copy);
        if self.copies.len() > self.capacity {
            self.stride *= 2;
            let mut index = 0;
            self.copies.retain(|_| {
                index += 1;
                index % 2 == 0
            });
        }
    }
}

impl Worker<ForkRequest> for ForkWorker<'_> {
    fn begin(&mut self, request: &ForkRequest) {
        let ForkRequest { trial, after, low, .. } = request;
        let plan = &trial.plan;
        if !self.can_copy {
            return;
        }
        match self.paused.take() {
            Some(paused) if paused.after == *after && Arc::ptr_eq(&paused.plan, plan) => {
                self.paused = Some(paused);
                return;
            }
            Some(paused) if low.is_some() && paused.after == *low => self.nearby = Some(paused.simulation),
            _ => {}
        }
        // If the run panics before this moment, so does every fork.
        let advance = || if Arc::ptr_eq(plan, &self.trial.plan) { self.at(*after) } else { start(trial) };
        let simulation = catch_panic(advance).ok();
        self.paused =
            simulation.map(|simulation| PausedRun { plan: plan.clone(), after: *after, simulation });
    }

    fn run(&mut self, request: &ForkRequest, salt: u64) -> Fork {
        let ForkRequest { trial, after, mode, .. } = request;
        let check = self.check;
        let (salt, cancels_faults) = (Some(salt), *mode == ForkMode::ReseededWithoutFaults);
        let fork = Try {
            salt,
            cancels_faults,
            ..Try::new(trial, check, after.map_or(Start::Beginning, Start::After))
        };
        let read = |run: Tried| Fork { passes: !run.violates(check), work: run.work };
        match &self.paused {
            Some(paused) => read(fork.continued(Box::new(|| paused.simulation.copy()), &mut |_| {})),
            None => Runner::default().run(fork, read),
        }
    }
}

fn start(trial: &Trial) -> Box<dyn Simulation> {
    trial.system.start(&trial.plan, Tracing::Off)
}
