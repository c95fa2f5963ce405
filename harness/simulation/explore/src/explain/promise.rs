//! Chooses the run that counts for a seed, if its scenario states what the system promises to survive.
//!
//! Every seed runs with all faults that it has drawn. If it fails, and has assumptions beyond the promise, it runs again without them. Any failure of
//! that run counts, and so does any violation in its neighbours. Replays, pages and minimizing then use the run that has failed. Otherwise the
//! first failure is beyond the promise: it is listed apart, and the gentler run supplies the counts and measurements of the seed.
//!
//! *Rejected*: drawing only promised faults. A team also wants to know what happens beyond its promise.

use std::sync::Arc;

use stormglass_core::coverage::Coverage;
use stormglass_core::random::Seed;
use stormglass_core::verdict::Verdict;
use stormglass_plan::diagnosis::BeyondPromise;
use stormglass_plan::engine::Tracing;
use stormglass_plan::problem::Problem;

use super::audit::{Repeatable as _, run_catching_panics};
use super::diagnosis::depends_on_plan;
use crate::identity::Identity;
use crate::judging::needs::{GentlerRuns, Symptom};
use crate::prepare::promise::Counted;
use crate::prepare::{Case, Trial};
use crate::report::{Report, TARGETS};

/// How many varied plans within the promise must pass before a failure is called beyond it, and how many if the system is costly.
const NEIGHBOURS: u64 = 32;
const COSTLY_NEIGHBOURS: u64 = 2;

const IS_GENTLER: &str =
    "This seed also fails with faults or disks beyond `promises`. The run shown here stays within them.";

impl Case {
    /// The trial that counts for a seed.
    pub(crate) fn counted_trial(&self, seed: Seed) -> Result<Trial, Problem> {
        let (trial, report) = self.settled(self.supported_trial(seed)?, seed, false)?;
        let (counted, _) = self.choose(&trial, seed, report)?;
        Ok(Trial { watch: None, ..trial_of(trial, &counted) })
    }

    /// The report of that trial.
    pub(crate) fn counted_report(&self, seed: Seed, tracing: Tracing) -> Result<Report, Problem> {
        let (trial, report) = self.settled(self.supported_trial(seed)?, seed, false)?;
        if self.setup.promises.is_empty() {
            return report.filter(|_| tracing == Tracing::Off).map_or_else(|| trial.report(tracing), Ok);
        }
        let (counted, report) = self.choose(&trial, seed, report)?;
        let mut report = match report.filter(|_| tracing == Tracing::Off) {
            Some(report) => report,
            None => run_catching_panics(&trial_of(trial, &counted), tracing)?,
        };
        match (counted, &mut report.verdict) {
            (Counted::Gentler(_), Verdict::Violated(violation)) => {
                violation.evidence.push(IS_GENTLER.to_owned());
            }
            (Counted::Beyond { drawn, failure, .. }, _) => {
                copy_faults(&drawn, &mut report);
                report.beyond_promise.push(*failure);
            }
            _ => {}
        }
        Ok(Report { seed, ..report })
    }

    /// Also returns the report of the chosen run, if that has just run. `drawn` is that of the trial.
    fn choose(
        &self,
        trial: &Trial,
        seed: Seed,
        drawn: Option<Report>,
    ) -> Result<(Counted, Option<Report>), Problem> {
        if !self.setup.repeats() || trial.unpromised().is_empty() {
            return Ok((Counted::Drawn, drawn));
        }
        if let Some(counted) = self.recent.get(seed) {
            return Ok((counted, None));
        }
        let (counted, report) = self.on_own_thread(|| search(trial, drawn))?;
        self.recent.add(seed, counted.clone());
        Ok((counted, Some(report)))
    }
}

fn trial_of(drawn: Trial, counted: &Counted) -> Trial {
    match counted {
        Counted::Drawn => drawn,
        Counted::Gentler(gentler) | Counted::Beyond { gentler, .. } => {
            drawn.gentler(gentler.clone()).expect("it has run before")
        }
    }
}

fn search(trial: &Trial, drawn: Option<Report>) -> Result<(Counted, Report), Problem> {
    let run = |trial: &Trial| run_catching_panics(trial, Tracing::Off);
    let (drawn, unpromised) = (drawn.map_or_else(|| run(trial), Ok)?, trial.unpromised());
    let may_be_beyond = !drawn.verdict.is_ok() && drawn.verdicts.iter().all(depends_on_plan);
    let Some(gentler) = may_be_beyond.then(|| trial.gentler(Arc::new(trial.without(&unpromised)))).flatten()
    else {
        return Ok((Counted::Drawn, drawn));
    };
    let report = run(&gentler)?;
    if report.verdict.violation().is_some() {
        return Ok((Counted::Gentler(gentler.plan), report));
    }
    if !report.verdict.is_ok() {
        return Ok((Counted::Drawn, drawn));
    }
    let mut runs = GentlerRuns::default();
    runs.add_passed(gentler.plan.clone());
    let varied = if trial.system.facts().is_costly { COSTLY_NEIGHBOURS } else { NEIGHBOURS };
    for neighbour in trial.neighbours(&unpromised, varied).filter_map(|plan| trial.gentler(Arc::new(plan))) {
        let report = run(&neighbour)?;
        if report.verdict.violation().is_some() {
            return Ok((Counted::Gentler(neighbour.plan), report));
        }
        runs.add_passed(neighbour.plan);
    }
    // This search takes other ways, and can still arrive within the promise.
    let (gentlest, needs) = runs.search(trial, &Symptom::of(&drawn.verdict));
    if gentlest.unpromised().is_empty() {
        let report = run(&gentlest)?;
        return Ok(if report.verdict.is_ok() {
            (Counted::Drawn, drawn)
        } else {
            (Counted::Gentler(gentlest.plan), report)
        });
    }
    let check = drawn.verdict.check().to_owned();
    let identity = Identity::of_report(&drawn).map_or_else(|| check.clone(), |it| it.to_string());
    let message = match &drawn.host_names.verdict(&drawn.verdict) {
        Verdict::Violated(violation) => violation.summary.clone(),
        Verdict::Unknown(undecided) => format!("it could not decide: {}", undecided.reason),
        Verdict::Ok => unreachable!("the run has failed"),
    };
    let kind = format!("{identity}; needs {}", needs.classes());
    let failure = Box::new((kind, BeyondPromise { seed: drawn.seed, check, message, needs }));
    Ok((Counted::Beyond { gentler: gentler.plan, drawn: Arc::new(drawn), failure }, report))
}

/// The seed has injected the faults of its drawn run, so the report counts those. A run that has panicked has no such counts.
fn copy_faults(drawn: &Report, report: &mut Report) {
    let is_of_faults = |(_, cases): &(String, Coverage)| cases.of == TARGETS;
    if !drawn.effects.is_empty() {
        (report.faults, report.effects) = (drawn.faults, drawn.effects.clone());
        report.counts.cases.retain(|it| !is_of_faults(it));
        report.counts.cases.extend(drawn.counts.cases.iter().filter(|it| is_of_faults(it)).cloned());
    }
}
