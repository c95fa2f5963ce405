//! Minimizes a failure of a real system. Candidates are run and judged by the violated check only.
//!
//! A panic is minimized like any other violation. A run that is not deterministic cannot be minimized.

use std::cell::Cell;
use std::collections::BTreeSet;
use std::panic::resume_unwind;
use std::sync::Arc;
use std::thread;

use stormglass_core::time::Time;
use stormglass_core::verdict::Violation;
use stormglass_plan::engine::Tracing;
use stormglass_plan::kind::Kind;
use stormglass_plan::plan::Plan;
use stormglass_plan::problem::Problem;
use stormglass_plan::scenario::Expect;
use stormglass_threads::outside::{is_fresh_thread, thread_builder};

use super::audit::{audited, run_catching_panics};
use super::blame::{Blame, BlameSearch, CostlyBlame, Forks, Moment};
use super::candidates::{Candidates, CheckResult, resume_check, run_check};
use super::shrink::effort::slowness;
use super::shrink::premise::Premise;
use super::shrink::{
    Attempt, Change, Effort, EndReason, Options, Progress, Signature, Size, Smallest, costly, shrink_open,
};
use super::{contrast, diagnosis};
use crate::judging::known;
use crate::names::PANIC;
use crate::prepare::{Contrast, Setup, Trial, Watch};
use crate::report::Report;
use crate::run::copies::{self, Copies};
use crate::run::panics::catch_panic;
use crate::run::{boots, fresh_thread, repeat};
use crate::threads::{channel, spawn_in};
use crate::trying::{Runner, Start, are_copies_faithful};

/// How many forks of a run decide whether a failure was inevitable.
const FORKS: u64 = 64;
/// The same for real programs. So few prove nothing, but the result says how many there were.
const COSTLY_FORKS: u64 = 4;

/// A minimized failure.
pub struct Minimized {
    /// The size of the plan before and after.
    pub change: Change,
    /// The violation, which is the same as before.
    pub signature: Signature,
    /// The kinds of the remaining faults.
    pub kinds: BTreeSet<Kind>,
    /// How many candidates were run.
    pub runs: u64,
    /// Why the search ended.
    pub ended: EndReason,
    /// When the failure became inevitable; `None` on engines other than the kernel, whose runs cannot be copied, and for
    /// costly systems other than real programs, and for their tries with the default effort.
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
    let trial = only_for(trial, check);
    let first = minimize_once(&trial, check, options, save)?;
    // On a harsh disk, a smaller plan can show the same symptom for another reason. The search then begins again on a usual disk.
    let finished = first.as_ref().filter(|it| it.ended != EndReason::Stopped);
    match finished.and_then(|it| diagnosis::on_usual_disk(&trial, &it.report)) {
        Some(gentler) => Ok(minimize_once(&gentler, check, options, save)?.or(first)),
        None => Ok(first),
    }
}

fn minimize_once(
    trial: &Trial,
    check: &str,
    options: &Options<'_>,
    save: Option<&(dyn Fn(&str) + Sync)>,
) -> Result<Option<Minimized>, Problem> {
    on_other_thread(&trial.setup, options, |options| {
        let minimizing = Minimizing { trial, check, options, save };
        match trial.system.facts().is_costly {
            false => minimizing.cheap(),
            true if cfg!(feature = "costly") => minimizing.costly(true),
            true => Err(Problem::new(
                "system",
                "only the crate `stormglass` can minimize a system whose runs are costly",
            )),
        }
    })
}

/// The trial in which only this check counts. Telling known failures apart can cost a further run each time, so they remain listed only
/// if one comes before the violation.
fn only_for(trial: Trial, check: &str) -> Trial {
    let mut trial = trial.checked_by(Some(vec![check.to_owned()]));
    if !known::comes_first(&trial, check) {
        trial.setup.known = Arc::default();
    }
    trial
}

/// A failing trial, in which only the violated check counts.
struct Minimizing<'m> {
    trial: &'m Trial,
    check: &'m str,
    options: &'m Options<'m>,
    save: Option<&'m (dyn Fn(&str) + Sync)>,
}

