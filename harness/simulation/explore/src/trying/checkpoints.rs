//! Copies of runs, from which candidates of the minimizer continue instead of repeating what they share with the best plan.
//!
//! A continued run equals one from the start, and counts as the same work. So copies change nothing but the time that minimizing takes.

use std::sync::Arc;

use stormglass_core::time::Time;
use stormglass_plan::engine::Tracing;
use stormglass_plan::plan::Plan;
use stormglass_subject::Simulation;

use crate::prepare::Trial;
use crate::run::copies::{Copies, first_planned};
use crate::run::panics::catch_panic;
use crate::run::{fresh_thread, watchdog};

/// Copying a run and changing its plan take about as long as a few hundred events, so a copy must be this far ahead of the one before.
const STRIDE: u64 = 1_000;
/// The largest number of copies on one thread.
const COPIES: usize = 6;

/// The best plan so far, from which candidates are derived.
#[derive(Clone)]
pub(crate) struct Best {
    pub(crate) plan: Arc<Plan>,
    pub(crate) violated_at: Option<Time>,
    /// The work of its run, in events.
    pub(crate) cost: u64,
}

/// The copies of one thread.
#[derive(Default)]
pub(super) struct Checkpoints {
    best: Option<Best>,
    /// Runs that could continue with the best plan, each with the plan that it follows, in order of time.
    copies: Vec<(Arc<Plan>, Box<dyn Simulation>)>,
}

impl Checkpoints {
    /// The run of real programs from the last moment that it shares with a known run; `None` if it should run from the start.
    pub(super) fn resume_hosts(&self, trial: &Trial, hosts: &mut Copies) -> Option<Box<dyn Simulation>> {
        let (plan, end) = (&*trial.plan, trial.plan.timeline.end);
        let (first, booted) = (first_planned(plan), plan.boot.as_ref().map(|boot| boot.until));
        let mut pauses = match &self.best {
            Some(best) => vec![first, best.plan.agrees_until(plan).min(best.violated_at.unwrap_or(end))],
            // The first candidates will end the run at its violation, which is not known yet.
            None => (1..4).map(|part| Time::from_nanos(plan.timeline.heal.as_nanos() / 4 * part)).collect(),
        };
        pauses.extend(booted);
        pauses.sort_unstable();
        let _watched = watchdog::watch(trial);
        hosts.serve(trial).then(|| catch_panic(|| hosts.resume(trial, &pauses, end)).ok())?
    }

    /// Forgets the copies that have left the way of the best plan.
    pub(super) fn follow(&mut self, best: Option<Best>) {
        let plans = self.best.as_ref().zip(best.as_ref());
        if !plans.is_some_and(|(old, new)| Arc::ptr_eq(&old.plan, &new.plan)) {
            self.copies.retain(|(plan, copy)| {
                best.as_ref().is_some_and(|best| copy.now() < plan.agrees_until(&best.plan))
            });
        }
        self.best = best;
    }

    /// The run of this trial, as far as it is the run of the best plan and has no verdict. `None` if it should run from the start.
    pub(super) fn resume(&mut self, trial: &Trial) -> Option<Box<dyn Simulation>> {
        let best = self.best.as_ref().filter(|best| best.cost > 2 * STRIDE)?;
        let system = &*trial.system;
        if !fresh_thread::can_run_here(system) || !fresh_thread::can_copy(system) {
            return None;
        }
        let until =
            best.plan.agrees_until(&trial.plan).min(best.violated_at.unwrap_or(best.plan.timeline.end));
        let last = Time::from_nanos(until.as_nanos().checked_sub(1)?);
        let _watched = watchdog::watch(trial);
        // The run from the start reports a panic.
        catch_panic(|| self.advance(trial, last)).ok()?
    }

    fn advance(&mut self, trial: &Trial, last: Time) -> Option<Box<dyn Simulation>> {
        let usable = self.copies.partition_point(|(_, copy)| copy.now() <= last);
        let continued = self.copies[..usable].last().and_then(|(_, copy)| {
            let mut run = copy.copy();
            run.continue_with(&trial.plan).ok().map(|()| run)
        });
        let mut run = continued.unwrap_or_else(|| trial.system.start(&trial.plan, Tracing::Off));
        let before = run.stats().events;
        run.run_until(last);
        if !run.verdicts().is_empty() {
            return None;
        }
        if run.stats().events >= before + STRIDE && fresh_thread::can_copy(&*trial.system) {
            self.copies.insert(usable, (trial.plan.clone(), run.copy()));
            self.thin_out();
        }
        Some(run)
    }

    /// Drops the copy that saves the least, if there are too many.
    fn thin_out(&mut self) {
        let events = |index: usize| self.copies[index].1.stats().events;
        let saving = |&index: &usize| events(index).saturating_sub(index.checked_sub(1).map_or(0, events));
        if let Some(least) = (0..self.copies.len()).min_by_key(saving).filter(|_| self.copies.len() > COPIES)
        {
            self.copies.remove(least);
        }
    }
}

/// Whether a copy from the middle of this run ends as the run does. It does not if the `Clone` of a node shares state with the original.
pub(crate) fn are_copies_faithful(trial: &Trial, cost: u64) -> bool {
    let system = &*trial.system;
    let test = || {
        let mut run = system.start(&trial.plan, Tracing::Off);
        while run.stats().events < cost / 2 && run.step(Time::MAX) {}
        let copy = fresh_thread::can_copy(system).then(|| run.copy())?;
        let [one, other] =
            [run, copy].map(|mut run| (catch_panic(|| run.run_to_verdict()).ok(), run.digest()));
        Some(one == other)
    };
    cost > 2 * STRIDE
        && trial.setup.engine.is_none()
        && fresh_thread::can_copy(system)
        && fresh_thread::run(system, || matches!(catch_panic(test), Ok(Some(true))))
}
