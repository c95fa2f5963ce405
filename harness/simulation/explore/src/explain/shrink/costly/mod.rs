//! Minimizes a failure of a [costly](stormglass_core::system::System::COSTLY) system, with a small budget of runs.
//!
//! ```text
//!  plan ─▶ cut ─▶ the witness with its nearest faults ─▶ remove what is least likely to be needed ─▶ polish
//! ```
//!
//! Any removal changes the schedule of such a system, so a candidate that passes proves little. The search therefore builds up from the
//! conflicting operations, keeps a probability for each element that it is needed ([`suspects`]), and writes candidates so that they
//! depend little on the schedule ([`sketch`]).
//!
//! # Design
//!
//! **Costly systems have a search of their own.** The passes need thousands of runs, and they rely on a run staying the same when something else is removed. A run of real programs takes up to
//! seconds, and every removal changes its schedule. With `System::COSTLY`, the budget is 28 runs of the failing plan, times the effort. A shorter run
//! counts by its events, but at least a quarter. So it tries up to 112 plans. A few more runs remove the changes of operators, idle time, the drawn
//! network and disks, and clients. The result is small, not minimal. Nodes and settings stay.
//!
//! The search first tries the checker's witness with the 1, 2 and 4 nearest faults, and then with the operations
//! that may have given its clients their connections. Then it keeps a probability for each
//! operation and fault that it is needed, and removes the least likely ones, as many as promise the greatest gain (probabilistic delta debugging).
//! Without a witness, the estimates come from the distance to the violation. A bound on lost writes names only writes, so their last read joins the witness.
//!
//! *Rejected*: the same passes with a smaller budget. They treat a candidate that passes as proof that something in it was needed.
//!
//! Selections have one of two styles, which changes whenever one passes. One keeps the times and nodes of the best run. The other depends little on the schedule: a fault that hit the
//! leader aims at the leader, a fault that began soon after an answer gets a trigger, and the operations of the witness follow each other at once. A crash at a fixed
//! time would miss the moment between an answer and its sync in most schedules.
//!
//! **Candidates of real programs share one boot.** Their operations move behind it, and another seed changes only what follows it. Each continues the latest copy that
//! agrees with it. They run on one thread, because each result decides the next, and another thread would need a boot of its own.

mod observed;
mod polish;
mod races;
mod sketch;
mod suspects;
mod timing;

use std::ops::RangeInclusive;
use std::sync::{Arc, Mutex, PoisonError};

use stormglass_core::check_facts::CheckFacts;
use stormglass_core::facts::Facts;
use stormglass_core::numbered::sort_by_key;
use stormglass_core::random::Seed;
use stormglass_core::time::{Duration, Time};
use stormglass_plan::boot;
use stormglass_plan::kind::Kind;
use stormglass_plan::plan::{Plan, PlannedFault};

pub(crate) use observed::Observed;

use super::pass::ending;
use super::premise::Premise;
use super::runners::with_runners;
use super::search::{OnBest, Search};
use super::{Attempt, EndReason, Options, Smallest};
use crate::prepare::Subject;
use crate::trying::RUN_COST;
use crate::trying::Runner;
use sketch::{Selection, Sketch, Style};
use suspects::Suspects;
use timing::{after_boot, into_gap_after_boot, with_time_to_recover};

/// The default effort, in runs of the original plan.
const RUNS: u64 = 28;
/// The same for a plan that is short already, which gets one run for each of its operations.
const FEW_RUNS: RangeInclusive<u64> = 3..=14;
/// The work of one such run. A shorter run counts less, but at least a quarter, because programs take time to restart.
const RUN: u64 = 1_000_000;
/// The numbers of nearest faults with which the witness is tried.
const NEAREST_FAULTS: [usize; 3] = [1, 2, 4];
/// A fault that loses an answered write mostly begins within this time. Removing fewer later faults than these is not worth a run.
const AFTERMATH: Duration = Duration::from_millis(500);
const FEW_FAULTS: usize = 4;
/// At most this many faults are tried alone.
const SINGLE_FAULTS: usize = 12;
/// A candidate runs at most this often while its trigger is corrected.
const AIMS: usize = 3;
/// How long a cut run continues after the violation.
const MARGINS: [Duration; 2] = [Duration::from_millis(1), Duration::from_secs(1)];

/// Runs a plan, and tells what has happened. Nothing is known about a run that has panicked.
pub(crate) type Observe<'o> = &'o (dyn Fn(&Arc<Plan>, &mut Runner) -> (Attempt, Option<Observed>) + Sync);

