//! Keeps the smallest failing plan so far, and runs candidates to replace it.
//!
//! Candidates of a batch may run in parallel, but the first one in order that fails wins, and later ones are not
//! counted. So neither the result nor the counts depend on the number of jobs.

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};

use stormglass_core::check_facts::CheckFacts;
use stormglass_core::time::Time;
use stormglass_plan::change::Change;
use stormglass_plan::plan::Plan;

use super::effort::{Effort, USUAL_WORK};
use super::finding::{Attempt, Finding};
use super::other_seeds::Rejected;
use super::premise::{self, Premise};
use super::runners::Runners;
use super::size::Size;
use crate::trying::Best;

/// Makes the best plan of the search smaller or simpler.
pub(super) type Pass = fn(&mut Search<'_>);

/// Gets the original plan, and then each plan that replaces it.
pub(crate) type OnBest<'b> = &'b dyn Fn(&Arc<Plan>);

/// The default effort has this many runs of the original failure besides the usual work, because long runs need more.
const LONG_RUNS: u64 = 32;

/// A pass that is only tried gets this many runs for each tenth of the plan that it removes.
const PATIENCE: u64 = 96;

/// A run under another seed counts as at least this many events. Short candidates that pass under the first 160 seeds hardly ever fail later.
const LEAST_COST: u64 = 400;

/// Runs with fewer events than this take about as long as starting a thread.
const SHORT_RUN: u64 = 5_000;

/// Options of the minimizer.
#[derive(Clone, Copy)]
pub struct Options<'o> {
    /// How much work it may do.
    pub effort: Effort,
    /// How many candidates run at once. This changes nothing but the time it takes.
    pub jobs: usize,
    /// Set from outside to stop. The result is the best plan so far.
    pub stop: &'o AtomicBool,
    /// Called with the progress from time to time.
    pub watch: &'o dyn Fn(Progress),
}

/// The progress of the minimizer.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Progress {
    /// The number of candidates that ran.
    pub runs: u64,
    /// How much of the effort is spent, in percent.
    pub spent: u64,
    /// The size of the best plan.
    pub best: Size,
}

/// Why the minimizer ended.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum EndReason {
    /// Nothing more can be removed.
    Minimal,
    /// The effort is spent. With more effort, the plan may become smaller.
    Spent,
    /// It was stopped from outside.
    Stopped,
}

/// A failing plan, and the search for a smaller one.
pub(crate) struct Search<'s> {
    runners: &'s Runners<'s>,
    options: &'s Options<'s>,
    on_best: OnBest<'s>,
    /// The smallest failing plan so far.
    pub(crate) best: Arc<Plan>,
    /// The violation that it shows.
    pub(crate) finding: Finding,
    pub(super) checks: CheckFacts,
    pub(super) premise: &'s Premise,
    pub(crate) runs: u64,
    /// The work done so far, and its limit.
    pub(crate) work: u64,
    budget: u64,
    slowness: u64,
    /// Candidates that do not fail under their own seed run under other seeds, up to this many events.
    pub(crate) other_seeds: u64,
    rejected: Rejected,
    /// Set while a pass may give up.
    patience: Option<Patience>,
    /// The cost of running the best plan.
    cost: u64,
    /// Why the search ended early.
    pub(crate) cut_short: Option<EndReason>,
    /// The end of the warm-up in the first plan.
    warm_up: Time,
}

/// A pass gives up after this number of runs, unless the plan has fewer elements by then.
#[derive(Clone, Copy)]
struct Patience {
    runs: u64,
    elements: usize,
}

