//! The HTML page of a run.

use std::io::Write;
use std::path::{Path, PathBuf};

use stormglass_core::random::Seed;
use stormglass_core::time::{Duration, Time};
use stormglass_explore::blame::{Blame, Forks};
use stormglass_explore::incident::{Incident, Messages};
use stormglass_explore::shrink::Effort;
use stormglass_explore::{Case, Recording};
use stormglass_report::Failure;

use crate::app::App;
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
pub(crate) fn write(
    app: &App,
    case: &dyn Case,
    failure: &Failure<'_>,
    messages: Messages,
    jobs: usize,
    out: &mut dyn Write,
) -> Result<(), UsageError> {
    let minimized = failure.minimized.map(|minimized| minimized_case(app, minimized)).transpose()?;
    let case = minimized.as_deref().unwrap_or(case);
    let seed = failure.report.seed;
    let (recording, incident) = case
        .record_incident(seed, messages)
        .map_err(|problem| UsageError::new(format!("seed {seed} cannot be shown as a page: {problem}")))?;
    let blame = blame(case, failure, recording.report.stats.events, jobs);
    draw(failure, &recording, &incident, blame.as_ref(), out)
}

#[cfg(feature = "report")]
fn draw(
    failure: &Failure<'_>,
    recording: &Recording,
    incident: &Incident,
    blame: Option<&Blame>,
    out: &mut dyn Write,
) -> Result<(), UsageError> {
    stormglass_report::incident_page(
        &stormglass_report::Page { failure: *failure, recording, blame },
        incident,
        out,
    )
    .map_err(|error| UsageError::new(format!("the page cannot be written: {error}")))
}

#[cfg(not(feature = "report"))]
fn draw(
    _: &Failure<'_>,
    _: &Recording,
    _: &Incident,
    _: Option<&Blame>,
    _: &mut dyn Write,
) -> Result<(), UsageError> {
    Err(UsageError::needs_feature("output as HTML", "report"))
}

/// Finds the decisive event of a failure, if the run is short enough.
fn blame(case: &dyn Case, failure: &Failure<'_>, events: u64, jobs: usize) -> Option<Blame> {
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

/// Parses the value of `--messages`.
pub(crate) fn messages(text: &str) -> Result<Messages, String> {
    if text == "all" {
        return Ok(Messages::All);
    }
    let (from, until) = text.split_once("..").ok_or("expected two times such as 1h..1h30s, or `all`")?;
    let time = |text: &str| {
        text.parse::<Duration>().map(|since| Time::ZERO + since).map_err(|error| error.to_string())
    };
    match (time(from)?, time(until)?) {
        (first, last) if first < last => Ok(Messages::Between(first, last)),
        _ => Err(format!("{until} must be later than {from}")),
    }
}

/// The file for the page of a run: `raft.storm-117.html`.
pub(crate) fn file_in(folder: &Path, scenario: &str, seed: Seed) -> PathBuf {
    folder.join(format!("{}-{seed}.html", files::stem(scenario)))
}
