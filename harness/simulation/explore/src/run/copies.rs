//! Paused copies of runs of real programs, from which other runs continue instead of booting again.
//!
//! A continued run equals one from the boot, so copies change nothing but the time that it takes. If a copy is refused, the run begins at an
//! earlier copy or at the boot. A copy stays on the thread that made it.

use std::borrow::Cow;
use std::sync::Arc;

use stormglass_core::time::{Duration, Time};
use stormglass_plan::boot;
use stormglass_plan::engine::Tracing;
use stormglass_plan::plan::Plan;
use stormglass_subject::Simulation;

use super::fresh_thread;
use super::panics::catch_panic;
use crate::prepare::Trial;

/// A copy takes about as long as this many events, so it is made only after as many.
const STRIDE: u64 = 100;
/// How many copies a thread keeps.
pub(crate) const USUAL: usize = 6;
const INSTANT: Duration = Duration::from_nanos(1);

/// The copies of one thread.
#[derive(Default)]
pub(crate) struct Copies {
    /// Each with the plan that it follows. The one that was used last is last.
    kept: Vec<(Arc<Plan>, Box<dyn Simulation>)>,
    capacity: usize,
}

impl Copies {
    /// `capacity` is at least 2, or 0 for none.
    pub(crate) const fn new(capacity: usize) -> Copies {
        Copies { kept: Vec::new(), capacity }
    }

    /// Whether runs of this trial can continue copies on this thread.
    pub(crate) fn serve(&self, trial: &Trial) -> bool {
        let system = &*trial.system;
        self.capacity > 0
            && boot::are_shared(system.facts())
            && trial.setup.engine.is_none()
            && fresh_thread::can_run_here(system)
            && fresh_thread::can_copy(system)
    }

    /// The run of a trial, at a moment before `limit` and not after its first verdict. On its way it keeps a copy just before each of the
    /// `pauses`, which are in order.
    pub(crate) fn resume(&mut self, trial: &Trial, pauses: &[Time], limit: Time) -> Box<dyn Simulation> {
        let boot = || trial.system.start(&trial.plan, Tracing::Off);
        if !self.serve(trial) {
            return boot();
        }
        let mut run = self.continue_latest(trial, limit).unwrap_or_else(boot);
        let mut copied_at = run.stats().events;
        for &pause in pauses.iter().filter(|&&pause| pause <= limit) {
            let Some(last) = pause.as_nanos().checked_sub(1).map(Time::from_nanos) else { continue };
            while run.verdicts().is_empty() && run.step(last) {}
            // The tests of a script always share their boot, which can compute for long in few events.
            let is_shared = trial.plan.script.is_some() && pause == trial.plan.timeline.warm_up;
            if run.verdicts().is_empty()
                && run.stats().events >= copied_at + if is_shared { 1 } else { STRIDE }
            {
                copied_at = run.stats().events;
                self.keep(trial, &*run);
            }
        }
        run
    }

    /// Ends the copies whose plan and time `is_useless` accepts.
    pub(crate) fn forget(&mut self, is_useless: impl Fn(&Plan, Time) -> bool) {
        self.kept.retain(|(plan, copy)| !is_useless(plan, copy.now()));
    }

    /// Keeps the run itself, so that this plan and others can continue it.
    pub(crate) fn leave(&mut self, trial: &Trial, run: Box<dyn Simulation>) {
        if self.serve(trial) {
            self.make_room();
            self.kept.push((trial.plan.clone(), run));
        }
    }

    fn continue_latest(&mut self, trial: &Trial, limit: Time) -> Option<Box<dyn Simulation>> {
        let fits = |&index: &usize| {
            let (plan, copy) = &self.kept[index];
            copy.now() < plan.agrees_until(&with_checks_of(plan, &trial.plan)).min(limit)
        };
        let index = (0..self.kept.len()).filter(fits).max_by_key(|&index| self.kept[index].1.now())?;
        let (plan, paused) = self.kept.remove(index);
        let next = match with_checks_of(&plan, &trial.plan) {
            Cow::Borrowed(_) => trial.plan.clone(),
            Cow::Owned(plan) => Arc::new(plan),
        };
        // If it cannot be copied, this run uses it up.
        let mut run = match catch_panic(|| paused.copy()) {
            Ok(copy) => {
                self.kept.push((plan, paused));
                copy
            }
            Err(_) => paused,
        };
        run.continue_with(&next).ok().map(|()| run)
    }

    fn keep(&mut self, trial: &Trial, run: &dyn Simulation) {
        self.make_room();
        self.kept.extend(catch_panic(|| (trial.plan.clone(), run.copy())));
    }

    /// All other copies can be made again from the boots, so these can take half of the room.
    fn make_room(&mut self) {
        if self.kept.len() >= self.capacity {
            let is_boot = |(plan, copy): &(Arc<Plan>, Box<dyn Simulation>)| {
                plan.boot.as_ref().is_some_and(|boot| copy.now() < boot.until)
            };
            let has_many_boots = self.kept.iter().filter(|it| is_boot(it)).count() > self.capacity / 2;
            self.kept.remove(self.kept.iter().position(|it| is_boot(it) == has_many_boots).unwrap_or(0));
        }
    }
}

/// The plan with the checks of a copy, if these include its own. Verdicts of the others are dropped later, so minimizing can continue the sweep's copies.
fn with_checks_of<'p>(copied: &Plan, plan: &'p Plan) -> Cow<'p, Plan> {
    let is_narrower = plan.checks != copied.checks
        && plan.checks.as_ref().is_some_and(|own| own.iter().all(|it| copied.counts(it)));
    let mut plan = Cow::Borrowed(plan);
    if is_narrower {
        plan.to_mut().checks = copied.checks.clone();
    }
    plan
}

/// When the first operation or fault of a plan is due. Until then, its run is that of many other plans.
pub(crate) fn first_planned(plan: &Plan) -> Time {
    let firsts = [plan.operations.first().map(|it| it.at), plan.faults.first().map(|it| it.at)];
    firsts
        .into_iter()
        .flatten()
        .chain(plan.script.as_ref().map(|_| plan.timeline.warm_up))
        .min()
        .unwrap_or(plan.timeline.end)
}

/// From when a run is varied to explain its failure. Test commands begin during the boot, but varying that would take a boot each time.
pub(crate) fn varied_from(plan: &Plan) -> Time {
    let first = first_planned(plan);
    let booted = plan.boot.as_ref().map(|boot| boot.until).filter(|&booted| first < booted);
    booted.filter(|&booted| plan.faults.iter().all(|it| it.at > booted)).map_or(first, |it| it + INSTANT)
}

/// The run after all events up to this time.
pub(crate) fn at(trial: &Trial, time: Time, copies: &mut Copies) -> Box<dyn Simulation> {
    let mut run = copies.resume(trial, &[time + INSTANT], time + INSTANT);
    if time > Time::ZERO {
        run.run_until(time);
    }
    run
}

/// Does the work of one run here with these copies, or on a fresh thread without any.
pub(crate) fn on_fitting_thread<T: Send>(
    trial: &Trial,
    copies: &mut Copies,
    work: impl FnOnce(&mut Copies) -> T + Send,
) -> T {
    match copies.serve(trial) {
        true => work(copies),
        false => fresh_thread::run(&*trial.system, || work(&mut Copies::default())),
    }
}
