//! Searches for the form that fails most often for its cost, and measures forms.
//!
//! Each run has another seed and other times. A changed form runs once, and stays in the search only if that run fails. So the forms that stay
//! tend to fail often, and further runs tell the best of them from the lucky ones.

use stormglass_core::random::{CausalId, Draws, Purpose};

use super::drawing::Variant;
use super::evidence::{FormName, Measured};
use super::form::Form;
use super::mutation::Mutator;
use super::runner::{Outcome, Runner};
use super::situation::Facts;
use crate::judging::needs::Symptom;

/// Runs of a costly system take turns on this many boots, none of which is that of the exact plan.
pub(super) const BOOTS: u64 = 3;
/// How many runs are chosen at once.
const BATCH: u64 = 12;
/// A form is good enough if it fails once for the work of this many seeds.
const SEEDS_PER_FAILURE: u64 = 2;

pub(super) struct Tuner<'t> {
    pub(super) runner: Runner<'t>,
    /// The failure to count. `None` if the exact plan passes, and then any failure counts.
    pub(super) symptom: Option<Symptom>,
    /// The work of one seed of the scenario.
    pub(super) seed: u64,
    /// How many runs it has made. No two have the same number, and none has that of a run of the tests.
    pub(super) runs: u64,
    /// Gets that count, and returns whether to go on.
    pub(super) watch: &'t dyn Fn(u64) -> bool,
}

struct Candidate {
    form: Form,
    runs: u64,
    failed: u64,
    work: u64,
    /// The work for one failure that was expected before it ran.
    prior: f64,
}

impl Candidate {
    /// Its failures for a unit of work, this many standard deviations above the estimate. Each fault has a small price.
    fn rate(&self, deviations: f64) -> f64 {
        let (failed, faults) = (self.failed as f64 + 1.0, self.form.faults.len() + self.form.repeated.len());
        (failed + deviations * failed.sqrt()) / (self.work as f64 + self.prior) / (1.0 + faults as f64 / 32.0)
    }
}

/// The index of the first one with the highest rate.
fn best(pool: &[Candidate], deviations: f64) -> usize {
    (0..pool.len())
        .min_by(|&one, &other| pool[other].rate(deviations).total_cmp(&pool[one].rate(deviations)))
        .unwrap_or_default()
}

/// One run of a measurement.
pub(super) struct Sample {
    pub(super) variant: Variant,
    pub(super) has_failed: bool,
    pub(super) facts: Facts,
    work: u64,
}