impl<'s> Search<'s> {
    /// Starts from a failing plan of a system with this [slowness](super::effort::slowness); `None` if it does not fail.
    pub(crate) fn new(
        runners: &'s Runners<'s>,
        plan: Plan,
        slowness: u64,
        options: &'s Options<'s>,
        on_best: OnBest<'s>,
    ) -> Option<Search<'s>> {
        let best = Arc::new(plan);
        let Attempt { finding, work } = runners.attempt(&best, None);
        let usual = USUAL_WORK / slowness + LONG_RUNS * work;
        Some(Search {
            slowness,
            ..Search::with_budget(runners, best, finding?, work, usual, options, on_best)
        })
    }

    /// Starts from a plan whose run has taken this `work`. With the default effort, the search may do the work `usual`.
    pub(super) fn with_budget(
        runners: &'s Runners<'s>,
        best: Arc<Plan>,
        finding: Finding,
        work: u64,
        usual: u64,
        options: &'s Options<'s>,
        on_best: OnBest<'s>,
    ) -> Search<'s> {
        on_best(&best);
        let budget = options.effort.of(usual);
        Search {
            runners,
            options,
            on_best,
            warm_up: best.timeline.warm_up,
            best,
            finding,
            checks: CheckFacts::NONE,
            premise: &premise::NONE,
            runs: 1,
            work,
            budget,
            slowness: 1,
            other_seeds: 0,
            rejected: Rejected::default(),
            patience: None,
            cost: work,
            cut_short: None,
        }
    }

    /// Whether the violation is a lack of service. Any system shows that if it gets no time.
    pub(super) fn is_about_service(&self) -> bool {
        let check = &self.finding.signature.check[..];
        check.ends_with("recovers")
            || ["availability", "vacuity"].contains(&check)
            || self.checks.about_service.contains(&check)
    }

    /// Whether a change must stay. Without the command that sets a cluster up or repairs it, a run fails in the same way for another reason.
    pub(super) fn keeps(&self, change: &Change) -> bool {
        change.run.is_some() && (change.at < self.warm_up || self.is_about_service())
    }

    /// Allows exactly this much further work, even if the effort is spent.
    pub(super) fn grant(&mut self, work: u64) {
        self.budget = self.work + work;
        self.cut_short.take_if(|reason| *reason == EndReason::Spent);
    }

    /// Adds to the budget.
    pub(super) const fn extend(&mut self, work: u64) {
        self.budget = self.budget.saturating_add(work);
    }

    /// Runs a pass. Candidates that do not fail under their own seed run under other seeds, up to this many events
    /// each.
    pub(crate) fn run(&mut self, pass: Pass, other_seeds: u64) {
        if !self.is_over() {
            self.other_seeds = other_seeds / self.slowness;
            pass(self);
        }
    }

    /// Runs a pass under the plan's own seed, for as long as it makes good progress.
    pub(crate) fn try_pass(&mut self, pass: Pass) {
        self.patience = Some(self.new_patience());
        self.run(pass, 0);
        self.patience = None;
    }

    fn new_patience(&self) -> Patience {
        Patience { runs: self.runs + PATIENCE, elements: self.elements() * 9 / 10 }
    }

    /// A product, so that removing a tenth of the operations or of the faults counts the same.
    fn elements(&self) -> usize {
        (self.best.operations.len() + 1) * (self.best.faults.len() + 1)
    }

    fn has_given_up(&mut self) -> bool {
        if self.patience.is_some_and(|patience| self.elements() <= patience.elements) {
            self.patience = Some(self.new_patience());
        }
        self.patience.is_some_and(|patience| self.runs >= patience.runs)
    }

    /// Runs the candidates in order until one fails. It becomes the best plan, and its index is returned. Candidates
    /// that are invalid, lack the premise or equal the best plan are skipped.
    pub(crate) fn first(&mut self, candidates: impl IntoIterator<Item = Plan>) -> Option<usize> {
        self.first_of(&mut candidates.into_iter())
    }

    /// Without types, so that it is compiled once.
    fn first_of(&mut self, candidates: &mut dyn Iterator<Item = Plan>) -> Option<usize> {
        let (best, other_seeds, cost) = (self.best.clone(), self.other_seeds, self.cost);
        let premise = self.premise;
        let is_valid = |plan: &Plan| *plan != *best && plan.problems().is_empty() && premise.allows(plan);
        let whole = |plan: Plan| {
            let mut plan = premise.restore(plan);
            forget_order(&mut plan);
            plan
        };
        let candidates = candidates.map(whole).enumerate().filter(|(_, plan)| is_valid(plan));
        let (mut rejected, mut proposed) = (std::mem::take(&mut self.rejected), Vec::new());
        let least_cost = LEAST_COST / self.slowness;
        let found = self.first_failing(&mut candidates.flat_map(|(index, plan)| {
            let span = |plan: &Plan| plan.timeline.end.as_nanos() / 1000 + 1;
            // A shorter run costs less.
            let cost = (cost.saturating_mul(span(&plan)) / span(&best)).max(least_cost);
            let candidate = rejected.untried(plan, other_seeds / cost);
            if !candidate.others.is_empty() {
                proposed.push((index, candidate.clone()));
            }
            candidate.plans().map(move |plan| (index, plan))
        }));
        // How many were proposed after the failing one depends on the number of jobs.
        proposed.retain(|&(index, _)| found.map_or(!self.is_over(), |found| index < found));
        proposed.into_iter().for_each(|(_, candidate)| rejected.add(candidate));
        self.rejected = rejected;
        found
    }

    /// Runs the plans until one fails, and returns the index of its candidate.
    fn first_failing(&mut self, plans: &mut dyn Iterator<Item = (usize, Plan)>) -> Option<usize> {
        let jobs = if self.cost < SHORT_RUN { 1 } else { self.options.jobs.max(1) };
        let hint = Best { plan: self.best.clone(), violated_at: self.finding.at, cost: self.cost };
        loop {
            // Check before creating candidates: creating one from a long plan can take longer than running a short one.
            if self.stopped() || self.has_given_up() {
                return None;
            }
            let batch: Vec<(usize, Arc<Plan>)> =
                plans.take(jobs).map(|(index, plan)| (index, Arc::new(plan))).collect();
            if batch.is_empty() {
                return None;
            }
            let attempts = self.runners.race(batch.iter().map(|(_, plan)| plan), &hint);
            // Count in order, as if one thread had run them. Later results are ignored.
            for ((index, plan), Attempt { finding, work }) in batch.into_iter().zip(attempts) {
                if self.is_spent() || self.has_given_up() {
                    return None;
                }
                self.runs += 1;
                self.work += work;
                if let Some(finding) = finding {
                    (self.best, self.finding, self.cost) = (plan, finding, work);
                    (self.on_best)(&self.best);
                    self.report_progress();
                    return Some(index);
                }
            }
            self.report_progress();
        }
    }

    /// Whether the effort is spent or the search was stopped.
    fn stopped(&mut self) -> bool {
        if self.cut_short.is_none() && self.options.stop.load(Ordering::Relaxed) {
            self.cut_short = Some(EndReason::Stopped);
        }
        self.cut_short.is_some() || self.is_spent()
    }

    fn is_spent(&mut self) -> bool {
        let spent = self.work >= self.budget;
        if spent {
            self.cut_short.get_or_insert(EndReason::Spent);
        }
        spent
    }

    /// Whether the search has ended early.
    pub(crate) const fn is_over(&self) -> bool {
        self.cut_short.is_some()
    }

    fn report_progress(&self) {
        let spent = (self.work.saturating_mul(100) / self.budget.max(1)).min(100);
        (self.options.watch)(Progress { runs: self.runs, spent, best: Size::of_open(&self.best) });
    }
}

/// Removes the pairs of the order that name an operation which is gone, or which is no longer the earlier one. Operations also stop
/// waiting for faults that are gone.
pub(super) fn forget_order(plan: &mut Plan) {
    let place = |id: u64| plan.operations.iter().position(|operation| operation.id == id);
    plan.order.retain(|&[first, second]| place(first).is_some() && place(first) < place(second));
    let has_fault = |id| plan.faults.iter().any(|fault| fault.id == id);
    plan.waits.retain(|&id, trigger| place(id).is_some() && trigger.fault().is_none_or(has_fault));
}
