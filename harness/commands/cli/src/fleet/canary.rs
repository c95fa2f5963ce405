//! The canary: a planted bug that travels with a sweep.
//!
//! Each worker runs one seed of the scenario with the bug first. If it does not find the bug, its checks do not work there, and
//! nothing that it reports can be trusted.

use std::ops::ControlFlow;

use serde::{Deserialize, Serialize};
use stormglass_core::random::Seed;
use stormglass_explore::{Report, Subject, Sweep, audited};
use stormglass_plan::scenario::{Expect, Scenario};

use crate::fleet::FleetError;

/// How many seeds are searched for a planted bug: first a few with every bug, then more.
const SEARCHES: [u64; 3] = [4, 32, 256];

/// A planted bug and a run that finds it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case", deny_unknown_fields)]
pub struct Canary {
    /// The name of the bug.
    pub bug: String,
    /// The seed that finds it.
    pub seed: Seed,
    /// The digest of that run. It is equal on every machine.
    pub digest: String,
}

impl Canary {
    /// Finds a planted bug of the system that this scenario finds soon; `None` if there is none. A scenario that expects a violation
    /// needs no canary.
    #[must_use]
    pub fn find(subject: &Subject, scenario: &Scenario, jobs: usize) -> Option<Canary> {
        let bugs = if scenario.expect.is_ok() { subject.bugs } else { &[] };
        let searches = SEARCHES.iter().flat_map(|&seeds| bugs.iter().map(move |bug| (seeds, bug.name)));
        searches.into_iter().find_map(|(seeds, bug)| {
            let case = subject.case(&with_bug(scenario, bug)).ok()?;
            let mut found = None;
            let sweep =
                Sweep { seeds: 0..seeds, jobs }.run(&case, |report| match report.verdict.violation() {
                    Some(_) => {
                        found = Some(report);
                        ControlFlow::Break(())
                    }
                    None => ControlFlow::Continue(()),
                });
            let found = found.filter(|_| sweep.is_ok())?;
            Some(Canary { bug: bug.to_owned(), seed: found.seed, digest: found.digest.to_string() })
        })
    }

    /// Repeats the run that finds the bug.
    ///
    /// # Errors
    /// If it does not find it, or is another run.
    pub fn check(&self, subject: &Subject, scenario: &Scenario) -> Result<(), FleetError> {
        let Canary { bug, seed, digest } = self;
        let report = subject.case(&with_bug(scenario, bug)).and_then(|case| audited(&case, *seed));
        let found =
            |report: &Report| report.verdict.violation().is_some() && report.digest.to_string() == *digest;
        if report.as_ref().is_ok_and(found) {
            return Ok(());
        }
        let ended = report.map_or_else(
            |problem| problem.to_string(),
            |report| format!("{}, digest {}", report.verdict, report.digest),
        );
        Err(FleetError::new(format!(
            "this machine does not find the planted bug `{bug}` of {} at seed {seed}, so its results cannot be trusted: the run \
             ended with `{ended}`, and should have been violated, with digest {digest}",
            scenario.name
        )))
    }
}

fn with_bug(scenario: &Scenario, bug: &str) -> Scenario {
    Scenario { bug: Some(bug.to_owned()), expect: Expect::Violated, ..scenario.clone() }
}
