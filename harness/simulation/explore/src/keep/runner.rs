//! Runs the plans of forms. Each result depends only on its plan, whatever the number of jobs.

use std::collections::BTreeMap;
use std::sync::atomic::{AtomicUsize, Ordering};

use stormglass_availability::LeadershipChange;
use stormglass_core::numbered::sort_by_number;
use stormglass_core::time::Time;
use stormglass_core::verdict::{Verdict, Violation};
use stormglass_plan::engine::InjectedFault;
use stormglass_plan::points::Reached;
use stormglass_subject::Simulation;

use super::drawing::Variant;
use super::form::Form;
use super::ground::Ground;
use super::situation::{Fact, Facts, facts, resumes, take_renames};
use crate::identity::Identity;
use crate::judging::JudgedRun;
use crate::judging::needs::Symptom;
use crate::names::{HANG, PANIC};
use crate::prepare::Trial;
use crate::run::copies::first_planned;
use crate::run::panics::Panic;
use crate::trying::pool::with_pool;
use crate::trying::{self, Start, Tried, Try};

/// The work of drawing and checking a plan, and that of each of its faults and triggers, in events.
const PLAN_COST: u64 = 200;
const STEP_COST: u64 = 20;
/// How many booted clusters are kept.
const BOOTS: usize = 4;

/// What one run has shown.
#[derive(Default)]
pub(super) struct Outcome {
    /// How it has failed, if it has.
    pub(super) symptom: Option<Symptom>,
    pub(super) facts: Facts,
    /// Whether the check counts what it judges.
    pub(super) has_cases: bool,
    /// Each kind of operation that was invoked, and whether one has succeeded.
    pub(super) operations: BTreeMap<&'static str, bool>,
    /// Its cost in events.
    pub(super) work: u64,
    /// When it stopped.
    pub(super) ended: Time,
    pub(super) faults: Vec<InjectedFault>,
    pub(super) reached: Vec<Reached>,
}

pub(super) struct Runner<'r> {
    pub(super) ground: &'r Ground,
    jobs: usize,
    copies: trying::Runner,
}