impl Tuner<'_> {
    fn run(&mut self, forms: &[&Form]) -> Vec<Sample> {
        let variant = |run: u64| Variant { number: u64::from(u32::MAX) + run, boot: u64::MAX - run % BOOTS };
        let batch = Vec::from_iter(forms.iter().copied().zip((self.runs..).map(variant)));
        self.runs += batch.len() as u64;
        let outcomes = self.runner.run_all(&batch).into_iter().zip(batch);
        let is_meant = |found: Symptom| self.symptom.as_ref().is_none_or(|it| it.resembles(&found));
        outcomes
            .map(|(Outcome { symptom, facts, work, .. }, (_, variant))| Sample {
                variant,
                has_failed: symptom.is_some_and(is_meant),
                facts,
                work,
            })
            .collect()
    }

    /// The best form that this much work finds, starting from these.
    pub(super) fn tune(&mut self, first: Vec<Form>, mutator: &Mutator<'_>, budget: u64) -> Option<Form> {
        let is_costly = self.runner.ground.is_costly();
        if first.len() == 1 && first[0].seeds_with.is_some() {
            return first.into_iter().next();
        }
        let prior = if is_costly { budget / 8 } else { self.seed * 20 } as f64;
        let mut pool = Vec::from_iter(first.into_iter().map(|form| Candidate {
            form,
            runs: 0,
            failed: 0,
            work: 0,
            prior,
        }));
        let (draws, mut work) = (&mut Draws::new(CausalId::from_u64(self.runs), Purpose::Nemesis), 0);
        let seed = self.seed;
        let is_enough = |it: &Candidate| match is_costly {
            true => it.failed >= 2 && it.failed * 3 >= it.runs * 2,
            false => {
                it.failed >= 12
                    && (it.work <= it.failed * seed * SEEDS_PER_FAILURE || it.failed * 2 >= it.runs)
            }
        };
        while work < budget && !is_enough(pool.get(best(&pool, -0.8))?) && (self.watch)(self.runs) {
            let (leader, hope) = (best(&pool, -0.5), best(&pool, 1.0));
            let is_lost = pool[leader].failed == 0 || pool[leader].form.seeds_with.is_some();
            let mut untried =
                (0..pool.len()).filter(|&index| is_costly && is_lost && work > 0 && pool[index].runs == 0);
            let mut choose = |place: u64| {
                if let Some(index) = untried.next() {
                    return (index, None);
                }
                if place < if is_lost { BATCH / 4 } else { BATCH / 2 }
                    && (!is_costly || place == 0 || pool[hope].runs == 0)
                {
                    return (hope, None);
                }
                let parent = if is_lost {
                    draws.below(pool.len() as u64) as usize
                } else if place.is_multiple_of(3) {
                    hope
                } else {
                    leader
                };
                let form = &pool[parent].form;
                let changed = match draws.below(if is_lost { 2 } else { 5 }) {
                    0 if !is_costly => {
                        mutator.mutated(&mutator.distilled(form, draws), draws.below(3), draws)
                    }
                    _ => mutator.mutated(form, 1 + draws.below(if is_lost { 8 } else { 3 }), draws),
                };
                (parent, (changed != *form).then_some(changed))
            };
            let batch = Vec::from_iter((0..if is_costly { BOOTS } else { BATCH }).map(&mut choose));
            let samples = self.run(&Vec::from_iter(
                batch.iter().map(|(index, changed)| changed.as_ref().unwrap_or(&pool[*index].form)),
            ));
            for ((index, changed), sample) in batch.into_iter().zip(samples) {
                work += sample.work;
                if let Some(form) = changed {
                    let prior = 1.0 / pool[leader].rate(0.0);
                    pool.extend(sample.has_failed.then_some(Candidate {
                        form,
                        runs: 0,
                        failed: 0,
                        work: 0,
                        prior,
                    }));
                } else {
                    let it = &mut pool[index];
                    (it.runs, it.failed, it.work) =
                        (it.runs + 1, it.failed + u64::from(sample.has_failed), it.work + sample.work);
                }
            }
        }
        let index = if pool.iter().all(|it| it.failed == 0) { 0 } else { best(&pool, -0.8) };
        pool.into_iter().nth(index).map(|it| it.form)
    }

    /// Runs a form until it has failed often enough to know its rate, or until it has had this much work.
    pub(super) fn sample(&mut self, form: &Form, budget: u64) -> Vec<Sample> {
        let (batch, enough) = if self.runner.ground.is_costly() { (BOOTS, 6) } else { (BATCH, 30) };
        let enough = if self.symptom.is_some() { enough } else { 1 };
        let (mut samples, mut work, mut failed) = (Vec::new(), 0, 0);
        while samples.is_empty()
            || work < budget && failed < enough && samples.len() < 20_000 && (self.watch)(self.runs)
        {
            for sample in self.run(&vec![form; batch as usize]) {
                (work, failed) = (work + sample.work, failed + u32::from(sample.has_failed));
                samples.push(sample);
            }
        }
        samples
    }
}

/// The situation of a form is what its failing runs have in common. If none has failed, it is what most of its runs have in common with
/// the exact run, which has the facts `exact`.
pub(super) fn measured(form: FormName, samples: &[Sample], exact: &Facts) -> Measured {
    let failing = Vec::from_iter(samples.iter().filter(|it| it.has_failed));
    let situation = match &failing[..] {
        [] => exact
            .iter()
            .filter(|fact| 2 * samples.iter().filter(|it| it.facts.contains(*fact)).count() >= samples.len())
            .cloned()
            .collect(),
        [first, ..] => first
            .facts
            .iter()
            .filter(|fact| failing.iter().all(|it| it.facts.contains(*fact)))
            .cloned()
            .collect(),
    };
    let cost = samples.iter().map(|it| it.work).sum::<u64>() / samples.len() as u64;
    let mut it = Measured {
        form,
        runs: 0,
        measured: samples.len() as u32,
        failed: Some(failing.len() as u32),
        occurred: 0,
        situation,
        cost,
    };
    it.occurred = samples.iter().filter(|sample| it.occurs_in(&sample.facts)).count() as u32;
    it
}