/// A failing plan, with its system and its run.
pub(crate) struct Failure<'f> {
    pub(crate) subject: &'f Subject,
    pub(crate) facts: Facts,
    pub(crate) plan: Plan,
    /// Whether it is a try of the search, which has hardly a fault to remove. It gets few runs, and no further boot.
    pub(crate) is_short: bool,
    pub(crate) premise: &'f Premise,
    pub(crate) run: (Attempt, Option<Observed>),
}

/// Returns a small plan that shows the same violation as this one; `None` if its run has not failed. The result
/// does not depend on the number of jobs, unless the search is stopped from outside.
pub(crate) fn shrink(
    observe: Observe<'_>,
    Failure { subject, facts, plan, is_short, premise, run: (Attempt { finding, work }, observed) }: Failure<
        '_,
    >,
    runner: &mut Runner,
    options: &Options<'_>,
    on_best: OnBest<'_>,
) -> Option<Smallest> {
    let plan = Arc::new(plan);
    let first_success = observed.as_ref().and_then(|observed| observed.first_success);
    let started = first_success.unwrap_or(plan.timeline.end).max(plan.timeline.warm_up);
    let runs = Mutex::new(Vec::from_iter(observed.map(|observed| (plan.clone(), observed))));
    let trial = ObservingTrial { observe, original_work: work.max(1), runs };
    with_runners(&|plan, runner| trial.attempt(plan, runner), options.jobs, runner, |runners| {
        let few = (plan.operations.len() as u64).clamp(*FEW_RUNS.start(), *FEW_RUNS.end());
        let budget = RUN * if is_short { few } else { RUNS };
        let mut search = Search::with_budget(runners, plan.clone(), finding?, RUN, budget, options, on_best);
        (search.checks, search.premise) = (CheckFacts::of(facts), premise);
        let (tried, has_boots) = (vec![plan], boot::are_shared(facts));
        let mut costly =
            CostlySearch { search, trial: &trial, subject, tried, started, has_boots, keeps_timeline: false };
        let has_script = costly.search.best.script.is_some();
        if has_script {
            super::scripted::minimize(&mut costly.search, 0);
        } else {
            costly.cut();
            costly.calm_after_witness();
            costly.single_faults();
            costly.remove();
        }
        let ended = costly.search.cut_short;
        if !has_script {
            costly.polish(is_short);
        }
        let Search { best, finding, runs, cut_short, .. } = costly.search;
        let ended = cut_short.filter(|&reason| reason == EndReason::Stopped).or(ended);
        Some(Smallest { plan: Plan::clone(&best), finding, runs, ended: ended.unwrap_or(EndReason::Minimal) })
    })
}

/// Remembers what has happened in each run, and counts its work as a share of the original run.
struct ObservingTrial<'t> {
    observe: Observe<'t>,
    original_work: u64,
    runs: Mutex<Vec<(Arc<Plan>, Observed)>>,
}

impl ObservingTrial<'_> {
    fn attempt(&self, plan: &Arc<Plan>, runner: &mut Runner) -> Attempt {
        let (Attempt { finding, work }, observed) = (self.observe)(plan, runner);
        let mut runs = self.runs.lock().unwrap_or_else(PoisonError::into_inner);
        runs.extend(observed.map(|observed| (plan.clone(), observed)));
        let share = (work.saturating_mul(RUN) / self.original_work).clamp(RUN / 4, RUN);
        // A candidate that was refused has not run.
        Attempt { finding, work: if work > RUN_COST { share } else { 1 } }
    }

    /// Ask only for plans that the search has counted. Whether another one has run depends on the number of jobs.
    fn observed(&self, plan: &Plan) -> Option<Observed> {
        let runs = self.runs.lock().unwrap_or_else(PoisonError::into_inner);
        runs.iter().rfind(|(known, _)| **known == *plan).map(|(_, observed)| observed.clone())
    }
}

struct CostlySearch<'s> {
    search: Search<'s>,
    trial: &'s ObservingTrial<'s>,
    subject: &'s Subject,
    /// The candidates that have run.
    tried: Vec<Arc<Plan>>,
    /// When the system had started in the original run.
    started: Time,
    /// Whether candidates that begin alike share their boot.
    has_boots: bool,
    /// Whether the violation depends on the phases of the run, so that nothing may move in time.
    keeps_timeline: bool,
}

