//! Minimizes a failure of a real system. Candidates are run and judged by the violated check only.
//!
//! A panic is minimized like any other violation. A run that is not deterministic cannot be minimized.

use std::cell::Cell;
use std::collections::BTreeSet;
use std::panic::resume_unwind;
use std::sync::Arc;
use std::thread;

use stormglass_plan::kind::Kind;
use stormglass_plan::plan::OpenPlan;
use stormglass_plan::problem::Problem;
use stormglass_plan::scenario::Expect;
use stormglass_threads::outside::{is_fresh_thread, thread_builder};

use super::audit::audited;
use super::blame::{Blame, BlameSearch, Forks, Moment};
use super::candidates::{Candidates, CheckResult, run_check};
use super::checkpoints::are_copies_faithful;
use super::shrink::effort::slowness;
use super::shrink::{Attempt, Change, EndReason, Options, Progress, Signature, Size, costly, shrink_open};
use crate::names::PANIC;
use crate::prepare::Trial;
use crate::report::Report;
use crate::run::fresh_thread;
use crate::threads::{channel, spawn_in};

/// How many forks of a run decide whether a failure was inevitable.
const FORKS: u64 = 64;

/// A minimized failure.
pub struct Minimized {
    /// The size of the plan before and after.
    pub change: Change,
    /// The violation, which is the same as before.
    pub signature: Signature,
    /// The kinds of the remaining faults, as far as the closed enum has them.
    pub kinds: BTreeSet<Kind>,
    /// How many candidates were run.
    pub runs: u64,
    /// Why the search ended.
    pub ended: EndReason,
    /// When the failure became inevitable; `None` on engines other than the kernel, whose runs cannot be copied, and for
    /// systems whose runs are costly.
    pub moment: Option<Moment>,
    /// The minimized plan, as a file that can be replayed and kept.
    pub file: String,
    /// The traced run of the minimized plan.
    pub report: Report,
}

/// Minimizes a trial that violates the check of this name.
pub(crate) fn minimize(
    trial: Trial,
    check: &str,
    options: &Options<'_>,
    save: Option<&(dyn Fn(&str) + Sync)>,
) -> Result<Option<Minimized>, Problem> {
    on_fresh_thread(options, |options| minimize_here(trial, check, options, save))
}

fn minimize_here(
    trial: Trial,
    check: &str,
    options: &Options<'_>,
    save: Option<&(dyn Fn(&str) + Sync)>,
) -> Result<Option<Minimized>, Problem> {
    let trial = trial.checked_by(Some(vec![check.to_owned()]));
    let CheckResult { finding: Some(original), cause, work, observed } = run_check(&trial, check) else {
        return Ok(None);
    };
    let (start, is_costly) = (for_one_check(&trial, check), trial.system.facts().is_costly);
    let uses_copies = !is_costly && are_copies_faithful(&trial, work);
    let candidates = Candidates {
        correct_version: trial.correct_version()?,
        trial: &trial,
        original: &original.signature,
        cause,
        uses_copies,
    };
    let on_best = |plan: &Arc<OpenPlan>| {
        if let Some(save) = save
            && let Ok(file) =
                trial.with_plan(plan.clone()).and_then(|it| it.checked_by(plan.checks.clone()).file())
        {
            save(&file);
        }
    };
    let smallest = if is_costly {
        if cfg!(not(feature = "command")) {
            return Err(Problem::new(
                "system",
                "only the crate `stormglass` can minimize a system whose runs are costly",
            ));
        }
        let first = (Attempt { finding: Some(original.clone()), work }, observed);
        let last_fixed_time = trial.setup.subject.last_fixed_time(&trial.closed);
        costly::shrink(
            &|plan| candidates.run(plan, &mut Default::default()),
            start,
            first,
            last_fixed_time,
            options,
            &on_best,
        )
    } else {
        shrink_open(
            &|plan, checkpoints| candidates.run(plan, checkpoints).0,
            start,
            slowness(trial.system.facts()),
            options,
            &on_best,
        )
    };
    let Some(smallest) = smallest else { return Ok(None) };
    let small = trial.with_plan(Arc::new(smallest.plan.open()?))?.checked_by(smallest.plan.checks);
    let forks = Forks { min: FORKS, effort: options.effort, jobs: options.jobs, stop: options.stop };
    let moment = || {
        run_check(&small, check)
            .finding
            .map(|found| BlameSearch::new(&small, check, found.at, &forks).moment())
    };
    Ok(Some(Minimized {
        change: Change { before: Size::of_open(&trial.plan), after: Size::of_open(&small.plan) },
        signature: smallest.finding.signature,
        kinds: small.plan.faults.iter().filter_map(|fault| fault.inject.kind().closed()).collect(),
        runs: smallest.runs,
        ended: smallest.ended,
        report: audited(&small)?,
        file: small.file()?,
        moment: (small.setup.engine.is_none() && !is_costly)
            .then(|| moment().unwrap_or(Moment::NeverInevitable)),
    }))
}

/// The plan as it is kept: it names its engine, counts only this check, and says what it expects.
fn for_one_check(trial: &Trial, check: &str) -> OpenPlan {
    let mut plan = OpenPlan::clone(&trial.plan);
    // A system of a user may have a check with this name.
    let is_named = check != PANIC || trial.setup.subject.checks().iter().any(|info| info.name == check);
    plan.checks = Some(Vec::from_iter(is_named.then(|| check.to_owned())));
    plan.expect =
        Some(if plan.bug.is_some() { Expect::ViolatedBy(vec![check.to_owned()]) } else { Expect::Ok });
    plan.engine = trial.setup.engine.as_ref().map(|engine| engine.name.to_owned());
    plan
}

/// Finds out when the violation of this check became inevitable, and which faults it needs.
pub(crate) fn blame(trial: Trial, check: &str, forks: &Forks<'_>) -> Option<Blame> {
    let trial = trial.checked_by(Some(vec![check.to_owned()]));
    fresh_thread::run(&*trial.system, || {
        let found = run_check(&trial, check).finding?;
        Some(BlameSearch::new(&trial, check, found.at, forks).blame())
    })
}

/// Moves a whole search to a fresh thread, so that its short runs do not need one each. Its progress is reported on this thread.
fn on_fresh_thread<T: Send>(options: &Options<'_>, work: impl FnOnce(&Options<'_>) -> T + Send) -> T {
    if is_fresh_thread() {
        return work(options);
    }
    let Options { effort, jobs, stop, watch } = *options;
    let (sender, progress) = channel();
    let mut result = None;
    thread::scope(|scope| {
        let result = &mut result;
        let search = move || {
            // Waking the other thread takes longer than a short run.
            let last = Cell::new(None);
            let watch = |now: Progress| {
                if last.replace(Some((now.spent, now.best))) != Some((now.spent, now.best)) {
                    sender.send(now);
                }
            };
            *result = Some(work(&Options { effort, jobs, stop, watch: &watch }));
        };
        let search = spawn_in(scope, thread_builder(), Box::new(search));
        progress.for_each(watch);
        search.join().unwrap_or_else(|panic| resume_unwind(panic));
    });
    result.expect("the thread has ended without a panic")
}
