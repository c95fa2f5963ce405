//! Runs shipped storms on real sockets, many in parallel, because they mostly wait.

use std::ops::ControlFlow;
use std::sync::atomic::{AtomicU64, Ordering};
use std::thread;

use stormglass_core::random::Seed;
use stormglass_core::verdict::Verdict;
use stormglass_explore::{Report, audited};

use crate::engines::EngineId;
use crate::storms::Storm;

/// The result of a soak.
#[derive(Clone, Debug, Default)]
pub struct SoakResult {
    /// The number of runs.
    pub runs: u64,
    /// The number of successful operations.
    pub succeeded: u64,
    /// The number of crashes.
    pub crashes: u64,
    /// The number of injected faults.
    pub faults: u64,
    /// All verdicts that are not ok, with the scenario and the seed.
    pub alarms: Vec<(&'static str, u64, Verdict)>,
}

impl SoakResult {
    fn add(&mut self, storm: &'static str, report: Report) {
        self.runs += 1;
        self.succeeded += report.succeeded as u64;
        self.crashes += report.stats.crashes;
        self.faults += report.faults as u64;
        if !report.verdict.is_ok() {
            self.alarms.push((storm, report.seed.0, report.verdict));
        }
    }
}

/// Runs the storms in turn, in parallel, starting with the seed `first`. When `each` returns `Break`, running storms finish and no new ones start.
pub fn soak(
    storms: &[Storm],
    first: u64,
    parallel: usize,
    each: impl Fn(&Report) -> ControlFlow<()> + Sync,
) -> SoakResult {
    let cases: Vec<_> = storms.iter().map(|storm| storm.case_on(EngineId::Tokio)).collect();
    let next = AtomicU64::new(0);
    let work = || {
        let mut done = Vec::new();
        loop {
            let turn = next.fetch_add(1, Ordering::Relaxed);
            let index = turn as usize % cases.len();
            let seed = first + turn / cases.len() as u64;
            let report = audited(&cases[index], Seed(seed))
                .expect("a plan can be drawn for every seed of a shipped storm");
            let enough = each(&report).is_break();
            done.push((storms[index].name, report));
            if enough {
                return done;
            }
        }
    };
    let mut result = SoakResult::default();
    thread::scope(|scope| {
        let workers: Vec<_> = (0..parallel).map(|_| scope.spawn(work)).collect();
        for worker in workers {
            for (storm, report) in worker.join().expect("panics of a run become verdicts") {
                result.add(storm, report);
            }
        }
    });
    result.alarms.sort_by_key(|&(storm, seed, _)| (storm, seed));
    result
}
