//! Runs seeds in the background until the time is up, also while failures are minimized.

use std::ops::ControlFlow;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex, MutexGuard, OnceLock, PoisonError};
use std::thread::{self, JoinHandle};
use std::time::{Duration, Instant};

use stormglass_core::verdict::Verdict;
use stormglass_explore::real_files::RealFiles;
use stormglass_explore::{Case, Report, Sweep};
use stormglass_plan::problem::Problem;
use stormglass_plan::scenario::{Expect, Scenario};
use stormglass_report::{Summary, Tally};
use stormglass_runner::sweeping::{Observer, Sweeping, Until};

use super::causes::Find;
use super::record::Record;
use crate::{progress, stop};

/// How often the results are collected.
const INTERVAL: Duration = Duration::from_secs(1);

pub(super) struct Search {
    shared: Arc<Shared>,
    sweep: JoinHandle<()>,
    began: Instant,
    /// The milliseconds of the earlier parts of the hunt.
    earlier: u64,
}

#[derive(Default)]
struct Shared {
    is_over: AtomicBool,
    results: Mutex<Results>,
    /// Why it has ended early: a file has changed.
    spoiled: OnceLock<String>,
}

/// What has not been collected yet.
#[derive(Default)]
struct Results {
    tally: Tally,
    finds: Vec<Find>,
    problem: Option<Problem>,
}

impl Shared {
    fn results(&self) -> MutexGuard<'_, Results> {
        self.results.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

/// Hands the results of the sweep over to the thread that minimizes.
struct Collector<'c> {
    shared: &'c Shared,
    real_files: Option<&'static dyn RealFiles>,
    /// The runs that are in progress when the time is up still count.
    has_ended: bool,
}

impl Observer for Collector<'_> {
    fn admit(&mut self, report: Report) -> Option<Report> {
        let is_undecided = matches!(report.verdict, Verdict::Unknown(_));
        if let Some(change) = self.real_files.filter(|_| is_undecided).and_then(RealFiles::noticed_change) {
            self.shared.spoiled.get_or_init(|| change);
            self.shared.is_over.store(true, Ordering::Relaxed);
        } else {
            let mut results = self.shared.results();
            results.finds.extend(Find::of(&report));
            results.tally.add(report, &Expect::Ok);
        }
        self.has_ended = self.shared.is_over.load(Ordering::Relaxed);
        None
    }

    fn look(&mut self, _: &mut Tally) -> ControlFlow<()> {
        if self.has_ended { ControlFlow::Break(()) } else { ControlFlow::Continue(()) }
    }
}

impl Search {
    #[allow(clippy::disallowed_methods, reason = "the user gives it real time")]
    pub(super) fn begin(
        case: Case,
        real_files: Option<&'static dyn RealFiles>,
        (record, scenario): (&Record, Scenario),
        (time, jobs): (stormglass_core::time::Duration, usize),
    ) -> Search {
        let (shared, began) = (Arc::<Shared>::default(), Instant::now());
        let (own, time) = (Arc::clone(&shared), Duration::from_nanos(time.as_nanos()));
        thread::spawn(move || {
            while began.elapsed() < time
                && !stop::REQUESTED.load(Ordering::Relaxed)
                && !own.is_over.load(Ordering::Relaxed)
            {
                thread::sleep(progress::REFRESH);
            }
            own.is_over.store(true, Ordering::Relaxed);
        });
        let (own, sweep) = (Arc::clone(&shared), Sweep { seeds: record.next_seed..u64::MAX, jobs });
        let sweep = thread::spawn(move || {
            // Every failure is a find, so none is expected.
            let (diagnoses, scenario) = (scenario.expect.is_ok(), scenario.expect(Expect::Ok));
            let sweeping = Sweeping::new(&scenario, &case, sweep, Until::default());
            let sweeping = Sweeping { diagnoses, stop: Some(&stop::REQUESTED), ..sweeping };
            let ended = sweeping
                .run(&mut Tally::default(), &mut Collector { shared: &own, real_files, has_ended: false });
            own.results().problem = ended.err();
        });
        Search { shared, sweep, began, earlier: record.millis }
    }

    /// Set when the time is up, or the user has asked to stop.
    pub(super) fn is_over(&self) -> &AtomicBool {
        &self.shared.is_over
    }

    /// The reason if it has ended because a file has changed. The seed that has noticed this is not counted.
    pub(super) fn spoiled(&self) -> Option<&String> {
        self.shared.spoiled.get()
    }

    /// Waits a moment, and adds the new results to the record. Returns whether they are the last ones.
    #[allow(clippy::disallowed_methods, reason = "the user gives it real time")]
    pub(super) fn collect(&self, record: &mut Record) -> Result<bool, Problem> {
        let called = Instant::now();
        while !self.sweep.is_finished() && called.elapsed() < INTERVAL {
            thread::sleep(progress::REFRESH);
        }
        let has_ended = self.sweep.is_finished();
        let Results { tally, finds, problem } = std::mem::take(&mut *self.shared.results());
        record.next_seed = record.next_seed.saturating_add(tally.runs);
        record.millis = self.earlier.saturating_add(self.began.elapsed().as_millis() as u64);
        record.summary.merge(Summary { kinds: Vec::new(), ..Summary::of(&tally) });
        record.waiting.extend(finds);
        problem.map_or(Ok(has_ended), Err)
    }
}

impl Drop for Search {
    fn drop(&mut self) {
        self.shared.is_over.store(true, Ordering::Relaxed);
    }
}
