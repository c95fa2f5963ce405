//! Runs the nearest plans that pass. What they also show explains nothing, so a timeline prefers the rest.

use std::sync::Arc;

use stormglass_core::sorted::SortedSet;
use stormglass_core::time::Time;
use stormglass_core::trace::Kind;
use stormglass_core::verdict::Violation;
use stormglass_plan::plan::Plan;

use super::timeline::kind_of;
use crate::prepare::{Contrast, Trial};
use crate::run::copies::varied_from;
use crate::trying::{Runner, Start, Tried, Try};

/// How often the same plan is tried with other random choices, and how often if its system is costly.
const FORKS: u64 = 8;
const COSTLY_FORKS: u64 = 2;

pub(crate) fn of(trial: &Trial, violation: &Violation, runner: &mut Runner) -> Contrast {
    if trial.setup.engine.is_some() {
        return Contrast::default();
    }
    let (check, faults) = (&violation.check[..], &trial.plan.faults);
    let start = Time::from_nanos(varied_from(&trial.plan).as_nanos().saturating_sub(1));
    let mut passing = |trial: &Trial, salt: Option<u64>| {
        runner.run(Try { salt, traces: true, ..Try::new(trial, check, Start::unless_zero(start)) }, |run| {
            kinds_if_passing(run, check)
        })
    };
    let forks = if trial.system.facts().is_costly { COSTLY_FORKS } else { FORKS };
    let with_faults = (1..=forks).find_map(|salt| passing(trial, Some(salt)));
    let begun = faults.iter().filter(|fault| violation.at.is_none_or(|at| fault.at <= at)).count();
    let mut kept = vec![begun.saturating_sub(1), 0];
    kept.dedup();
    let without_faults = kept.into_iter().filter(|_| begun > 0).find_map(|count| {
        let mut plan = Plan::clone(&trial.plan);
        plan.faults.truncate(count);
        passing(&trial.with_plan(Arc::new(plan)).ok()?, None)
    });
    Contrast { with_faults, without_faults, ..Contrast::default() }
}

/// The kinds of the events in the trace of a run.
fn kinds_if_passing(run: Tried, check: &str) -> Option<SortedSet<String>> {
    let records = run.judged.ok().filter(|it| it.violation(check).is_none())?.run.trace?.records;
    Some(records.iter().filter(|record| record.kind == Kind::Event).map(kind_of).collect())
}
