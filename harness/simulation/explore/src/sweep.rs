//! Runs many seeds of one case on all cores, and reports the results in order of seed.
//!
//! Every failing seed runs a second time with a trace, and so does a sample of the passing seeds. If the two runs
//! differ, that is a violation of its own: a run that cannot be repeated proves nothing.

mod dealer;
pub(crate) mod script_tests;

use std::ops::{ControlFlow, Range};
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, mpsc};
use std::thread;

use stormglass_core::random::Seed;
use stormglass_core::sorted::SortedMap;
use stormglass_plan::engine::Tracing;
use stormglass_plan::plan::Plan;
use stormglass_plan::problem::Problem;
use stormglass_plan::scenario::Expect;
use stormglass_subject::Simulation;

use crate::explain::audit::{self, Repeatable, audited_briefly, run_catching_panics};
use crate::explain::timeline::LastSteps;
use crate::prepare::Case;
use crate::report::Report;
use crate::run::{boots, repeat};
use crate::threads::{channel, spawn_in};
use dealer::Dealer;

pub use crate::names::{ABORT, WORKER};

/// The seeds to run, and how many at once.
#[derive(Clone, Debug)]
pub struct Sweep {
    /// The seeds, in order.
    pub seeds: Range<u64>,
    /// How many run at once. This changes only the time it takes.
    pub jobs: usize,
}

impl Sweep {
    /// Runs the seeds and passes each report, without a timeline, to `each`, in order of seed, until all are done or `each` returns `Break`.
    ///
    /// # Errors
    /// If no plan can be drawn for a seed: the problem of the first such seed.
    pub fn run(&self, case: &Case, mut each: impl FnMut(Report) -> ControlFlow<()>) -> Result<(), Problem> {
        self.run_each(case, false, &mut each)
    }

    /// As [`Sweep::run`], and each unexpected failure says what it needs, so that those with different needs form different groups.
    ///
    /// # Errors
    /// As [`Sweep::run`].
    pub fn run_diagnosing(
        &self,
        case: &Case,
        expect: &Expect,
        each: &mut dyn FnMut(Report) -> ControlFlow<()>,
    ) -> Result<(), Problem> {
        self.run_each(case, expect.is_ok(), each)
    }

    /// Without types, so that it is compiled once.
    fn run_each(
        &self,
        case: &Case,
        diagnoses: bool,
        each: &mut dyn FnMut(Report) -> ControlFlow<()>,
    ) -> Result<(), Problem> {
        let run = |seed| {
            let mut result = case.with_tries(Seed(seed), &|seed| audited_briefly(&SeedOf(case, seed)));
            result.iter_mut().filter(|_| diagnoses).for_each(|report| case.diagnose(report));
            result
        };
        self.run_in_order(case, case.is_costly(), &run, each)
    }

    /// Calls `run` on the workers for each number of `seeds`. If they are grouped, a worker stays with one group. The boots stay with the case.
    pub(crate) fn run_in_order(
        &self,
        case: &Case,
        is_grouped: bool,
        run: &(dyn Fn(u64) -> Result<Report, Problem> + Sync),
        each: &mut dyn FnMut(Report) -> ControlFlow<()>,
    ) -> Result<(), Problem> {
        let (dealer, stop) = (Dealer::new(self.seeds.clone(), is_grouped), AtomicBool::new(false));
        // The channel is bounded: workers that are far ahead of a slow seed wait, so that results do not pile up.
        let (sender, results) = mpsc::sync_channel(self.jobs * 256);
        thread::scope(|scope| {
            for _ in 0..self.jobs.max(1) {
                let (sender, dealer, stop) = (sender.clone(), &dealer, &stop);
                let worker = thread::Builder::new().name(WORKER.to_owned());
                let work = move || {
                    let (mut last, mut has_failed) = (None, false);
                    while !stop.load(Ordering::Relaxed)
                        && let Some(seed) = dealer.next(last)
                    {
                        last = Some(seed);
                        let result = run(seed);
                        // Many sweeps end at their first failure, and would have to wait for the next seed. So it begins only when the
                        // receipt of this failure is dropped.
                        let fails = result.as_ref().is_ok_and(|report| report.verdict.violation().is_some());
                        let (receipt, handled) = (fails && !has_failed).then(channel::<()>).unzip();
                        has_failed |= fails;
                        if sender.send((seed, result, receipt)).is_err() {
                            break;
                        }
                        handled.into_iter().flatten().for_each(drop);
                    }
                };
                let work = move || match case.setup.residents {
                    Some(_) => case.on_own_thread(work),
                    None => {
                        let _boots = boots::Scope::sharing();
                        work();
                    }
                };
                spawn_in(scope, worker, Box::new(work));
            }
            drop(sender);
            let mut early = SortedMap::new();
            let mut wanted = self.seeds.start;
            let mut outcome = Ok(());
            'sweep: for (seed, result, _receipt) in &results {
                early.insert(seed, result);
                while let Some(result) = early.remove(&wanted) {
                    wanted += 1;
                    let flow = match result {
                        Ok(report) => each(report),
                        Err(problem) => {
                            outcome = Err(problem);
                            ControlFlow::Break(())
                        }
                    };
                    if flow.is_break() {
                        stop.store(true, Ordering::Relaxed);
                        break 'sweep;
                    }
                }
            }
            // Unblocks the workers that are waiting.
            results.into_iter().for_each(drop);
            outcome
        })
    }
}

/// Runs a seed, and runs it again if it failed or is in the sample, to verify that both runs are equal.
///
/// # Errors
/// If no plan can be drawn for the seed.
pub fn audited(case: &Case, seed: Seed) -> Result<Report, Problem> {
    audit::audited(&SeedOf(case, seed))
}

/// The report with the timeline of its violation, and with what that needs. Reports of a sweep have neither.
pub fn with_timeline(case: &Case, mut report: Report) -> Report {
    case.diagnose(&mut report);
    let check = report.verdict.check();
    if report.verdict.violation().is_none()
        || !report.timeline.is_empty()
        || ["determinism", ABORT].contains(&check)
    {
        return report;
    }
    let tracing = repeat::tracing(report.stats.events, report.verdict.violation().and_then(|it| it.at));
    match run_catching_panics(&SeedOf(case, report.seed), tracing) {
        Ok(again) if again.digest == report.digest => {
            Report { trace: None, diagnosis: report.diagnosis, ..again }
        }
        _ => report,
    }
}

/// Runs a seed with a trace. If the run panics, the trace ends there.
///
/// # Errors
/// If no plan can be drawn for the seed.
pub fn traced(case: &Case, seed: Seed, tracing: Tracing) -> Result<Report, Problem> {
    let mut report = run_catching_panics(&SeedOf(case, seed), tracing)?;
    report.trace = report.trace.or_else(|| case.trace_until_panic(seed, tracing));
    Ok(report)
}

struct SeedOf<'c>(&'c Case, Seed);

impl Repeatable for SeedOf<'_> {
    fn seed(&self) -> Seed {
        self.1
    }

    fn repeats(&self) -> bool {
        self.0.repeats()
    }

    fn report(&self, tracing: Tracing) -> Result<Report, Problem> {
        self.0.run(self.1, tracing)
    }

    fn last_steps(&self) -> Option<LastSteps> {
        self.0.last_steps(self.1)
    }

    fn start(&self) -> Result<(Arc<Plan>, Box<dyn Simulation>), Problem> {
        self.0.start(self.1)
    }
}