impl Minimizing<'_> {
    fn cheap(&self) -> Result<Option<Minimized>, Problem> {
        let Minimizing { trial, check, options, .. } = *self;
        let CheckResult { finding: Some(finding), identity: Some(identity), failed, cause, work, .. } =
            run_check(trial, check)
        else {
            return Ok(None);
        };
        let uses_copies = are_copies_faithful(trial, work);
        let premise = &Premise::of(trial, check, &finding, failed);
        let candidates = Candidates {
            correct_version: trial.correct_version()?,
            trial,
            original: &identity,
            premise,
            cause,
            start: if uses_copies { Start::Best } else { Start::Beginning },
        };
        let run = |plan: &Arc<Plan>, runner: &mut Runner| candidates.run(plan, runner).0;
        let (start, slowness) = (for_one_check(trial, check), slowness(trial.system.facts()));
        let Some(smallest) = shrink_open(&run, start, premise, slowness, options, &|plan| self.save(plan))
        else {
            return Ok(None);
        };
        let small = self.trial_of(&smallest)?;
        let (report, forks) = (audited(&small)?, self.forks(FORKS));
        let moment = || {
            let found = run_check(&small, check).finding;
            found
                .map_or(Moment::NeverInevitable, |it| BlameSearch::new(&small, check, it.at, &forks).moment())
        };
        self.result(smallest, &small, report, small.setup.engine.is_none().then(moment)).map(Some)
    }

    /// If a copy turns out to differ from a run from the boot, the search begins again without copies.
    fn costly(&self, may_copy: bool) -> Result<Option<Minimized>, Problem> {
        let Minimizing { trial, check, options, .. } = *self;
        let mut runner = Runner::default();
        if may_copy {
            runner.hosts = boots::with_copies(|own| std::mem::replace(own, Copies::new(copies::USUAL)));
        }
        let start = for_one_check(trial, check);
        let first = trial.with_plan(Arc::new(start.clone()))?;
        let CheckResult { finding: Some(finding), identity: Some(identity), failed, cause, work, observed } =
            resume_check(&first, check, Start::Best, &mut runner)
        else {
            return Ok(None);
        };
        let premise = &Premise::of(trial, check, &finding, failed);
        let candidates = Candidates {
            correct_version: trial.correct_version()?,
            trial,
            original: &identity,
            premise,
            cause,
            start: Start::Best,
        };
        let uses_copies = runner.hosts.serve(trial);
        let is_short = trial.setup.tried.is_some() && options.effort == Effort::DEFAULT;
        let failure = costly::Failure {
            is_short,
            subject: &trial.setup.subject,
            facts: trial.system.facts(),
            plan: start,
            premise,
            run: (Attempt { finding: Some(finding), work }, observed),
        };
        // Each further thread would boot the system again, for candidates that are often not needed.
        let options = Options { jobs: if uses_copies { 1 } else { options.jobs }, ..*options };
        let run = |plan: &Arc<Plan>, runner: &mut Runner| candidates.run(plan, runner);
        let smallest = costly::shrink(&run, failure, &mut runner, &options, &|plan| self.save(plan));
        let Some(smallest) = smallest else { return Ok(None) };
        let small = self.trial_of(&smallest)?;
        if !uses_copies {
            return self.result(smallest, &small, audited(&small)?, None).map(Some);
        }
        if smallest.ended == EndReason::Stopped {
            boots::with_copies(|own| *own = runner.hosts);
            return self.hurried(smallest, small).map(Some);
        }
        let copied = catch_panic(|| runner.hosts.resume(&small, &[], Time::MAX).finish()).ok();
        let tracing = repeat::tracing(copied.as_ref().map_or(0, |run| run.stats.events), smallest.finding.at);
        let violation = Violation { at: smallest.finding.at, ..Violation::new(check, "") };
        let contrast = (tracing == Tracing::On).then(|| contrast::of(&small, &violation, &mut runner));
        let forks = self.forks(COSTLY_FORKS);
        // A try has its fault at the decisive point.
        let blamed = (!is_short)
            .then(|| CostlyBlame::new(&small, check, smallest.finding.at, &forks, &mut runner).summarize());
        let (without_each_fault, moment) = blamed.unzip();
        boots::with_copies(|own| *own = runner.hosts);
        let contrast = Contrast {
            without_each_fault: without_each_fault.unwrap_or_default(),
            ..contrast.unwrap_or_default()
        };
        let small = Trial { contrast: Some(Arc::new(contrast)), ..small };
        let audit = boots::Audit::begin();
        let report = Report { trace: None, ..run_catching_panics(&small, tracing)? };
        drop(audit);
        if copied.is_some_and(|copied| copied.digest != report.digest) {
            return self.costly(false);
        }
        self.result(smallest, &small, report, moment).map(Some)
    }

    /// The user waits, so this takes one run from a copy of the boot. The file lacks the list of the real files that it reads.
    fn hurried(&self, smallest: Smallest, small: Trial) -> Result<Minimized, Problem> {
        let small = Trial {
            watch: Some(Arc::new(Watch { is_hurried: true, ..Watch::default() })),
            contrast: Some(Arc::default()),
            ..small
        };
        let report = Report { trace: None, ..run_catching_panics(&small, Tracing::On)? };
        let file = stormglass_files::to_toml(&small.plan).map_err(|why| Problem::new("", why.to_string()))?;
        self.minimized(smallest, &small, (report, file), None)
    }

    /// Saves the best plan so far. It lacks the list of the real files that it reads, because that takes a run.
    fn save(&self, plan: &Plan) {
        if let Some(save) = self.save
            && let Ok(file) = stormglass_files::to_toml(plan)
        {
            save(&file);
        }
    }

    fn trial_of(&self, Smallest { plan, .. }: &Smallest) -> Result<Trial, Problem> {
        Ok(self.trial.with_plan(Arc::new(plan.clone()))?.checked_by(plan.checks.clone()))
    }

    const fn forks(&self, min: u64) -> Forks<'_> {
        Forks { min, effort: self.options.effort, jobs: self.options.jobs, stop: self.options.stop }
    }

    fn result(
        &self,
        smallest: Smallest,
        small: &Trial,
        mut report: Report,
        moment: Option<Moment>,
    ) -> Result<Minimized, Problem> {
        diagnosis::add(small, &mut report, false);
        self.minimized(smallest, small, (report, small.file()?), moment)
    }

    fn minimized(
        &self,
        smallest: Smallest,
        small: &Trial,
        (report, file): (Report, String),
        moment: Option<Moment>,
    ) -> Result<Minimized, Problem> {
        Ok(Minimized {
            change: Change { before: size(self.trial)?, after: size(small)? },
            signature: smallest.finding.signature,
            kinds: small.plan.faults.iter().map(|fault| fault.inject.kind()).collect(),
            runs: smallest.runs,
            ended: smallest.ended,
            report,
            file,
            moment,
        })
    }
}

