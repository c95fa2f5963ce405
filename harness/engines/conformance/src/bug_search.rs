//! Finds the first seed that shows a bug on an engine, and checks that the correct version passes.

use std::fmt;
use std::ops::ControlFlow;

use stormglass_explore::{Report, Sweep};
use stormglass_plan::problem::Problem;

use crate::bugs::Bug;
use crate::engines::{EngineId, case};

/// The result of a search.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum BugSearch {
    /// The first seed that finds the bug, and the check that reports it.
    Found(u64, String),
    /// No seed below this limit finds the bug.
    NotFound(u64),
    /// The correct version fails too, at this seed and by this check. So the failure is not caused by the bug.
    CorrectVersionFails(u64, String),
}

/// Runs the scenario of a bug from seed 0 until a check is violated. Then runs the correct version up to the same seed.
///
/// # Errors
/// If no plan can be drawn for a seed.
pub fn find_bug(bug: &Bug, engine: EngineId, limit: u64, jobs: usize) -> Result<BugSearch, Problem> {
    let violated = |report: &Report| report.verdict.violation().is_some();
    let Some((seed, check)) = first(bug.name, bug.text, engine, &Sweep { seeds: 0..limit, jobs }, violated)?
    else {
        return Ok(BugSearch::NotFound(limit));
    };
    let wrong = |report: &Report| !report.verdict.is_ok();
    let correct_version =
        first(bug.name, &bug.correct_version(), engine, &Sweep { seeds: 0..seed + 1, jobs }, wrong)?;
    Ok(correct_version
        .map_or(BugSearch::Found(seed, check), |(seed, check)| BugSearch::CorrectVersionFails(seed, check)))
}

/// The first seed whose report matches, and the check that reports it.
fn first(
    name: &str,
    text: &str,
    engine: EngineId,
    sweep: &Sweep,
    is_match: impl Fn(&Report) -> bool,
) -> Result<Option<(u64, String)>, Problem> {
    let mut found = None;
    sweep.run(&case(name, text, engine), |report| {
        if !is_match(&report) {
            return ControlFlow::Continue(());
        }
        found = Some((report.seed.0, report.verdict.check().to_owned()));
        ControlFlow::Break(())
    })?;
    Ok(found)
}

impl BugSearch {
    /// Whether the bug was found, and the correct version passed.
    #[must_use]
    pub const fn is_good(&self) -> bool {
        matches!(self, BugSearch::Found(..))
    }
}

/// `41 · linearizable`: found in 41 seeds, by the check `linearizable`.
impl fmt::Display for BugSearch {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            BugSearch::Found(seed, check) => write!(f, "{} · {check}", seed + 1),
            BugSearch::NotFound(limit) => write!(f, "> {limit}"),
            BugSearch::CorrectVersionFails(seed, check) => {
                write!(f, "the correct version fails at seed {seed} by {check}")
            }
        }
    }
}