impl CostlySearch<'_> {
    /// Ends the run at the violation. A violation without a time is searched by halving.
    fn cut(&mut self) {
        let check = self.search.finding.signature.check.clone();
        self.keeps_timeline = self.search.is_about_service()
            || self.needs_settle_phase()
            || self.search.premise.has_timetable();
        let (best, end) = (self.search.best.clone(), self.search.best.timeline.end);
        match self.search.finding.at {
            // The measured availability depends on the length of the run.
            _ if check == "availability" || check == "vacuity" => {}
            Some(at) => {
                let ends = MARGINS.into_iter().map(|margin| at + margin).filter(|&earlier| earlier < end);
                let candidates: Vec<Plan> = ends.map(|end| ending(&best, end)).collect();
                let is_last = candidates.len() < MARGINS.len();
                self.keeps_timeline |= !self.first(candidates) && !is_last;
            }
            None if self.needs_settle_phase() => {}
            None => self.search.run(super::pass::cut, 0),
        }
    }

    /// Whether the violation is something that was due after the settle phase. A correct system would miss it too if that phase became shorter.
    fn needs_settle_phase(&self) -> bool {
        let finding = &self.search.finding;
        self.search.premise.needs_settle_phase()
            || self.search.checks.due_after_settling.contains(&&finding.signature.check[..])
                && finding.at.is_none_or(|at| at >= self.search.best.timeline.settle)
    }

    /// Removes the faults that began well after an answer of the witness. The run stays the same until then, so no luck is needed.
    fn calm_after_witness(&mut self) {
        let (best, sketch) = (self.search.best.clone(), self.sketch());
        let without_later = |moment: Time| {
            let is_later = |id| sketch.faults().iter().all(|it| it.id != id || it.at > moment + AFTERMATH);
            let mut plan = Plan::clone(&best);
            plan.faults.retain(|fault| !is_later(fault.id));
            (plan.faults.len() + FEW_FAULTS <= best.faults.len()).then_some(plan)
        };
        let mut moments = sketch.moments();
        moments.retain(|&moment| self.search.finding.at.is_some_and(|at| moment + AFTERMATH < at));
        if let Some(plan) = moments.last().copied().and_then(without_later) {
            self.first(vec![plan]);
        }
    }

    /// Without a witness, nothing says which faults matter, and mostly one does. So each of the likeliest is tried alone, with the operations around it.
    fn single_faults(&mut self) {
        let (best, sketch) = (self.search.best.clone(), self.sketch());
        if !sketch.witness().is_empty()
            || best.faults.len() < FEW_FAULTS
            || self.search.premise.has_timetable()
        {
            return;
        }
        let mut faults = sketch.faults().to_vec();
        faults.retain(|fault| self.search.finding.at.is_none_or(|at| fault.at <= at));
        faults.reverse();
        // Faults that only cost time seldom do harm alone.
        sort_by_key(&mut faults, |fault| {
            matches!(
                fault.inject.kind(),
                Kind::Slow | Kind::SlowDisk | Kind::SlowLink | Kind::Delay | Kind::Loss
            )
        });
        let alone = |fault: PlannedFault| {
            let mut plan = Plan::clone(&best);
            let is_near = |at: Time| at <= fault.until + AFTERMATH && fault.at <= at + AFTERMATH * 4;
            if plan.order.is_empty()
                && plan.waits.is_empty()
                && fault.after.as_ref().is_none_or(|it| it.operation().is_none())
            {
                plan.operations.retain(|it| {
                    is_near(it.at) || !(best.timeline.warm_up..best.timeline.chaos).contains(&it.at)
                });
            }
            plan.faults = vec![fault];
            self.search.premise.restore(plan)
        };
        let candidates = faults.into_iter().take(SINGLE_FAULTS).map(alone).collect();
        self.first(candidates);
    }

    /// Removes operations and faults until each of the rest is very likely needed.
    fn remove(&mut self) {
        let mut sketch = self.sketch();
        let mut suspects = Suspects::new(&sketch);
        let mut guesses = self.guesses(&sketch, &suspects, &NEAREST_FAULTS);
        let mut style = Style::Faithful;
        let mut may_be_race = true;
        while !self.search.is_over() {
            if guesses.is_empty() && std::mem::take(&mut may_be_race) && self.isolate_race(&sketch) {
                sketch = self.sketch();
                suspects = Suspects::new(&sketch);
            }
            let select =
                || suspects.next_selection().map(|kept| (self.candidate(&sketch, &kept, style), kept));
            let Some((plan, kept)) = guesses.pop().or_else(select) else { return };
            if self.first_or_aimed_again(&sketch, self.with_new_seed(plan, &[])) {
                let old = std::mem::replace(&mut sketch, self.sketch());
                suspects.succeeded(&sketch);
                // Another witness may need less.
                let faults: &[usize] =
                    if old.witness() == sketch.witness() { &[] } else { &NEAREST_FAULTS[1..2] };
                guesses = self.guesses(&sketch, &suspects, faults);
            } else {
                suspects.failed(&kept);
                style = if style == Style::Robust { Style::Faithful } else { Style::Robust };
            }
        }
    }

    /// The witness with each of these numbers of faults, and then with what has connected its clients. The first guess is last.
    fn guesses(&self, sketch: &Sketch, suspects: &Suspects, faults: &[usize]) -> Vec<(Plan, Selection)> {
        // A violation that depends on the phases needs more than its witness, unless a later read reveals it.
        let has_witness =
            !sketch.witness().is_empty() && (!self.keeps_timeline || !sketch.revealing().is_empty());
        let Some(&most) = faults.last().filter(|_| has_witness) else { return Vec::new() };
        let mut selections = Vec::from_iter(faults.iter().map(|&count| suspects.witness_with(count)));
        let connected = &suspects.witness_with(most) | &sketch.connecting();
        selections.push(connected.clone());
        let mut all = Vec::new();
        for kept in selections {
            let plan = self.candidate(sketch, &kept, Style::Robust);
            // The lost writes of one client belong to one loss, however far apart they are.
            let other = match self.keeps_timeline {
                true => sketch.with_one_client(&plan),
                false => with_time_to_recover(plan.clone()),
            };
            all.extend([(other, kept.clone()), (plan, kept)]);
        }
        all.push((self.candidate(sketch, &connected, Style::Faithful), connected));
        let mut new: Vec<(Plan, Selection)> = Vec::new();
        for guess in all.into_iter().filter(|(_, kept)| suspects.is_smaller(kept)) {
            if !new.contains(&guess) {
                new.insert(0, guess);
            }
        }
        new
    }

    fn candidate(&self, sketch: &Sketch, kept: &Selection, style: Style) -> Plan {
        self.behind_boot(sketch.plan(kept, style, self.ready()))
    }

    fn behind_boot(&self, plan: Plan) -> Plan {
        let mut plan = self.search.premise.restore(plan);
        if self.has_boots {
            plan.end_boot_at(plan.faults.first().map_or(self.started, |fault| fault.at.min(self.started)));
        }
        match self.keeps_timeline || self.last_change().is_some() {
            _ if self.search.premise.has_timetable() => plan,
            true => into_gap_after_boot(plan),
            false => after_boot(plan),
        }
    }

    /// When the system has started, or its last change begins. Nothing moves to an earlier time.
    fn ready(&self) -> Time {
        self.started.max(self.last_change().unwrap_or(Time::ZERO))
    }

    fn last_change(&self) -> Option<Time> {
        self.subject.programs.last_fixed_time(&self.search.best)
    }

    /// Runs a candidate. If it passes, corrects its trigger. Returns whether there is a new best plan.
    fn first_or_aimed_again(&mut self, sketch: &Sketch, mut candidate: Plan) -> bool {
        for _ in 0..AIMS {
            if self.first(vec![candidate.clone()]) {
                return true;
            }
            // The answer that a fault waits for may now be another message, or come from another node.
            let run = self.trial.observed(&candidate).filter(|_| !self.search.is_over());
            let Some(aimed) = run.and_then(|run| sketch.aimed_again(&candidate, &run)) else { break };
            candidate = aimed;
        }
        false
    }

    /// The plan under its own seed if it has not run yet, or else under the first seed under which it has not.
    fn with_new_seed(&self, mut plan: Plan, others: &[Plan]) -> Plan {
        let mut seeds = 0..;
        while self.has_tried(&plan) || others.contains(&plan) {
            plan.seed = Seed(seeds.next().expect("the range has no end"));
        }
        plan
    }

    /// Runs the candidates that are new, in order, until one fails. Returns whether there is a new best plan.
    fn first(&mut self, mut candidates: Vec<Plan>) -> bool {
        candidates.dedup();
        candidates.retain(|plan| !self.has_tried(plan));
        let found = self.search.first(candidates.iter().cloned());
        candidates.truncate(found.map_or(usize::MAX, |index| index + 1));
        self.tried.extend(candidates.into_iter().map(Arc::new));
        found.is_some()
    }

    fn has_tried(&self, plan: &Plan) -> bool {
        self.tried.iter().any(|tried| **tried == *plan)
    }

    fn sketch(&self) -> Sketch {
        let Search { best, finding, .. } = &self.search;
        let sketch = Sketch::new(best, finding, self.trial.observed(best), self.keeps_timeline);
        if self.search.premise.has_timetable() { sketch.without_written_faults() } else { sketch }
    }
}
