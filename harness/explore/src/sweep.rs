//! Runs many seeds of one case on all cores, and reports the results in order of seed.
//!
//! Every failing seed runs a second time with a trace, and so does a sample of the passing seeds. If the two runs
//! differ, that is a violation of its own: a run that cannot be repeated proves nothing.

use std::collections::BTreeMap;
use std::ops::{ControlFlow, Range};
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};
use std::sync::mpsc;
use std::thread;

use stormglass_core::random::Seed;
use stormglass_core::verdict::{Verdict, Violation};
use stormglass_plan::engine::Tracing;
use stormglass_plan::problem::Problem;

use crate::case::Case;
use crate::judging::reported_limit;
use crate::minimized::PANIC;
use crate::outside::OUTSIDE;
use crate::panics::catch_panic;
use crate::report::Report;
use crate::timeline;

/// One in this many passing seeds runs twice.
const SAMPLE_INTERVAL: u64 = 32;

/// The name of the threads that run seeds. Their panics become verdicts, so panic hooks need not print them.
pub const WORKER: &str = "stormglass-seed";

/// The check that a run violates if it ends its process: by an abort, a stack overflow, or too much memory. Only the process that
/// started that process can report it, and the run must not be repeated in another one that should survive.
pub const ABORT: &str = "abort";

/// The check that an engine reports when it stops a run that took too much real time.
pub(crate) const HANG: &str = "hang";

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
    pub fn run(
        &self,
        case: &dyn Case,
        mut each: impl FnMut(Report) -> ControlFlow<()>,
    ) -> Result<(), Problem> {
        // An offset, because the seed after the largest one would overflow.
        let count = self.seeds.end.saturating_sub(self.seeds.start);
        let (next, stop) = (AtomicU64::new(0), AtomicBool::new(false));
        // The channel is bounded: workers that are far ahead of a slow seed wait, so that results do not pile up.
        let (sender, results) = mpsc::sync_channel(self.jobs * 256);
        thread::scope(|scope| {
            for _ in 0..self.jobs.max(1) {
                let (sender, next, stop) = (sender.clone(), &next, &stop);
                let worker = thread::Builder::new().name(WORKER.to_owned());
                let work = move || {
                    while !stop.load(Ordering::Relaxed) {
                        let index = next.fetch_add(1, Ordering::Relaxed);
                        if index >= count {
                            break;
                        }
                        let seed = self.seeds.start + index;
                        if sender.send((seed, audited_briefly(case, Seed(seed)))).is_err() {
                            break;
                        }
                    }
                };
                worker.spawn_scoped(scope, work).expect("the system can start one thread per core");
            }
            drop(sender);
            let mut early = BTreeMap::new();
            let mut wanted = self.seeds.start;
            let mut outcome = Ok(());
            'sweep: for (seed, result) in &results {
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
                        break 'sweep;
                    }
                }
            }
            stop.store(true, Ordering::Relaxed);
            // Unblocks workers that are waiting to send.
            drop(results);
            outcome
        })
    }
}

/// Runs a seed, and runs it again if it failed or is in the sample, to verify that both runs are equal.
///
/// # Errors
/// If no plan can be drawn for the seed.
pub fn audited(case: &dyn Case, seed: Seed) -> Result<Report, Problem> {
    audited_with(case, seed, |report, violation| timeline::tracing(report.stats.events, violation.at))
}

/// As [`audited`], but only panics have a timeline. Most failures of a sweep are counted, not shown, and traces take time.
fn audited_briefly(case: &dyn Case, seed: Seed) -> Result<Report, Problem> {
    audited_with(case, seed, |report, violation| match &violation.check[..] {
        PANIC | OUTSIDE => timeline::tracing(report.stats.events, violation.at),
        _ => Tracing::Off,
    })
}

/// The report with the timeline of its violation. Reports of a sweep have none.
pub fn with_timeline(case: &dyn Case, report: Report) -> Report {
    let check = report.verdict.check();
    if report.verdict.is_ok() || !report.timeline.is_empty() || ["determinism", ABORT].contains(&check) {
        return report;
    }
    match audited(case, report.seed) {
        Ok(again) if again.digest == report.digest => again,
        _ => report,
    }
}

