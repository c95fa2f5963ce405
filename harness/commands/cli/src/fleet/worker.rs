//! The worker process: runs one range of seeds and writes the outcome to its supervisor.
//!
//! It has a process of its own because a run can end its process: by an abort, a stack overflow, or too much memory.

use std::collections::hash_map::DefaultHasher;
use std::hash::Hasher;
use std::io::{self, Write};
use std::ops::{ControlFlow, Range};
use std::time::{Duration, Instant};

use serde::{Deserialize, Serialize};
use stormglass_core::random::Seed;
use stormglass_explore::{Registry, Report, Searching, Sweep, is_try};
use stormglass_plan::scenario::Scenario;
use stormglass_report::{Summary, Tally};
use stormglass_runner::surveying::{Extent, Surveying};
use stormglass_runner::sweeping::{Observer, Sweeping, Until};

use crate::fleet::folder::RangeOutcome;
use crate::fleet::planning::{case, cores};
use crate::fleet::{FleetError, Folder, inputs};

/// How often the worker reports that it is running.
const REPORT_INTERVAL: Duration = Duration::from_secs(1);

/// What a worker writes to its supervisor, a line each.
#[derive(Debug, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub(crate) enum Message {
    /// The worker has found the canary and begins with the seeds.
    Ready,
    /// Further seeds are done.
    Running,
    /// All seeds are done.
    Finished(Box<RangeOutcome>),
    /// The range cannot be run, here or anywhere.
    Failed(String),
}

/// Runs these seeds and writes the outcome to `out`. It ends early if `out` is closed, because then its supervisor is gone.
///
/// # Errors
/// If `out` is closed.
pub fn work(
    folder: &Folder,
    registry: &Registry,
    sweep: usize,
    seeds: Range<u64>,
    out: &mut dyn Write,
) -> io::Result<()> {
    let message = match run(folder, sweep, registry, seeds, out) {
        Ok(outcome) => Message::Finished(Box::new(outcome)),
        Err(error) => Message::Failed(error.to_string()),
    };
    send(out, &message)
}

#[expect(
    clippy::disallowed_methods,
    reason = "measures real time to report regularly; it decides nothing else"
)]
fn run(
    folder: &Folder,
    sweep: usize,
    registry: &Registry,
    seeds: Range<u64>,
    out: &mut dyn Write,
) -> Result<RangeOutcome, FleetError> {
    let planned = &folder.manifest().sweeps[sweep];
    let scenario = &planned.request.scenario;
    let (subject, case) = case(registry, &planned.request)?;
    if let Some(canary) = &planned.canary {
        canary.check(subject, scenario)?;
    }
    inputs::check(&folder.inputs(sweep)?, &case, &planned.request)?;
    let is_connected = send(out, &Message::Ready).is_ok();
    let mut range = Progress {
        scenario,
        out,
        is_connected,
        digests: DefaultHasher::new(),
        tries: Vec::new(),
        reported: Instant::now(),
    };
    let (case, mut tally) =
        (case.searching(Seed(planned.request.seeds.start), Searching::Never), Tally::default());
    let swept = if planned.tries.contains(&seeds.start) {
        let (name, extent) = (&scenario.name, Extent::Seeds(seeds));
        let mut each = |_: &_, report| {
            let other = range.admit(report);
            range.tries.extend(other);
        };
        Surveying { name, case: &case, extent, jobs: cores(), stop: None }.run(&mut each).map(drop)
    } else {
        let sweeping = Sweeping::new(scenario, &case, Sweep { seeds, jobs: cores() }, Until::FOUND);
        Sweeping { diagnoses: true, ..sweeping }.run(&mut tally, &mut range)
    };
    swept.map_err(|problem| FleetError::new(format!("{}: {problem}", scenario.name)))?;
    // Summaries are merged by their smallest seeds, so each must have its failures in that order.
    range.tries.sort_by_key(|report| report.seed);
    range.tries.into_iter().for_each(|report| tally.add(report, &scenario.expect));
    Ok(RangeOutcome { summary: Summary::of(&tally), digest: format!("{:016x}", range.digests.finish()) })
}

/// A range whose seeds run.
struct Progress<'p> {
    scenario: &'p Scenario,
    out: &'p mut dyn Write,
    is_connected: bool,
    reported: Instant,
    digests: DefaultHasher,
    /// The failures of tries, which are counted last.
    tries: Vec<Report>,
}

impl Observer for Progress<'_> {
    #[expect(
        clippy::disallowed_methods,
        reason = "measures real time to report regularly; it decides nothing else"
    )]
    fn admit(&mut self, report: Report) -> Option<Report> {
        self.digests.write_u64(report.digest.0);
        if self.reported.elapsed() >= REPORT_INTERVAL {
            self.reported = Instant::now();
            self.is_connected = send(self.out, &Message::Running).is_ok();
        }
        if is_try(report.seed) && self.scenario.expect.is_ok() {
            self.tries.push(report);
            return None;
        }
        Some(report)
    }

    fn look(&mut self, _: &mut Tally) -> ControlFlow<()> {
        if self.is_connected { ControlFlow::Continue(()) } else { ControlFlow::Break(()) }
    }
}

fn send(out: &mut dyn Write, message: &Message) -> io::Result<()> {
    // Where the system under test shares this output, it may have left a line unfinished, and may print between two writes.
    out.write_all(format!("\n{}\n", serde_json::to_string(message)?).as_bytes())?;
    out.flush()
}