impl<'r> Runner<'r> {
    /// Runs of real programs share their boots, which cannot leave their thread.
    pub(super) fn new(ground: &'r Ground, jobs: usize) -> Runner<'r> {
        Runner { ground, jobs: if ground.is_costly() { 1 } else { jobs }, copies: trying::Runner::new(BOOTS) }
    }

    /// A plan that is invalid has no facts.
    pub(super) fn run_variant(&mut self, form: &Form, variant: Variant) -> Outcome {
        self.ground
            .draw(form, variant)
            .map_or(Outcome { work: PLAN_COST, ..Outcome::default() }, |trial| self.run(&trial))
    }

    /// The outcomes, in order.
    pub(super) fn run_all(&mut self, batch: &[(&Form, Variant)]) -> Vec<Outcome> {
        if self.jobs <= 1 {
            return batch.iter().map(|&(form, variant)| self.run_variant(form, variant)).collect();
        }
        let (ground, next) = (self.ground, AtomicUsize::new(0));
        let work = |()| {
            let indexes = std::iter::repeat_with(|| next.fetch_add(1, Ordering::Relaxed))
                .take_while(|&index| index < batch.len());
            Vec::from_iter(
                indexes
                    .map(|index| (index, Runner::new(ground, 1).run_variant(batch[index].0, batch[index].1))),
            )
        };
        let mut outcomes = with_pool(self.jobs.min(batch.len()), &|| Box::new(work), |pool| {
            Vec::from_iter(pool.start(std::iter::repeat(())).flatten())
        });
        sort_by_number(&mut outcomes, |it| it.0 as u64);
        outcomes.into_iter().map(|it| it.1).collect()
    }

    pub(super) fn run(&mut self, trial: &Trial) -> Outcome {
        let (ground, plan, mut seen) = (self.ground, &*trial.plan, Outcome::default());
        let booted = plan
            .boot
            .as_ref()
            .map_or(Time::ZERO, |boot| boot.until.min(ground.start()).min(first_planned(plan)));
        let mut look = |it: &dyn Simulation| {
            let scripted = it.scripted_plan();
            let plan = scripted.as_deref().unwrap_or(plan);
            seen.facts = facts(plan, it.injected_faults(), &it.history().outline(), it.last_election());
            (seen.ended, seen.faults, seen.reached) = (it.now(), it.injected_faults().to_vec(), it.reached());
            take_renames(&mut seen.reached, &mut seen.facts);
        };
        let mut outcome =
            self.copies.observe(Try::new(trial, &ground.check, Start::Booted(booted)), &mut look, |run| {
                outcome(ground, trial, run)
            });
        if trial.setup.engine.is_none() {
            outcome.facts.extend(seen.facts.iter().cloned());
            (outcome.ended, outcome.faults, outcome.reached) =
                (outcome.ended.max(seen.ended), seen.faults, seen.reached);
        }
        outcome
    }
}

fn outcome(ground: &Ground, trial: &Trial, run: Tried) -> Outcome {
    let (plan, check, mut outcome) = (&*trial.plan, &ground.check[..], Outcome::default());
    // In the kernel, the simulation itself shows this, even after a panic.
    if let (Some(_), Ok(JudgedRun { run, outline, .. })) = (&trial.setup.engine, &run.judged) {
        let election = run.leadership.iter().rfind(|it| matches!(it.what, LeadershipChange::BecameLeader(_)));
        outcome.facts = facts(plan, &run.injected_faults, outline, election.map(|it| it.at));
        (outcome.ended, outcome.faults) = (run.stats.ended, run.injected_faults.clone());
    }
    // Forms keep the premise of their own check only.
    let counts =
        |name: &str| ground.has_check(name) || [PANIC, HANG].contains(&name) && !ground.has_premise();
    match run.judged {
        Ok(JudgedRun { run, verdicts, outline, .. }) => {
            // An assertion at the end of a run may expect a system that has had its time to settle.
            let is_cut_off = plan.timeline.heal == plan.timeline.end
                && ground.scenario().is_some_and(|it| !it.phases.settle.is_zero());
            let is_unfair = |it: &Violation| {
                it.at >= Some(plan.timeline.end)
                    && is_cut_off
                    && plan.seed != ground.plan().seed
                    && trial.is_assertion(&it.check)
            };
            let violated = verdicts
                .iter()
                .filter(|it| it.violation().is_some_and(|it| counts(&it.check) && !is_unfair(it)));
            let violated = violated.min_by_key(|it| it.check() != check);
            outcome.symptom = violated.map(Symptom::of);
            let violated_at = violated.and_then(|it| it.violation()?.at);
            outcome.ended = outcome.ended.max(violated_at.unwrap_or_default());
            let is_open = |it: &Verdict| {
                (ground.has_check(it.check()) || [PANIC, HANG, "limits"].contains(&it.check()))
                    && !it.violation().is_some_and(is_unfair)
            };
            outcome.facts.extend((!verdicts.iter().any(is_open)).then_some(Fact::Decided));
            for it in outline.operations() {
                *outcome.operations.entry(it.op).or_default() |= it.outcome.ok().is_some();
            }
            let cases = || {
                [&ground.check].into_iter().chain(&ground.others).flat_map(|check| run.counts.cases_of(check))
            };
            outcome.has_cases = cases().next().is_some();
            let has_judged = cases().any(|cases| cases.judged > 0);
            outcome.facts.extend(has_judged.then_some(Fact::Judged));
            let has_resumed = resumes(&run.injected_faults, &outline, violated_at);
            outcome.facts.extend(has_resumed.then_some(Fact::Resumes));
        }
        Err(Panic { text, location }) => {
            let identity = Identity::of_panic(&text, location);
            outcome.symptom = counts(PANIC).then_some(Symptom::Violation(identity));
        }
    }
    outcome.facts.extend(outcome.symptom.is_some().then_some(Fact::Decided));
    let steps = (plan.faults.len() + plan.triggers().count()) as u64;
    Outcome { work: run.work + run.skipped + PLAN_COST + STEP_COST * steps, ..outcome }
}
