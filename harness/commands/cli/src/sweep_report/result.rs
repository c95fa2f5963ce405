//! The result of one scenario.

use std::sync::{Arc, OnceLock};

use stormglass_core::random::Seed;
use stormglass_explore::{Case, Report};
use stormglass_plan::scenario::Scenario;
use stormglass_report::findings::Findings;
use stormglass_report::resilience::{Resilience, Surveyed};
use stormglass_report::{Outcome, Tally};

use crate::exit::ExitStatus;
use crate::minimizing::MinimizedRun;
use crate::output::advise;

/// A scenario with the results of its seeds.
pub(crate) struct SweepResult {
    pub(crate) scenario: Scenario,
    /// If the name of `scenario` includes that of a test or a file: the name without it, which saved plans have.
    pub(crate) written_name: Option<String>,
    /// The words for the scenario on a command line.
    pub(crate) called: String,
    /// The path of its file, if it has one.
    pub(crate) file: Option<String>,
    pub(crate) tally: Tally,
    /// The experiments of a stack. They are among the runs of the tally.
    pub(crate) resilience: Option<Resilience>,
    /// What the runs have shown that is no verdict.
    pub(crate) remarks: Vec<String>,
    /// A sentence about the runs that a limit of time has prevented.
    pub(crate) left_out: Option<String>,
    /// The case that still has the boots of the sweep.
    pub(crate) case: Option<Case>,
    /// The failure that was minimized while the sweep paused.
    pub(crate) early: OnceLock<(Seed, Arc<MinimizedRun>)>,
}

/// The first failure of its kind in a scenario.
#[derive(Clone, Copy)]
pub(super) struct FirstFailure<'r> {
    pub(super) report: &'r Report,
    /// The number of other seeds that failed in the same way, and the first few of them.
    pub(super) similar: (u64, &'r [Seed]),
}

impl SweepResult {
    /// The result before the first seed.
    pub(crate) fn new(scenario: Scenario, called: String, file: Option<String>) -> SweepResult {
        let (written_name, tally, resilience, remarks, left_out, case, early) = Default::default();
        SweepResult {
            scenario,
            written_name,
            called,
            file,
            tally,
            resilience,
            remarks,
            left_out,
            case,
            early,
        }
    }

    /// Its resilience report. `replay` is the command for one of its runs, without `--seed`.
    pub(crate) fn surveyed(&self, replay: String) -> Option<Surveyed<'_>> {
        Some(Surveyed::new(
            &self.scenario.name,
            self.resilience.as_ref()?,
            replay,
            Findings::of(&self.scenario, &self.tally),
        ))
    }

    /// Its verdict with the reasons.
    pub(crate) fn findings(&self) -> Findings {
        self.surveyed(String::new())
            .map_or_else(|| Findings::of(&self.scenario, &self.tally), |it| it.findings)
    }

    pub(crate) fn exit_status(&self) -> ExitStatus {
        match self.outcome() {
            Outcome::Ok | Outcome::Found => ExitStatus::Ok,
            Outcome::Unknown => ExitStatus::Undecided,
            Outcome::NotFound | Outcome::Violated => ExitStatus::Violated,
        }
    }

    pub(crate) fn print_remarks(&self) {
        advise(&self.scenario.name, &self.remarks);
    }

    pub(super) fn outcome(&self) -> Outcome {
        self.tally.outcome(&self.scenario)
    }

    pub(crate) fn is_expected(&self) -> bool {
        self.exit_status() == ExitStatus::Ok
    }

    /// Whether it is undecided only because some of its seeds did not run.
    pub(super) fn is_interrupted(&self) -> bool {
        self.outcome() == Outcome::Unknown && self.tally.unknown == 0 && self.tally.skipped > 0
    }

    /// The first failure of each kind; none if the result is as expected. Runs that could not be decided count only if no check was
    /// violated.
    pub(super) fn failures(&self) -> Vec<FirstFailure<'_>> {
        if self.is_expected() {
            return Vec::new();
        }
        let Tally { failure_groups, first_unknown, unknown, .. } = &self.tally;
        let violations = failure_groups
            .groups()
            .iter()
            .map(|group| FirstFailure { report: &group.first, similar: (group.seeds - 1, &group.more[..]) });
        let undecided = first_unknown.iter().filter(|_| failure_groups.groups().is_empty());
        let undecided = undecided.map(|report| FirstFailure { report, similar: (unknown - 1, &[]) });
        violations.chain(undecided).collect()
    }
}
