//! Runs many seeds of one case on all cores, and reports the results in order of seed.
//!
//! Every failing seed runs a second time with a trace, and so does a sample of the passing seeds. If the two runs
//! differ, that is a violation of its own: a run that cannot be repeated proves nothing.

mod dealer;
pub(crate) mod running;
pub(crate) mod script_tests;

use std::ops::{ControlFlow, Range};
use std::sync::Arc;
use std::time::Duration;

use stormglass_core::random::Seed;
use stormglass_plan::engine::Tracing;
use stormglass_plan::plan::Plan;
use stormglass_plan::problem::Problem;
use stormglass_subject::Simulation;

use crate::explain::audit::{self, Repeatable, audited_briefly, run_catching_panics};
use crate::explain::timeline::LastSteps;
use crate::prepare::Case;
use crate::prepare::survey::index_of;
use crate::report::Report;
use crate::run::repeat;
use running::{Running, Step, Work};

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
        let mut running = self.start(case, false, u64::MAX);
        loop {
            match running.step(Duration::from_secs(60))? {
                Step::Ready(report) => {
                    if each(report).is_break() {
                        return Ok(());
                    }
                }
                Step::Waiting => {}
                Step::Done => return Ok(()),
            }
        }
    }

    /// Begins to run the seeds. If it `diagnoses`, each failure says what it needs, so that those with different needs form different groups.
    /// From the seed `needed_until` on, no worker runs ahead of the caller.
    #[must_use]
    pub fn start(&self, case: &Case, diagnoses: bool, needed_until: u64) -> Running<Report> {
        let run = move |case: &Case, seed| {
            let mut result = case.with_tries(Seed(seed), &|seed| audited_briefly(&SeedOf(case, seed)));
            result.iter_mut().filter(|_| diagnoses).for_each(|report| case.diagnose(report));
            result
        };
        let (numbers, jobs, is_grouped) = (self.seeds.clone(), self.jobs, case.is_costly());
        Work { numbers, jobs, is_grouped, needed_until, run: Box::new(run), has_failed }.start(case)
    }
}

pub(crate) const fn has_failed(report: &Report) -> bool {
    report.verdict.violation().is_some()
}

/// Runs a seed, and runs it again if it failed or is in the sample, to verify that both runs are equal.
///
/// # Errors
/// If no plan can be drawn for the seed.
pub fn audited(case: &Case, seed: Seed) -> Result<Report, Problem> {
    let run = || audit::audited(&SeedOf(case, seed));
    // Finding the plan of an experiment has booted its stack already.
    if index_of(seed).is_some() { case.on_own_thread(run) } else { run() }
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
    if index_of(report.seed).is_some() {
        let again = audit::verified(&SeedOf(case, report.seed), report.clone(), tracing);
        return again.map_or_else(
            |_| report.clone(),
            |again| Report { diagnosis: report.diagnosis.clone(), ..again },
        );
    }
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