/// With a script, it is the size of the run, which uses only a part of the plan and adds faults to it.
fn size(trial: &Trial) -> Result<Size, Problem> {
    let size = Size::of_open(&trial.plan);
    if trial.plan.script.is_none() {
        return Ok(size);
    }
    let Report { invoked, faults, stats, .. } = run_catching_panics(trial, Tracing::Off)?;
    Ok(Size {
        operations: invoked,
        faults,
        clients: size.clients - 1,
        span: stats.ended.since(Time::ZERO),
        ..size
    })
}

/// The plan as it is kept: it names its engine, counts only this check, and says what it expects.
pub(crate) fn for_one_check(trial: &Trial, check: &str) -> Plan {
    let mut plan = Plan::clone(&trial.plan);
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
    let trial = only_for(trial, check);
    fresh_thread::run(&*trial.system, || {
        if cfg!(feature = "costly") && trial.system.facts().is_costly && trial.setup.engine.is_none() {
            let mut runner = Runner::new(copies::USUAL);
            let found = resume_check(&trial, check, Start::Best, &mut runner).finding?;
            return Some(CostlyBlame::new(&trial, check, found.at, forks, &mut runner).blame());
        }
        let found = run_check(&trial, check).finding?;
        Some(BlameSearch::new(&trial, check, found.at, forks).blame())
    })
}

/// Moves a whole search to a fresh thread, so that its short runs do not need one each, or to the thread that has its boot. Its progress is reported on this thread.
fn on_other_thread<T: Send>(
    setup: &Setup,
    options: &Options<'_>,
    work: impl FnOnce(&Options<'_>) -> T + Send,
) -> T {
    if is_fresh_thread() && setup.residents.is_none() {
        return work(options);
    }
    let Options { effort, jobs, stop, watch } = *options;
    let (sender, progress) = channel();
    let mut result = None;
    thread::scope(|scope| {
        let result = &mut result;
        let search = move || {
            *result = Some(setup.on_own_thread(move || {
                // Waking the other thread takes longer than a short run.
                let last = Cell::new(None);
                let watch = |now: Progress| {
                    if last.replace(Some((now.spent, now.best))) != Some((now.spent, now.best)) {
                        sender.send(now);
                    }
                };
                work(&Options { effort, jobs, stop, watch: &watch })
            }));
        };
        let search = spawn_in(scope, thread_builder(), Box::new(search));
        progress.for_each(watch);
        search.join().unwrap_or_else(|panic| resume_unwind(panic));
    });
    result.expect("the thread has ended without a panic")
}
