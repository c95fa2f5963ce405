//! The HTML page of a run.

use std::io::Write;
use std::path::{Path, PathBuf};

use stormglass_core::random::Seed;
use stormglass_explore::blame::{Blame, Forks};
use stormglass_explore::incident::Messages;
use stormglass_explore::shrink::Effort;
use stormglass_explore::{Case, Registry};
use stormglass_report::failure::Failure;
use stormglass_report::page::{Page, incident_page};

use crate::exit::UsageError;
use crate::files;
use crate::single_run::minimized_case;
use crate::stop;

/// The number of forks per moment that estimate how likely the failure was.
const FORKS: u64 = 64;
/// The largest number of events of a run that is blamed without being minimized: longer runs would take minutes.
const LONGEST_BLAMED: u64 = 3_000;

/// Writes the page of a run: of the minimized run, if there is one.
///
/// # Errors
/// If the run cannot be drawn, or `out` cannot be written to.
pub fn write(
    registry: &Registry,
    case: &Case,
    failure: &Failure<'_>,
    messages: Messages,
    jobs: usize,
    out: &mut dyn Write,
) -> Result<(), UsageError> {
    let minimized = failure.minimized.map(|minimized| minimized_case(registry, minimized)).transpose()?;
    let case = minimized.as_ref().unwrap_or(case);
    let seed = failure.report.seed;
    let (recording, incident) = case
        .record_incident(seed, messages)
        .map_err(|problem| UsageError::new(format!("seed {seed} cannot be shown as a page: {problem}")))?;
    let blame = blame(case, failure, recording.report.stats.events, jobs);
    incident_page(&Page { failure: *failure, recording: &recording, blame: blame.as_ref() }, &incident, out)
        .map_err(|error| UsageError::new(format!("the page cannot be written: {error}")))
}

/// Finds the decisive event of a failure, if the run is short enough.
fn blame(case: &Case, failure: &Failure<'_>, events: u64, jobs: usize) -> Option<Blame> {
    let shown = failure.minimized.map_or(failure.report, |minimized| &minimized.report);
    let check = &shown.verdict.violation()?.check;
    if (failure.minimized.is_none() && events > LONGEST_BLAMED)
        || case.is_costly()
        || check == "determinism"
        || stormglass_explore::is_refusal(&shown.verdict)
    {
        return None;
    }
    let stoppable = stop::stoppable();
    let forks = Forks { min: FORKS, effort: Effort::DEFAULT, jobs, stop: stoppable.flag() };
    case.blame(failure.report.seed, check, &forks).ok()?
}

/// The file for the page of a run: `raft.storm-117.html`.
pub fn file_in(folder: &Path, scenario: &str, seed: Seed) -> PathBuf {
    folder.join(format!("{}-{seed}.html", files::stem(scenario)))
}