fn audited_with(
    case: &dyn Case,
    seed: Seed,
    tracing: fn(&Report, &Violation) -> Tracing,
) -> Result<Report, Problem> {
    let report = run_catching_panics(case, seed, Tracing::Off)?;
    let violated = report.verdict.violation().is_some();
    if !case.repeats() {
        return Ok(report);
    }
    if !violated && !seed.0.is_multiple_of(SAMPLE_INTERVAL) {
        return Ok(report);
    }
    let tracing = match report.verdict.violation() {
        Some(violation) => tracing(&report, violation),
        None => Tracing::Off,
    };
    let again = run_catching_panics(case, seed, tracing)?;
    // A run that was stopped after too much real time cannot be compared with another one.
    let hung = |report: &Report| report.verdicts.iter().any(|verdict| verdict.check() == HANG);
    if hung(&report) || hung(&again) {
        return Ok(report);
    }
    // Neither can a run that a monitor has stopped at a limit. The second run only adds its timeline.
    let is_at_limit = |report: &Report| reported_limit(report.digest, &report.verdicts).is_some();
    if is_at_limit(&report) || is_at_limit(&again) {
        return Ok(if again.verdict == report.verdict { Report { trace: None, ..again } } else { report });
    }
    if again.digest != report.digest {
        return nondeterministic(case, seed, &report);
    }
    Ok(Report { trace: None, ..again })
}

/// Reports that two runs of one seed differ, with the first difference between their traces.
fn nondeterministic(case: &dyn Case, seed: Seed, report: &Report) -> Result<Report, Problem> {
    let one = run_catching_panics(case, seed, Tracing::On)?;
    let two = run_catching_panics(case, seed, Tracing::On)?;
    let mut violation = Violation::new("determinism", "two runs of the same seed differ");
    let traces = one.trace.as_ref().zip(two.trace.as_ref());
    match traces.and_then(|(one, two)| one.first_difference(two)) {
        Some((one, two)) => {
            let shown = |record: Option<&stormglass_core::trace::Record>| {
                record.map_or("no further event".to_owned(), |record| {
                    record.to_string().trim_start().to_owned()
                })
            };
            violation.at = one.or(two).map(|record| record.at);
            violation.evidence = vec![
                format!("first difference: {}", shown(one)),
                format!("in the second run: {}", shown(two)),
            ];
        }
        None => {
            let rare = "two further runs had equal traces: the difference is rare";
            violation.evidence = vec![rare.to_owned()];
        }
    }
    violation.evidence.push(
        match stormglass_threads::outside::CONFINES {
true => "a node, client or monitor uses something that does not depend on the seed: a global, an address in memory, a hash map of a crate such as ahash or hashbrown, or what the system allows to be real",
false => "a node, client or monitor uses something that does not depend on the seed: the order of a hash map, a random number generator, a real clock, a global, an address in memory" }
            .to_owned(),
    );
    let verdict = Verdict::from(violation);
    Ok(Report { verdicts: vec![verdict.clone()], verdict, ..report.clone() })
}

/// Runs a seed with a trace. If the run panics, the trace ends there.
///
/// # Errors
/// If no plan can be drawn for the seed.
pub fn traced(case: &dyn Case, seed: Seed, tracing: Tracing) -> Result<Report, Problem> {
    let mut report = run_catching_panics(case, seed, tracing)?;
    report.trace = report.trace.or_else(|| case.trace_until_panic(seed, tracing));
    Ok(report)
}

/// Runs a seed and reports a panic of the system's code as a violation.
pub(crate) fn run_catching_panics(case: &dyn Case, seed: Seed, tracing: Tracing) -> Result<Report, Problem> {
    catch_panic(|| case.run(seed, tracing)).unwrap_or_else(|panic| Ok(panic.report(case, seed, tracing)))
}
